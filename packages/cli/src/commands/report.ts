import { hostname } from 'node:os';
import { archiveFile } from '@krillmanager/backup/archive/archive-file';
import { exitCodes, kilobytes } from '@krillmanager/core';
import { timeInName } from '@krillmanager/host';
import { knownSecrets } from '../report/known-secrets.ts';
import { makeReport } from '../report/make-report.ts';
import { mirrorsReportParts, reportParts } from '../report/report-parts.ts';
import { confirmReplacing } from '../run/confirm-replacing.ts';
import type { Context } from '../run/context.ts';

/** Collects what support needs to know. It works on any server, also if nothing answers. */
export async function reportCommand(context: Context, destination?: string): Promise<number> {
  const { machine, log, print } = context;
  machine.requireRoot('krillmanager report');
  const name = `report-${hostname()}-${timeInName(new Date())}`;
  const { file } = await archiveFile(destination, `${name}.tar.gz`);
  await confirmReplacing(file, context);
  const parts = machine.role === 'mirror' ? mirrorsReportParts : reportParts;
  log(`Collecting ${parts.length} parts …`);
  const report = await makeReport(file, {
    name,
    parts,
    secrets: await knownSecrets(machine),
    collected: ({ file: part, problem }) =>
      log(problem === null ? `  ✓ ${part}` : `  ! ${part}: ${problem}`),
  });
  const text = `${file}: ${kilobytes(report.bytes)}.
It has status, versions, configuration, plan and the last logs. Keys, tokens and other secrets are removed.
Names and addresses of servers, clients and CAs are in it: share it only with people who may know them.
`;
  print(report, text);
  return exitCodes.ok;
}
