import type { Desired, Observed } from '../model/cluster.ts';
import { finding } from '../model/user-error.ts';
import { canonicalJson } from '../services/container-spec.ts';
import { type CommandScope, checkServiceChange, planServices } from './command-scope.ts';
import { usesTls } from './plan-storage-tls.ts';
import type { Step } from './step.ts';

const touched = { krill: true } as const;

/** For `replace-keys`. Its settings restart Krill, which reads token and certificate at its start. */
export const newKeys: CommandScope = {
  plan: (observed, desired) => {
    const { version, steps } = planServices(observed, desired, touched);
    // The settings are published after the keys were replaced. So a run that died begins anew.
    const isDone = canonicalJson(observed.contents?.settings) === canonicalJson(desired.settings);
    return { version, steps: isDone ? steps : [...replacements(observed, desired), ...steps] };
  },
  check: (observed, desired) => [
    ...checkServiceChange(observed, desired, touched),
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

function replacements(observed: Observed, desired: Desired): readonly Step[] {
  const { nodes, settings } = desired;
  const names = [...new Set(Object.values(settings.domains))].sort();
  return [
    ...(usesTls(observed, desired) ? [{ kind: 'trust.renew', nodes } as const] : []),
    { kind: 'authority.replace', destructive: true },
    ...(settings.tls.mode === 'private' ? [{ kind: 'certificate.issue', names } as const] : []),
    { kind: 'krill.certify' },
    { kind: 'krill.token' },
  ];
}
