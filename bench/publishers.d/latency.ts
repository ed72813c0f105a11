import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { percentile, secondsOf } from '../formed-cluster.ts';
import { renewal } from './objects.ts';
import type { Repository } from './repository.ts';

/** Each of 3,800 publishers renews every 17 hours. */
export const renewalEveryMs = 1000 / 0.06;

export function spreadOf(seconds: readonly number[]): string {
  const [median, p90, longest] = [50, 90, 100].map((p) => percentile(seconds, p).toFixed(1));
  return `p50 ${median} s, p90 ${p90} s, longest ${longest} s, of ${seconds.length}`;
}

export async function awaitSerialAfter(serial: number, repository: Repository): Promise<void> {
  while ((await repository.servedSerial()) <= serial) await sleep(100);
}

const programs = /krillsync|supervisor|agent|glusterfsd?|^krill\b/;

/** The CPU seconds of this machine's processes, by id. */
function readCpuTimes(): ReadonlyMap<string, { name: string; seconds: number }> {
  const times = new Map();
  for (const pid of readdirSync('/proc').filter(Number)) {
    try {
      const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
      const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8');
      const name = programs.exec(command)?.[0] ?? (command === '' ? 'kernel' : 'others');
      times.set(pid, { name, seconds: (Number(fields[11]) + Number(fields[12])) / 100 });
    } catch {
      // It has exited.
    }
  }
  return times;
}

/** From Krill's answer until all nodes serve the change, with the CPU time of that span. */
export async function measureChanges(repository: Repository, samples: number, pauseMs: number) {
  const publisher = await repository.addPublisher();
  const [exchanges, latencies]: [number[], number[]] = [[], []];
  const profile = new Map<string, number>();
  for (let sample = 0; sample < samples; sample += 1) {
    const serial = await sleep(pauseMs).then(repository.servedSerial);
    exchanges.push(await secondsOf(() => publisher.publish(renewal())));
    const before = readCpuTimes();
    latencies.push(await secondsOf(() => awaitSerialAfter(serial, repository)));
    for (const [pid, { name, seconds }] of readCpuTimes()) {
      const growth = seconds - (before.get(pid)?.seconds ?? 0);
      profile.set(name, (profile.get(name) ?? 0) + growth / samples);
    }
  }
  const consumers = [...profile].toSorted(([, a], [, b]) => b - a);
  console.log(`  list and publish: ${spreadOf(exchanges)}`);
  console.log(`  until it is served: ${spreadOf(latencies)}`);
  console.log(`  CPU: ${consumers.map(([name, cpu]) => `${name} ${cpu.toFixed(1)} s`).join(', ')}`);
}
