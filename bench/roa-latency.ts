/**
 * Measures the time from the API call for a ROA until the last node serves it over RRDP: p50 and
 * p99. As the lower limit, it also prints the time of Krill's answer.
 *
 * Needs a cluster in the lab (scripts/quickstart) that publishes nothing else meanwhile. So the
 * next serial contains the ROA.
 *
 * Usage: node bench/roa-latency.ts [CALLS]   (default: 50; LAB_DIR, LAB_NET, LAB_NET6 as usual)
 */
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { NodeFetcher } from '../packages/e2e/src/clients/node-fetcher.ts';
import { Publisher } from '../packages/e2e/src/clients/publisher.ts';
import { formedCluster, percentile } from './formed-cluster.ts';
import { timeOfRoa } from './time-of-roa.ts';

const timeoutMs = 30_000;
const quietMs = 2000;

const { ips, ca, token } = await formedCluster();
const fetcher = new NodeFetcher(ips, ca);
const publisher = new Publisher({ ips, ca, token });

const calls = Number(process.argv[2] ?? 50);
const answers: number[] = [];
const latencies: number[] = [];
for (let call = 0; call < calls; call += 1) await measure(call % 2 === 0);
if (calls % 2 === 1) await publisher.publish(false);
publisher.close();
fetcher.close();
print();

async function measure(isThere: boolean): Promise<void> {
  await sleep(quietMs);
  const asked = { ips, fetcher, publisher, timeoutMs };
  const { answeredMs, servedMs } = await timeOfRoa(asked, isThere);
  answers.push(answeredMs);
  latencies.push(servedMs);
}

function print(): void {
  const row = (values: number[]) =>
    [50, 90, 99].map((p) => percentile(values, p).toFixed(0)).join(' ');
  console.log(`${ips.length} nodes, ${calls} calls, load ${loadavg()[0]?.toFixed(1)}`);
  console.log('ms, p50 p90 p99');
  console.log(`API call until Krill answers:               ${row(answers)}`);
  const afterAnswer = latencies.map((ms, call) => ms - (answers[call] ?? 0));
  console.log(`that answer until the last node serves it:   ${row(afterAnswer)}`);
  console.log(`API call until the last node serves the ROA: ${row(latencies)}`);
}
