import { expect, test } from '@jest/globals';
import { RrdpRepository } from '@krillmanager/testkit';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { HttpsOrigin } from '../testing/https-origin.ts';
import { krillsync } from '../testing/run-command.ts';

test('--json gives the reason why an origin is refused', async () => {
  const dir = temporaryDirectory();
  new RrdpRepository({ dir }).commit();
  const scratch = temporaryDirectory();
  const origin = await new HttpsOrigin(dir, scratch).listen();
  const misnamedOrigin = await new HttpsOrigin(dir, scratch).listen('127.0.0.2');
  using cleanup = new DisposableStack();
  for (const server of [origin, misnamedOrigin]) cleanup.defer(() => server.close());
  const reasonFor = async (base: string, ...options: string[]) => {
    const { out } = await krillsync(
      'https://other.example.net/rrdp/notification.xml',
      ...[`--origin=${base}`, `--state-dir=${temporaryDirectory()}`, '--dry-run', '--json'],
      ...options,
    );
    expect(JSON.parse(out)).toMatchObject({ result: 'failed', fault: 'source' });
    return JSON.parse(out).reason;
  };
  const trust = `--ca-file=${origin.caFile}`;
  expect(
    await Promise.all([
      reasonFor(origin.base),
      reasonFor(`https://127.0.0.2:${misnamedOrigin.port}/rrdp/`, trust),
      reasonFor(origin.base, trust),
      reasonFor(`${origin.base}absent/`, trust),
    ]),
  ).toEqual(['certificate-untrusted', 'certificate-name', 'notification-invalid', undefined]);
});
