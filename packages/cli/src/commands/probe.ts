import {
  type Agents,
  decodeText,
  exitCodes,
  type Ip,
  messageOf,
  notificationUri,
  paths,
  usageError,
  usualSettings,
} from '@krillmanager/core';
import { readSmallFile } from '@krillmanager/host';
import { probeText } from '@krillmanager/probe/print-probe';
import { probe } from '@krillmanager/probe/probe';
import { probeMetrics, requireTextfile, writeTextfile } from '@krillmanager/probe/textfile';
import { parseNotificationUri } from '@krillmanager/rrdp/uri';
import { inspectCertificate } from '@krillmanager/tls/certificates/certificate-names';
import { trustedCas } from '@krillmanager/tls/certificates/judge-as-client';
import type { Context } from '../run/context.ts';
import { ownStatus } from '../status/cluster-status.ts';

const slowMs = 2000;

/** Exits with 1 if relying parties do not get the same from every address. */
export async function probeCommand(
  { machine, options, log, print }: Context,
  url: string | undefined,
): Promise<number> {
  const { caFile, rsync, textfile } = options;
  if (textfile !== undefined) requireTextfile(textfile);
  const repository: Repository =
    url === undefined ? await ownRepository(machine.agents) : { uri: url, nodes: [] };
  const { uri, rsyncServer, nodes } = repository;
  requireUris(uri, rsync);
  const trustedFile = caFile ?? repository.caFile;
  const trust = await trustedCas(trustedFile === undefined ? '' : await readCaFile(trustedFile));
  // With --textfile, the probe runs unattended, so no timer is set for this notice.
  const slow =
    textfile ?? setTimeout(log, slowMs, 'waiting for slow addresses, for 30 s at most …');
  const serviceAddresses = machine.network.serviceAddresses();
  const result = await probe({ uri, rsync: rsync ?? rsyncServer, nodes, serviceAddresses, trust });
  clearTimeout(slow);
  if (textfile === undefined) print(result, probeText(result));
  else await writeTextfile(textfile, await probeMetrics(result));
  return result.ok ? exitCodes.ok : exitCodes.failed;
}

const example = 'krillmanager probe https://rrdp.example.net/rrdp/notification.xml';

interface Repository {
  readonly uri: string;
  /** The rsync server; undefined if only the repository names it. */
  readonly rsyncServer?: string;
  readonly nodes: readonly Ip[];
  /** A file with the TLS CA of the repository's certificate, if that CA is private. */
  readonly caFile?: string;
}

/** @throws UserError (usage) if this server is no member, or its cluster publishes nothing */
export async function ownRepository(agents: Pick<Agents, 'status'>): Promise<Repository> {
  const own = await ownStatus(agents).catch(() => null);
  if (own === null || own.domains === null || own.mode === 'third-party') {
    throw usageError(
      'this server is in no cluster that publishes a repository, or its agent does not answer',
      `name the notification: ${example}`,
    );
  }
  const { domains, uris = usualSettings.uris } = own;
  return {
    uri: notificationUri({ domains, uris }),
    rsyncServer: `rsync://${domains.rsync}`,
    nodes: own.nodes,
    ...(own.privateTls && { caFile: `${paths.serving}/tls/authority.pem` }),
  };
}

function requireUris(uri: string, rsync: string | undefined): void {
  try {
    parseNotificationUri(uri);
  } catch (error) {
    throw usageError(messageOf(error), `name a notification: ${example}`, error);
  }
  if (rsync !== undefined && !/^rsync:\/\/[\w.-]+(:\d{1,5})?(\/|$)/.test(rsync)) {
    throw usageError(
      `--rsync: "${rsync}" names no server`,
      'e.g. --rsync=rsync://rsync.example.net',
    );
  }
}

async function readCaFile(file: string): Promise<string> {
  try {
    const text = decodeText(await readSmallFile(file));
    // TLS silently ignores an invalid certificate.
    inspectCertificate(text);
    return text;
  } catch (error) {
    const hint = 'name a file with the certificate of a TLS CA, in PEM';
    throw usageError(`cannot read the CA file ${file}: ${messageOf(error)}`, hint, error);
  }
}
