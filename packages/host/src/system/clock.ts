import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Clock } from '@krillmanager/core';
import { runCommand } from '../run.ts';

export const systemClock: Clock = {
  now: () => Date.now(),
  sleep: async (ms) => void (await sleep(ms)),
};

/** Milliseconds of CLOCK_MONOTONIC, which all processes and containers of a machine share. */
export const monotonicMs = (): number => Number(process.hrtime.bigint()) / 1e6;

/** Whether a time service runs, and whether the kernel's clock is synchronised. Both false if unknown. */
export async function readTimeSync(
  ntpPort = 123,
): Promise<{ hasService: boolean; isSynchronised: boolean }> {
  const argv = ['timedatectl', 'show', '--property=NTP', '--property=NTPSynchronized'] as const;
  // It needs D-Bus, which a small server may lack.
  const { stdout } = await runCommand(argv, { timeoutMs: 20_000 }).catch(() => ({ stdout: '' }));
  // systemd does not know ntpsec as a time service. And at its start, ntpsec tells the kernel an
  // error so small that systemd calls the clock synchronised. So it is asked itself.
  const ntpd = await askOwnNtpServer(ntpPort);
  return {
    hasService: /^NTP=yes$/m.test(stdout) || ntpd !== 'none',
    isSynchronised: /^NTPSynchronized=yes$/m.test(stdout) && ntpd !== 'unsynchronised',
  };
}

/** RFC 5905: version 4, from a client. */
const ntpRequest = Buffer.alloc(48).fill(0x23, 0, 1);
/** The leap indicator of a server whose own clock is not synchronised. */
const alarm = 3;

async function askOwnNtpServer(port: number): Promise<'synchronised' | 'unsynchronised' | 'none'> {
  const socket = createSocket('udp4');
  const signal = AbortSignal.timeout(10_000);
  try {
    // A connected socket learns at once that the port is closed.
    socket.connect(port, '127.0.0.1');
    await once(socket, 'connect', { signal });
    socket.send(ntpRequest);
    const [answer] = await once(socket, 'message', { signal });
    if (answer.length < ntpRequest.length) return 'none';
    return answer[0] >> 6 === alarm ? 'unsynchronised' : 'synchronised';
  } catch {
    // systemd-timesyncd has no server, and chrony answers only the clients that it allows.
    return 'none';
  } finally {
    socket.close();
  }
}
