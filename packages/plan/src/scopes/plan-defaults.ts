/**
 * The plan and the preflight check of `upgrade --defaults`. The desired settings are the stored
 * ones with today's `defaultsVersion`.
 *
 * Invariant: the version is stored as late as possible, just before Krill restarts to read it, so
 * `status` keeps reporting a run that was interrupted earlier. The switch to TLS cannot be undone,
 * and comes last. It is stored in no key, so no other command can begin it.
 */

import { finding, type Ip, isMember, isShutOut, type UserError } from '@krillmanager/core';
import { checkStorageTls } from '../checks/check-storage-tls.ts';
import { checkBarredBricks } from '../checks/preflight.ts';
import { planKrillFallback, planServingTrial } from '../plans/plan-custom-settings.ts';
import { planFastHeal } from '../plans/plan-fast-heal.ts';
import { planKrillService } from '../plans/plan-krill.ts';
import { planServing } from '../plans/plan-serving.ts';
import { planTlsSwitch, tlsOf, usesTls } from '../plans/plan-storage-tls.ts';
import { planInterruptedSwitch } from '../plans/plan-storage-tls-trust.ts';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';
import { hasRelease } from '../steps/release.ts';
import type { CommandScope } from './command-scope.ts';
import { checkServiceChange, planSettings } from './command-scope-services.ts';

export const defaultsOnly: CommandScope = {
  plan: (observed, desired) => ({
    version: 1,
    steps: [
      ...(usesTls(observed, desired) ? planInterruptedSwitch(observed, desired) : []),
      ...planServingTrial(observed, desired),
      // NGINX changes before Krill, so that requests already wait while Krill restarts.
      ...planServing(observed, desired, () => false),
      ...planFastHeal(observed, desired),
      ...planKrillFallback(observed, desired),
      ...planSettings(observed, desired),
      ...planKrillService(observed, desired),
      ...planTlsSwitch(observed, withTlsByDefault(observed, desired)),
    ],
  }),
  check: (observed, desired) => {
    const nodeErrors = desired.nodes.flatMap((ip) => checkNode(ip, observed, desired));
    if (nodeErrors.length > 0) return nodeErrors;
    return [
      ...checkServiceChange(observed, desired, { krill: true }),
      ...checkServicesUpgraded(observed, desired),
      ...checkBarredBricks(observed),
      ...checkHold(observed, desired),
      ...checkStorageTls(observed, withTlsByDefault(observed, desired)),
    ];
  },
  asks: ['docker', 'gluster'],
  needsAgentsExcept: [],
};

/** GlusterFS with the operator's own certificates is left alone. */
function withTlsByDefault(observed: Observed, desired: Desired): Desired {
  if (tlsOf(observed, observed.self) === undefined) return desired;
  const { settings } = desired;
  const storage = { ...settings.storage, tls: settings.storage.tls ?? true };
  return { ...desired, settings: { ...settings, storage } };
}

function checkNode(ip: Ip, observed: Observed, desired: Desired): readonly UserError[] {
  const { release } = desired;
  const status = observed.status.get(ip);
  const facts = observed.facts.get(ip);
  const hint = 'all nodes must be up: see "krillmanager status", then run this command again';
  if (status === undefined || facts === undefined)
    return finding(`the agent of ${ip} does not answer`, { hint });
  if (isShutOut(ip, observed.status)) return finding(`${ip} is shut out`, { hint });
  if (!hasRelease(status, release.release)) {
    return finding(`${ip} is not upgraded to release ${release.release} yet`, {
      hint: 'finish the upgrade first: "krillmanager status" gives the command',
    });
  }
  if (facts.docker === null) return finding(`Docker does not answer on ${ip}`, { hint });
  // The agents restart glusterd during a switch to TLS, and the plan waits for them.
  const isSwitching =
    usesTls(observed, desired) && planInterruptedSwitch(observed, desired).length > 0;
  const isConnected =
    facts.gluster !== null && (ip === observed.self || isMember(observed.peers, ip));
  return isConnected || isSwitching ? [] : finding(`GlusterFS on ${ip} is not connected`, { hint });
}

/** Only `upgrade` tries another version of Krill, and makes a backup before it starts. */
function checkServicesUpgraded({ contents }: Observed, { release }: Desired): readonly UserError[] {
  const servicesRelease = contents?.settings?.release ?? release.release;
  if (servicesRelease === release.release) return [];
  return finding(`the services still run with release ${servicesRelease}`, {
    hint: 'run "krillmanager upgrade" first',
  });
}

/** A hold delays an update that removes many ROAs. Today's defaults may end it before the operator has decided. */
function checkHold({ contents, status }: Observed, { settings }: Desired): readonly UserError[] {
  const isMigrated = contents?.settings?.defaultsVersion === settings.defaultsVersion;
  if (isMigrated || ![...status.values()].some(({ held }) => held)) return [];
  return finding("an update is held, and today's defaults could end that hold", {
    hint: 'decide about it first: see "krillmanager explain update-held"',
  });
}
