import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { saveAnchor } from '@krillmanager/audit/testing/test-bed';
import { minuteMs } from '@krillmanager/core';
import { HttpsOrigin } from '@krillmanager/krillsync/testing/https-origin';
import {
  settingsWith,
  startLocalKrill,
  useRealKrill,
} from '@krillmanager/supervisor/testing/local-krill';
import { freePorts } from '@krillmanager/testkit/free-ports';
import { eventually } from '@krillmanager/testkit/until';

/**
 * An RIR on this machine, with the CA "testbed" and a publication service. Hosts reach its Krill and its
 * rsyncd as rir.lab, at this address. Validators here get its RRDP on loopback.
 */
export async function startRir(dir: string, address: string, cleanup: AsyncDisposableStack) {
  useRealKrill();
  mkdirSync(dir, { recursive: true });
  const serve = async (directory: string) => {
    const origin = await new HttpsOrigin(join(dir, directory), dir).listen();
    origin.behaviour.validators = false;
    cleanup.defer(() => origin.close());
    return origin;
  };
  const [rrdp, anchor] = [await serve('data/repo/rrdp'), await serve('ta')];
  const [port] = await freePorts(1);
  // Krill takes URIs with "localhost" only as a test.
  const settings = settingsWith({ mode: 'own', environment: { KRILL_TEST: 'true' } });
  const krill = await startLocalKrill(settings, dir, {
    ip: address,
    port,
    service_uri: `https://rir.lab:${port}/`,
    testbed: {
      rrdp_base_uri: rrdp.base,
      rsync_jail: 'rsync://rir.lab/repo/',
      ta_aia: 'rsync://rir.lab/ta/ta.cer',
      ta_uri: `${anchor.base}ta.cer`,
    },
  });
  cleanup.defer(async () => void (await krill.stop()));
  const run = (line: string) => krill.krillc(...line.split(' '));
  await eventually(
    async () => run('show --ca testbed'),
    (text) => text.includes('State: active'),
    2 * minuteMs,
  );

  const anchors = saveAnchor(krill, join(dir, 'ta'));
  const tal = join(dir, 'https.tal');
  const rsyncTal = readFileSync(join(anchors, 'ta.tal'), 'utf8');
  writeFileSync(tal, rsyncTal.replace(/^rsync:.*/m, `${anchor.base}ta.cer`));
  const modules = `[repo]\npath = ${krill.data}/repo/rsync/current\n[ta]\npath = ${anchors}\n`;
  const configuration = join(dir, 'rsyncd.conf');
  writeFileSync(configuration, `use chroot = no\nuid = 0\nreverse lookup = no\n${modules}`);
  const options = ['--daemon', '--no-detach', `--address=${address}`, `--config=${configuration}`];
  const rsyncd = spawn('rsync', options, { stdio: 'ignore' });
  cleanup.defer(() => void rsyncd.kill());

  return {
    tal,
    tlsCa: rrdp.caFile,
    run,
    /** @returns the response to a request of RFC 8183 */
    answer: (line: string, request: string): string => {
      writeFileSync(join(dir, 'request.xml'), request);
      return run(`${line} --request ${join(dir, 'request.xml')}`);
    },
  };
}
