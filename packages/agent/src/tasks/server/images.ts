/*
 * Tests the release's Docker images by starting a container from each, daily and after signs of trouble. Docker never
 * checks its layers, so a damaged image would otherwise show only at a failover or a reboot.
 * The repair is a reload of the images. This task only requests it from the agent's loop, which would otherwise start
 * containers in the middle of it. The repair must not cause an outage, even if the test is wrong. So it keeps a running
 * Krill and the services of a node that serves: their layers are replaced only while the node is drained or stopped.
 */

import {
  allRoles,
  dayMs,
  fault,
  hourMs,
  krillPortOf,
  mebibyte,
  minuteMs,
  type ServiceName,
  serviceNames,
  servingNames,
} from '@krillmanager/core';
import {
  backOff,
  type Findings,
  failsAfter,
  hasSettings,
  isDrained,
  settingsOf,
  staggeredStartMs,
  type Task,
  type Writes,
} from '@krillmanager/tasks';
import type { View } from '../../reconcile/view.ts';
import { type AgentState, dueImageReload } from '../state.ts';
import type { TaskPorts } from '../task-ports.ts';

type ImagePorts = TaskPorts & Writes<AgentState, 'isKrillImageDamaged' | 'requestedImageReload'>;

const recheckMs = 5 * minuteMs;
/** Longer than the start of a service. */
const downAfterMs = 10_000;
/** Docker unpacks the whole archive before it loads it. */
const minFreeBytes = 1024 * mebibyte;

export function checkImages(ports: ImagePorts): Task<View> {
  const { monotonicMs } = ports;
  const startedAtMs = monotonicMs();
  const firstCheckAtMs = (view: View): number => startedAtMs + staggeredStartMs('images', view);
  const hasTrouble = troubleWatch(ports, firstCheckAtMs);
  let damage: ReadonlyMap<ServiceName, string> = new Map();
  let handledTrialFailures = 0;
  let dueAtMs: number | undefined;
  /** The key is the list of kept services, because a reload that keeps fewer may succeed. */
  const reloadedAtMs = new Map<string, number>();
  const mayReload = (view: View, keep: readonly string[]): boolean =>
    // During an upgrade, a reload would remove the former release's images for good.
    (settingsOf(view).release ?? ports.release()) === ports.release() &&
    ports.state.disks.every(({ freeBytes }) => freeBytes >= minFreeBytes) &&
    monotonicMs() - (reloadedAtMs.get(String(keep)) ?? -hourMs) >= hourMs &&
    ports.actions.permits('image-reload');

  const check = async (view: View): Promise<void> => {
    const mayRepair = damage.size > 0 && mayReload(view, await servicesToKeep(view, damage, ports));
    // Krill's image is also tried before another node is drained. A new failure there calls for a test now.
    const hasFailedTrial = ports.state.failedImageTrials > handledTrialFailures;
    if (hasFailedTrial || mayRepair || (await hasTrouble(view))) dueAtMs = 0;
    if (monotonicMs() < (dueAtMs ?? firstCheckAtMs(view))) return;
    handledTrialFailures = ports.state.failedImageTrials;
    damage = await findDamage(view, ports);
    ports.state.isKrillImageDamaged = damage.has('krill');
    dueAtMs = monotonicMs() + (damage.size === 0 ? dayMs : recheckMs);
    if (damage.size > 0) await requestReload(view);
  };

  const requestReload = async (view: View): Promise<void> => {
    const keep = await servicesToKeep(view, damage, ports);
    if (!mayReload(view, keep)) return;
    reloadedAtMs.set(String(keep), monotonicMs());
    ports.actions.record('image-reload', describeDamage(damage));
    ports.state.requestedImageReload = { keep };
    dueAtMs = 0;
  };

  return {
    name: 'images',
    roles: allRoles,
    everyMs: 1000,
    timeoutMs: 15 * minuteMs,
    isNeeded: (view) => hasSettings(view) && view.containers !== null,
    retryMs: backOff(10_000, recheckMs),
    run: async (view) => {
      if (dueImageReload(ports.state) === null && view.missingImages.length === 0)
        await check(view);
      return report(damage, view);
    },
    explain: failsAfter(15 * minuteMs, 'images'),
  };
}

async function findDamage({ role }: View, { tryImage }: ImagePorts) {
  const damage = new Map<ServiceName, string>();
  for (const service of role === 'member' ? serviceNames : servingNames(true)) {
    const reason = await tryImage(service);
    if (reason !== null) damage.set(service, reason);
  }
  return damage;
}

const runs = (service: string, { containers }: View): boolean =>
  containers?.some(({ name, running }) => name === service && running) === true;

async function servicesToKeep(
  view: View,
  damage: ReadonlyMap<ServiceName, string>,
  { network: { answers } }: ImagePorts,
): Promise<readonly string[]> {
  const serves = (runs('nginx', view) || runs('rsyncd', view)) && !isDrained(view);
  // If Krill's image is damaged, keep only a Krill that listens: one in a crash loop would pin the damaged image.
  const keepsKrill =
    !damage.has('krill') || (await answers('127.0.0.1', krillPortOf(settingsOf(view))));
  return [...(keepsKrill ? ['krill'] : []), ...(serves ? servingNames(true) : [])];
}

/** Finds reasons for an early check: a service stays down, or Krill has exited here. */
function troubleWatch(
  { containers, monotonicMs }: ImagePorts,
  firstCheckAtMs: (view: View) => number,
) {
  let reportDownAtMs: number | null = null;
  let nextExitCheckAtMs: number | undefined;
  let lastExitedId: string | undefined;
  return async (view: View): Promise<boolean> => {
    const nowMs = monotonicMs();
    // Without the volume, krillsync is down for that reason.
    const isDown = view.localState.serving?.spec.containers.some(
      ({ name }) => !runs(name, view) && (name !== 'krillsync' || view.mount.answering),
    );
    reportDownAtMs = isDown ? (reportDownAtMs ?? nowMs + downAfterMs) : null;
    if (reportDownAtMs !== null && nowMs >= reportDownAtMs) {
      reportDownAtMs = nowMs + recheckMs;
      return true;
    }
    if (nowMs < (nextExitCheckAtMs ?? firstCheckAtMs(view))) return false;
    nextExitCheckAtMs = nowMs + recheckMs;
    const formerExitedId = lastExitedId;
    lastExitedId = (await containers.history('krill')).findLast(({ running }) => !running)?.id;
    return lastExitedId !== formerExitedId;
  };
}

const describeDamage = (damage: ReadonlyMap<ServiceName, string>): string =>
  `Docker's image of ${[...damage.keys()].join(', ')} is damaged: ${[...damage.values()][0]}`;

function report(damage: ReadonlyMap<ServiceName, string>, view: View): Findings {
  if (damage.size === 0) return {};
  const [stopCommand, resumeCommand] =
    settingsOf(view).nodes.length > 1 ? ['drain', 'undrain'] : ['stop', 'start'];
  const remedy = `the agent loads it again, except during a pause or an upgrade, or with less than 1 GiB free. If this stays, running services hold its files: run "krillmanager ${stopCommand}" on this server, and "krillmanager ${resumeCommand}" once the fault is gone`;
  return { faults: [fault('image-damaged', describeDamage(damage), remedy)] };
}
