import { randomBytes } from 'node:crypto';
import { text } from 'node:stream/consumers';
import {
  type ContainerSpec,
  clusterPort,
  executable,
  type Ip,
  type KrillTrial,
  keptSigners,
  krillSpec,
  messageOf,
  minuteMs,
  onVolume,
  openSettings,
  operatorsFiles,
  type Ports,
  paths,
  type Release,
  readable,
  readRecord,
  releaseDir,
  tmpfs,
  trialSchema,
  UserError,
  until,
  writable,
} from '@krillmanager/core';
import type { Route } from '@krillmanager/host';
import { askAgent } from '@krillmanager/peers/cluster-port/ask-agent';
import { readIdentity } from '@krillmanager/peers/cluster-port/identity';
import { missingFiles } from './missing-files.ts';
import { runTrial, type TrialPorts } from './run-trial.ts';

export const trialPath = '/krill-trial';

/** GET on the cluster port: a throw-away Krill tries the settings in `onVolume.trialOrder`. Answers a fault or null. */
export const trialRoute =
  (ports: TrialPorts & Pick<Ports, 'files'>, release: Release): Route =>
  async (_query, to) => {
    const order = await readRecord(ports.files, onVolume.trialOrder, trialSchema);
    if (order === null) throw new Error('the volume has nothing to try');
    const trial = { ...order, settings: openSettings(order.settings) };
    const missing = await missingFiles(trial.settings.krill.files ?? []);
    const refusal =
      missing.length > 0
        ? `that node lacks ${missing.join(', ')} of krill.files`
        : await runTrial(trialSpec(release, trial), JSON.stringify(trial), ports);
    to.end(JSON.stringify(refusal));
  };

/** Krill's container, without Krill's data. */
export function trialSpec(
  release: Release,
  { settings }: KrillTrial,
  signers: ContainerSpec['mounts'][number] = writable(
    `${paths.volume}/${onVolume.trialSigners}`,
    keptSigners,
  ),
): ContainerSpec {
  return {
    ...krillSpec(release, '', settings),
    name: `krill-trial-${randomBytes(4).toString('hex')}`,
    argv: [executable(release), 'krill-trial'],
    mounts: [signers, readable(releaseDir(release)), ...operatorsFiles(settings), tmpfs('/tmp')],
    health: null,
  };
}

/** Longer than the wait for the images and the trial itself. */
const answerMs = 5 * minuteMs;

/** Asks a node's agent for a trial. The agent of a new node needs a moment to open its port. */
export async function askForTrial(
  { local, clock }: Pick<Ports, 'local' | 'clock'>,
  peer: Ip,
  self: Ip,
): Promise<string | null> {
  let answer = { status: 0, body: '' };
  const isAnswered = async (): Promise<boolean> => {
    const identity = await readIdentity(local);
    if (identity === null) throw new Error("this server's agent has no certificate");
    const reply = await askAgent({ self, peer, port: clusterPort, identity }, trialPath, answerMs);
    answer = { status: reply.statusCode ?? 0, body: await text(reply).catch(messageOf) };
    return true;
  };
  const what = `the agent of ${peer} on port ${clusterPort}`;
  await until(isAnswered, { clock, timeoutMs: minuteMs, everyMs: 1000, what, failing: () => {} });
  if (answer.status === 200) return JSON.parse(answer.body);
  throw new UserError(`the agent of ${peer} cannot start it: ${answer.body || answer.status}`);
}
