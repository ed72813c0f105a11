import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sessionAndSerial } from '@krillmanager/core';
import { HttpsOrigin } from '@krillmanager/krillsync/testing/https-origin';
import { RelyingParty, type Validation } from '@krillmanager/testkit/relying-party';
import { servingCertificates } from '@krillmanager/tls/testing/serving-certificates';
import { followRrdp } from '../follow/follow-rrdp.ts';
import { unprivilegedShell } from './programs.ts';
import { repository } from './test-bed.ts';

export type CachedValidators = Awaited<ReturnType<typeof openCachedValidators>>;

/** Log lines that show that a validator has refused an update and kept its cache. */
const refusalPattern =
  /load from network failed|serial.* decreased|issuance date|unexpected manifest|Using stored publication point/;

export const refusalsIn = ({ log }: Validation): readonly string[] =>
  log.split('\n').filter((line) => refusalPattern.test(line));

/**
 * rpki-client and Routinator, which keep their caches and have only RRDP. Web servers on loopback give
 * them these directories.
 */
export async function openCachedValidators(
  dir: string,
  served: Readonly<Record<'anchor' | 'rir' | 'ours', string>>,
  cleanup: AsyncDisposableStack,
) {
  const pathOf = (name: string) => join(dir, name);
  const { authority, server, key } = await servingCertificates(['localhost']);
  mkdirSync(dir);
  const files = { 'authority.pem': authority, 'ca.pem': server, 'key.pem': key };
  for (const [name, text] of Object.entries(files)) writeFileSync(pathOf(name), text);
  const serve = async (directory: string) => {
    const origin = await new HttpsOrigin(directory, dir).listen();
    cleanup.defer(() => origin.close());
    return origin;
  };
  const [anchor, rir, ours] = [
    await serve(served.anchor),
    await serve(served.rir),
    await serve(served.ours),
  ];
  // Only krillsync gives each serial a later date.
  rir.behaviour.validators = false;
  const notification = `${ours.base}notification.xml`;

  return {
    bases: { rir: rir.base, ours: ours.base },
    notification,
    /** Call it once the trust anchor exists. */
    start: (): readonly RelyingParty[] => {
      const tal = readFileSync(join(served.anchor, 'ta.tal'), 'utf8');
      writeFileSync(pathOf('ta.tal'), tal.replace(/^rsync:.*/m, `${anchor.base}ta.cer`));
      const connection = { ip: '127.0.0.1', names: [], authority: pathOf('authority.pem') };
      return (['rpki-client', 'routinator'] as const).map((name) => {
        const validator = new RelyingParty(name, 'rrdp', {
          ...connection,
          tal: pathOf('ta.tal'),
          hasRsync: false,
        });
        cleanup.defer(() => validator.remove());
        return validator;
      });
    },
    /** As a node probes itself. */
    follow: () =>
      followRrdp({
        notification,
        rsync: repository,
        server: { address: '127.0.0.1', port: ours.port },
        served: async () =>
          sessionAndSerial(readFileSync(join(served.ours, 'notification.xml'), 'utf8')),
        shell: unprivilegedShell(pathOf('follower')),
      }),
  };
}
