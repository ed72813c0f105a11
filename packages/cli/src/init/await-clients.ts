import {
  type Answers,
  chainExpiryMs,
  exceptShutOut,
  messageOf,
  onChange,
  onVolume,
  type Ports,
  statusOfAll,
  waitAWhile,
} from '@krillmanager/core';
import { awaitPublished, awaitServed, type Desired } from '@krillmanager/plan';

/**
 * Waits until clients get the repository over RRDP and rsync. The cluster is as wanted by then, so a
 * failure does not end `init`.
 * @returns why they do not get it; null if they do
 */
export async function awaitRepository(
  { settings, nodes }: Desired,
  ports: Ports,
  log: (line: string) => void,
): Promise<string | null> {
  if (settings.stopped || settings.krill.mode === 'third-party') return null;
  const progress = onChange(log);
  const refuseHeld = (answers: Answers): void => {
    if ([...answers.values()].some(({ held }) => held)) throw new Error('an update is held');
  };
  try {
    const version = await awaitPublished(ports, progress);
    await awaitServed(version, ports, { nodes, hint: '', progress, onPoll: refuseHeld });
    return null;
  } catch (error) {
    return `clients do not get all that Krill has: ${messageOf(error)}; see "krillmanager status"`;
  }
}

/** An agent polls the volume every 10 s. */
const certificateTimeoutMs = 60_000;

/** Waits until the nodes present the certificate that is on the volume. `status` names the others. */
export async function awaitCertificate(
  nodes: Desired['nodes'],
  {
    files,
    certificates,
    agents,
    clock,
  }: Pick<Ports, 'files' | 'certificates' | 'agents' | 'clock'>,
): Promise<void> {
  const facts = await certificates.inspect((await files.read(onVolume.certificate)) ?? '');
  const isPresented = async (): Promise<boolean> =>
    [...exceptShutOut(await statusOfAll(nodes, agents)).values()].every(
      ({ certificate, copies }) =>
        !certificate || !copies || Date.parse(certificate.notAfter) === chainExpiryMs(facts),
    );
  await waitAWhile(isPresented, { clock, timeoutMs: certificateTimeoutMs });
}
