import {
  type ClusterSettings,
  childRequestFile,
  count,
  nextSteps,
  notificationUri,
  onVolume,
  type Ports,
  paths,
  publisherRequestFile,
  repositoryUris,
  type SetupProgress,
  setupProgressIn,
  statusOfAll,
  until,
  type VolumeFiles,
} from '@krillmanager/core';
import type { Desired } from '@krillmanager/plan';

interface Summary extends SetupProgress {
  readonly desired: Pick<Desired, 'settings' | 'nodes'>;
  readonly done: number;
  readonly requests: Requests | null;
}

const singleNodeWarning =
  '  While this server is down, nothing is served.\n  "krillmanager --slave-ips=… init" adds others.';

export function summaryText(summary: Summary): string {
  const { settings, nodes } = summary.desired;
  return [
    summary.done === 0
      ? 'Nothing to do: the cluster is as wanted.'
      : `Cluster of ${count(nodes.length, 'node')} is ready.`,
    ...(nodes.length === 1 ? [singleNodeWarning] : []),
    ...(settings.stopped ? ['  It is stopped: "krillmanager start" starts it.'] : []),
    ...(settings.drained ?? []).map(
      (ip) => `  ${ip} is still drained: "krillmanager undrain ${ip}" puts it back into service.`,
    ),
    ...addresses(settings),
    '  look    krillmanager status',
    ...nextStepLines(summary),
    '',
  ].join('\n');
}

/** The same steps as in `status`, with the text of the requests. */
function nextStepLines(summary: Summary): readonly string[] {
  const { ca, requests } = summary;
  const texts = new Map([
    [childRequestFile, requests?.child],
    [publisherRequestFile, requests?.publisher],
  ]);
  // Both requests can be sent at the same time.
  const steps = [
    ...nextSteps(summary),
    ...(ca?.lacks === 'repository' ? nextSteps({ ca: { ...ca, lacks: 'parent' } }) : []),
  ];
  if (steps.length === 0) return [];
  return [
    '',
    'Next:',
    ...steps.flatMap(([what, how]) => [what, `  ${how}`, texts.get(how)?.trim() ?? []].flat()),
    '"krillmanager status" shows each next step. This page explains them:',
    `  ${paths.release}/docs/${ca === null ? 'host-a-customer.md#add-a-publisher' : 'first-roa.md'}`,
  ];
}

function addresses(settings: ClusterSettings): readonly string[] {
  const { domains, krill } = settings;
  const [ui, ...repository] = [
    `  Krill   https://${domains.krill}/\n          token: ${paths.volume}/${onVolume.krillToken}`,
    `  RRDP    ${notificationUri(settings)}`,
    `  rsync   ${repositoryUris(settings).rsync}`,
  ];
  return krill.mode === 'third-party' ? [ui] : [ui, ...repository];
}

export interface Requests {
  readonly child: string;
  /** Absent if the CA has Krill's own repository. */
  readonly publisher?: string;
}

/** The requests of Krill's CA to its parent and its repository; null if it never needed any. */
export async function readRequests(files: VolumeFiles): Promise<Requests | null> {
  const child = await files.read(onVolume.childRequest);
  const publisher = await files.read(onVolume.publisherRequest);
  return child === null ? null : { child, ...(publisher !== null && { publisher }) };
}

const waitOptions = { timeoutMs: 10_000, everyMs: 500 };

/** A Krill that has just started reports its setup progress after a moment. */
export async function readSetupProgress(
  { settings: { krill, stopped }, nodes }: Summary['desired'],
  { agents, clock }: Pick<Ports, 'agents' | 'clock'>,
): Promise<SetupProgress> {
  let progress: SetupProgress = { ca: null };
  if (krill.mode === 'testbed' || stopped) return progress;
  const isKnown = async (): Promise<boolean> => {
    progress = setupProgressIn(await statusOfAll(nodes, agents));
    return progress.ca !== null || progress.publishers !== undefined;
  };
  await until(isKnown, { ...waitOptions, clock, what: "Krill's report" }).catch(() => null);
  return progress;
}
