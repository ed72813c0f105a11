import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import type { LabHost } from '@krillmanager/testkit/lab';
import type { RelyingPartyName, Transport } from '@krillmanager/testkit/relying-party';
import type { Cluster } from '../harness/cluster.ts';

export interface WantedValidation {
  readonly host: LabHost;
  readonly name: RelyingPartyName;
  readonly transport: Transport;
}

/** All combinations of validator, transport and host. */
export const everyValidation = (
  hosts: readonly LabHost[],
  validators: readonly RelyingPartyName[] = ['rpki-client', 'fort', 'routinator'],
): readonly WantedValidation[] =>
  hosts.flatMap((host) =>
    validators.flatMap((name) =>
      (['rrdp', 'rsync'] as const).map((transport) => ({ host, name, transport })),
    ),
  );

/** rsyncd logs whole seconds, and this second may contain requests of the previous validator. */
export async function nextSecond(): Promise<string> {
  const next = 1000 * Math.ceil(Date.now() / 1000);
  await sleep(next - Date.now());
  return new Date(next).toISOString();
}

/**
 * Each validator gets the quickstart's ROAs over each transport, and the access logs show that
 * transport. The hosts have equal trees, so they take turns.
 */
export function testValidators(
  cluster: Cluster,
  hosts: readonly LabHost[],
  validators: readonly RelyingPartyName[],
): void {
  const wanted = everyValidation(['h1'], validators).map((each, at) => ({
    ...each,
    host: hosts[at % hosts.length] ?? each.host,
  }));
  test.each(wanted)(
    '$host serves it to $name over $transport only',
    async ({ host, name, transport }) => {
      const since = await nextSecond();
      const { vrps, log } = await cluster.validate(host, name, transport);
      expect({ count: vrps.length, log }).toEqual({ count: 100, log });
      const served = await cluster.served(host, since);
      expect(served[transport]).toBeGreaterThan(0);
      expect(served[transport === 'rrdp' ? 'rsync' : 'rrdp']).toBe(0);
    },
  );
}
