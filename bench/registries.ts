/**
 * Measures how Krill's times depend on the size of the registry. It takes the time of Krill's
 * start, of its move after the loss of its host, and of a ROA's way to the last node. It also
 * measures the disk space of a serial. Prints a table with one column per size, and the machine's
 * load.
 *
 * Needs a cluster in the lab (scripts/quickstart). Its data is lost, because its Krill gets each
 * registry in turn.
 *
 * Usage: node bench/registries.ts [CASxROAS …]   (default: 10x97 1000x7 500x97, of each CA; LAB_DIR,
 * LAB_NET, LAB_NET6 as usual)
 */
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { NodeFetcher } from '../packages/e2e/src/clients/node-fetcher.ts';
import { Publisher } from '../packages/e2e/src/clients/publisher.ts';
import {
  objectsOf,
  putRegistry,
  type RegistrySize,
} from '../packages/e2e/src/scale/put-registry.ts';
import { fetched } from '../packages/e2e/src/web/fetched.ts';
import { Lab, type LabHost, labPlaceFromEnvironment } from '../packages/testkit/src/lab.ts';
import { eventually } from '../packages/testkit/src/until.ts';
import { formedCluster, krillsStart, percentile } from './formed-cluster.ts';
import { timeOfRoa } from './time-of-roa.ts';

const calls = 5;
const minuteMs = 60_000;
const timeoutMs = 5 * minuteMs;
/** The larger the repository, the longer Krill collects changes for one serial. */
const collectedMsPerObject = 1.5;

const place = labPlaceFromEnvironment(process.env);
const lab = new Lab(place);
const { ips, ca, token } = await formedCluster();

const sizes = process.argv.slice(2).map(parseSize);
const usual = ['10x97', '1000x7', '500x97'].map(parseSize);
for (const size of sizes.length > 0 ? sizes : usual) {
  console.log(`${objectsOf(size)} objects, ${size.cas} CAs, ${size.roas} ROAs each`);
  await putRegistry(lab, size);
  await awaitHealthy();
  await told("Krill's start", async () => `${await krillsStart(lab)} s`);
  await awaitHealthy();
  await told('ROA → last node, median', () => medianOfRoas(size));
  await told('disk of a serial on a node', diskOfSerial);
  await told("Krill's host dies: answers / publishes", hostsDeath);
}

async function told(what: string, measure: () => Promise<string>): Promise<void> {
  const value = await measure();
  console.log(`  ${what}: ${value}   (load ${loadavg()[0]?.toFixed(1)})`);
}

function parseSize(text: string): RegistrySize {
  const [cas, roas] = text.split('x').map(Number);
  if (!cas || !roas) throw new Error(`${text}: wanted CASxROAS, such as 1000x7`);
  return { cas, roas };
}

async function status(): Promise<{ ok: boolean; krill: { node: string | null } }> {
  const { stdout } = await lab.tryExec('h1', ['krillmanager', 'status', '--json']);
  return JSON.parse(stdout);
}

async function awaitHealthy(): Promise<void> {
  await eventually(status, ({ ok }) => ok, 10 * minuteMs);
  await krillAnswers(ips[0]);
}

/** Asks through the NGINX of a node. */
async function krillAnswers(ip = ''): Promise<void> {
  const asked = { ip, authority: `${place.dir}/shared/ca.pem`, curl: ['--max-time', '3'] };
  const health = () => fetched('https://krill.lab/health', asked);
  await eventually(health, (answer) => answer.status === 200, 10 * minuteMs);
}

async function medianOfRoas(size: RegistrySize): Promise<string> {
  const [fetcher, publisher] = [new NodeFetcher(ips, ca), new Publisher({ ips, ca, token })];
  const times: number[] = [];
  for (let call = 0; call < calls; call += 1) {
    await sleep(5000 + collectedMsPerObject * objectsOf(size));
    const asked = { ips, fetcher, publisher, timeoutMs };
    times.push((await timeOfRoa(asked, call % 2 === 0)).servedMs);
  }
  await publisher.withdraw();
  publisher.close();
  fetcher.close();
  return seconds(percentile(times, 50));
}

async function diskOfSerial(): Promise<string> {
  const script = `cd /var/lib/krillmanager/publish/rrdp
    session=$(grep -o 'session_id="[^"]*"' notification.xml | cut -d'"' -f2)
    du -s --block-size=1 "$session/$(ls "$session" | sort -n | tail -1)" | cut -f1`;
  return `${(Number(await lab.sh('h1', script)) / 1e6).toFixed(1)} MB`;
}

async function hostsDeath(): Promise<string> {
  const dead = (await status()).krill.node;
  const host: LabHost = `h${ips.indexOf(dead ?? '') + 1}`;
  const living = ips.filter((ip) => ip !== dead);
  await lab.kill(host);
  const began = performance.now();
  await krillAnswers(living[0]);
  const answers = performance.now() - began;
  const [fetcher, publisher] = [
    new NodeFetcher(living, ca),
    new Publisher({ ips: living, ca, token }),
  ];
  await timeOfRoa({ ips: living, fetcher, publisher, timeoutMs }, true);
  const publishes = performance.now() - began;
  await publisher.withdraw();
  publisher.close();
  fetcher.close();
  await lab.boot(host);
  await awaitHealthy();
  return `${seconds(answers)} / ${seconds(publishes)}`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
