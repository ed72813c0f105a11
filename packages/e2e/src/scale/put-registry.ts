import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { paths } from '@krillmanager/core';
import type { Lab } from '@krillmanager/testkit/lab';
import { inLabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';

const timeoutMs = 30 * 60_000;
const program = fileURLToPath(new URL('./make-registry', import.meta.url));

/**
 * The number of CAs and of the ROAs of each. Each CA also has a manifest, a CRL and a certificate.
 */
export interface RegistrySize {
  readonly cas: number;
  readonly roas: number;
  /** Further commands of history, spread over `oldCas` CAs: ten by default. */
  readonly commands?: number;
  readonly oldCas?: number;
}

export const objectsOf = ({ cas, roas }: RegistrySize): number => cas * (roas + 3);

/** Replaces the data of a lab's Krill by that which put-on-brick.ts has unpacked. */
const exchange = `
  docker service scale krillmanager-krill=0 >/dev/null
  cd /var/lib/krillmanager/volume/krill
  [ ! -e data-before ] || find data-before -type f -print0 | xargs -0 -r -P 16 -n 100 rm
  rm -rf data-before
  cp -a data/ssl data-restored/
  chmod 711 data-restored
  chmod 1777 data-restored/.locks data-restored/repo/rsync
  mv -T data data-before
  mv -T data-restored data
  for file in ta/ta.tal ta/ta.cer.b64; do tar -xOf /root/registry.tar $file >$file; done
  krillmanager restart krill`;

const acceptAndCompare = `
  krillmanager accept --yes >/dev/null
  cd /var/lib/krillmanager
  session=$(grep -o 'session_id="[^"]*"' volume/krill/data/repo/rrdp/notification.xml)
  grep -qF "$session" publish/rrdp/notification.xml`;

/**
 * Resolves once each node serves the registry. It accepts the removal of everything that was served
 * before.
 */
export async function putRegistry(
  lab: Lab,
  { cas, roas, commands = 0, oldCas = 10 }: RegistrySize,
): Promise<void> {
  const { stdout } = await promisify(execFile)(program, [String(cas), String(roas)]);
  const { hosts } = await lab.status();
  const onBrick = [process.execPath, `${import.meta.dirname}/put-on-brick.ts`].map(inLabHost);
  const unpack = `[ -d ${paths.brick}/krill ] || exit 0
    ${onBrick.join(' ')} /root/registry.tar ${paths.brick} ${randomUUID()} ${commands} ${oldCas} && sync -f ${paths.brick}`;
  await Promise.all(
    hosts.map(async ({ name }) => {
      await lab.push(name, stdout.trim(), '/root/registry.tar');
      await lab.sh(name, unpack, { timeoutMs });
    }),
  );
  await lab.exec('h1', ['bash', '-euc', exchange], { timeoutMs });
  for (const { name } of hosts) {
    await lab.exec(name, ['rm', '/root/registry.tar']);
    const served = () => lab.tryExec(name, ['bash', '-euc', acceptAndCompare]);
    await eventually(served, ({ code }) => code === 0, timeoutMs);
  }
}
