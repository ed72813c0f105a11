import { text } from 'node:stream/consumers';
import type { Containers, Ip, Release, ServiceName } from '@krillmanager/core';
import { mebibyte, messageOf, minuteMs, printable } from '@krillmanager/core';
import { type Route, runContainer } from '@krillmanager/host';
import { type AskingMachine, askNode } from '@krillmanager/peers/cluster-port/ask-agent';

/** Each prints its version. */
const programs: Readonly<Record<ServiceName, readonly string[]>> = {
  krill: ['krill --version', 'krillc --version', 'setpriv --version', 'flock --version'],
  nginx: ['nginx -v'],
  rsyncd: ['rsync --version', 'socat -V', 'bash --version'],
  krillsync: ['rpki-client -V', 'flock --version'],
};

/** Exit codes of a damaged image: not executable, not found, SIGILL, SIGBUS, SIGSEGV. */
const damageCodes = [126, 127, 132, 135, 139];
/** Docker's words if a layer is gone, with either image store. */
const lostLayer = /(overlay|snapshot|layer).*(no such file|not exist|not found|invalid argument)/i;

/**
 * Runs the main programs of an image in a throw-away container. Docker itself never checks its layers.
 * @returns how the image is damaged; null if it runs
 * @throws if it fails for another reason, such as a full disk, which says nothing about the image
 */
export async function tryImage(
  containers: Pick<Containers, 'runOnce'>,
  service: ServiceName,
  { images }: Pick<Release, 'images'>,
): Promise<string | null> {
  // Each program must print something, because a shell runs a truncated, empty file as a script, with success.
  const script = `for program; do
    version=$($program 2>&1) || { code=$?; echo "$program: $version"; exit $code; }
    [ -n "$version" ] || { echo "$program prints nothing"; exit 126; }
  done`;
  const { code, outputTail } = await runContainer(containers, {
    name: `the check of ${service}'s image`,
    image: images[service],
    argv: ['sh', '-c', script, 'sh', ...programs[service]],
    env: {},
    user: '65534:65534',
    capabilities: [],
    mounts: [],
    memoryBytes: 128 * mebibyte,
    // krillc starts a thread for each core.
    pids: 1024,
    nofile: 1024,
    stopSignal: 'SIGKILL',
    stopGraceSeconds: 1,
    health: null,
    isOffline: true,
  }).catch((error: unknown) => {
    if (!lostLayer.test(messageOf(error))) throw error;
    return { code: 127, outputTail: messageOf(error) };
  });
  if (code === 0) return null;
  const reason =
    printable(outputTail.trim().replaceAll('\n', '; ')).slice(0, 300) || `exit code ${code}`;
  // Docker's init reports a shell that it cannot execute.
  if (damageCodes.includes(code) || /exec .*(format error|no such file)/i.test(outputTail))
    return reason;
  throw new Error(`the image of ${service} could not be checked: ${reason}`);
}

export const krillImagePath = '/krill-image';

/** GET on the cluster port. The answer is why Krill's image does not run here, or null. */
export const krillImageRoute =
  (tryKrillImage: () => Promise<string | null>, onFailure: () => void): Route =>
  async (_query, response) => {
    const failure = await tryKrillImage().catch(() => undefined);
    // A busy Docker says nothing about the image.
    if (failure === undefined) return void response.writeHead(503).end();
    if (failure !== null) onFailure();
    response.end(JSON.stringify(failure));
  };

/** @throws Error if the node's agent does not answer */
export async function askForKrillImage(machine: AskingMachine, node: Ip): Promise<string | null> {
  const answer = await askNode(machine, node, krillImagePath, minuteMs);
  const body = await text(answer);
  if (answer.statusCode === 200) return JSON.parse(body);
  throw new Error(`HTTP status ${answer.statusCode}`);
}
