/**
 * The plan and the preflight check of `replace-keys`, which is run after a theft. It replaces the
 * GlusterFS TLS keys, the cluster's TLS CA with its certificates, Krill's admin token, and the key of
 * its logins. It does not touch RPKI keys.
 *
 * The command raises a restart counter in the desired settings, because Krill reads these secrets
 * only at its start. Those settings are stored after the keys are replaced. So stored settings that
 * equal the desired ones prove that the keys are new, and an interrupted run starts over.
 */

import { finding, isSameJson } from '@krillmanager/core';
import { checkBarredBricks } from '../checks/preflight.ts';
import { usesTls } from '../plans/plan-storage-tls.ts';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';
import type { Step } from '../steps/step.ts';
import { type CommandScope, checkServiceChange, planServices } from './command-scope.ts';

const affectedServices = { krill: true } as const;

export const newKeys: CommandScope = {
  plan: (observed, desired) => {
    const { version, steps: restartSteps } = planServices(observed, desired, affectedServices);
    const areKeysReplaced = isSameJson(observed.contents?.settings, desired.settings);
    return {
      version,
      steps: areKeysReplaced
        ? restartSteps
        : [...planKeyReplacement(observed, desired), ...restartSteps],
    };
  },
  check: (observed, desired) => [
    ...checkServiceChange(observed, desired, affectedServices),
    ...checkBarredBricks(observed),
    ...(usesTls(observed, desired) || desired.nodes.length === 1
      ? []
      : finding(
          'GlusterFS has no TLS, so a thief with a disk of the cluster could read the new keys, too',
          {
            hint: 'set storage.tls to true, and run "krillmanager init" first',
          },
        )),
    ...desired.nodes
      .filter((ip) => !observed.facts.has(ip))
      .flatMap((ip) =>
        finding(`${ip} does not answer, so it cannot make new keys`, {
          hint: 'start it, or remove it from the cluster first',
        }),
      ),
  ],
  asks: ['docker', 'gluster'],
};

function planKeyReplacement(observed: Observed, desired: Desired): readonly Step[] {
  const { nodes, settings } = desired;
  const names = [...new Set(Object.values(settings.domains))].sort();
  return [
    ...(usesTls(observed, desired) ? [{ kind: 'trust.renew', nodes } as const] : []),
    { kind: 'authority.replace', destructive: true },
    ...(settings.tls.mode === 'private' ? [{ kind: 'certificate.issue', names } as const] : []),
    { kind: 'krill.certify' },
    { kind: 'krill.token' },
    { kind: 'krill.endLogins' },
  ];
}
