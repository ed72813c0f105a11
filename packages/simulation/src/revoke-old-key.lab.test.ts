import { expect, test } from '@jest/globals';
import { dataPatches, type Ip, minuteMs, type UserError } from '@krillmanager/core';
import { systemClock } from '@krillmanager/host';
import { startRelayedKrill } from '@krillmanager/supervisor/testing/relayed-krill';
import { addresses, formedWorld } from './crash-scenarios.ts';
import { krillmanager } from './run-command.ts';

const [h1] = addresses(1) as unknown as [Ip];

test.each([
  ['patched', { environment: { KRILL_REVOCATION_WAIT_SECONDS: '3600' } }, dataPatches],
  ['unpatched', { which: 'unpatched' }, []],
] as const)(
  'revoke-old-key succeeds only once the parent has revoked the key of the %s Krill',
  async (_name, options, krillPatches) => {
    await using ends = new AsyncDisposableStack();
    const [world, krill] = [await formedWorld(1), await startRelayedKrill(ends, options)];
    const parent = await krill.relay();
    await krill.addCas(['a'], { parent: parent.host });
    const revoke = async (line: string, time: 'real' | 'simulated' = 'real') => {
      await krill.settle();
      const { code, stdout, stderr } = await krillmanager(world, h1, `revoke-old-key ${line}`, {
        replace: (machine) => ({
          ...(time === 'real' && { clock: systemClock }),
          release: async () => ({ ...(await machine.release()), krillPatches }),
          roaSources: () => ({
            api: krill.api,
            data: async () => '',
            copy: async () => '',
            served: async () => '',
          }),
        }),
      }).catch((error: UserError) => ({ code: 1, stdout: error.message, stderr: error.hint }));
      return `${code === 0 ? 'ok' : 'failed'}: ${stdout}${stderr}`;
    };
    expect(await revoke('../a --yes')).toMatch(/^failed.*has no CA "..\/a"/s);
    await krill.run('keyroll init --ca a');
    expect(await revoke('a --yes')).toMatch(/^failed.*keyroll activate --ca a/s);

    parent.silence(0);
    await krill.run('keyroll activate --ca a');
    await krill.settle();
    parent.answer();
    expect(await revoke('a --dry-run')).toMatch(/^ok.*would invalidate all ROAs of CA a/s);
    expect(await revoke('a --no-input')).toMatch(/^failed.*--yes/s);
    await krill.settle();
    expect(await krill.keyState('a')).toBe('roll_old');

    parent.silence(0);
    expect(await revoke('a --yes', 'simulated')).toMatch(/^failed.*Krill keeps trying/s);
    parent.answer();
    expect(await revoke('a --yes --json')).toMatch(/^ok.*"revoked": ?true/s);
    expect(await krill.keyState('a')).toBe('active');
    expect(await revoke('a --yes')).toBe('ok: CA a has no old key.\n');
  },
  10 * minuteMs,
);
