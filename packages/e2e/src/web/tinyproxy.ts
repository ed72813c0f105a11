import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { unpacked } from '@krillmanager/testkit/unpacked';
import { eventually } from '@krillmanager/testkit/until';

/** Starts a real proxy. It reaches no server but the one that a test names. */
export async function startProxy(ip: string, server: string, dir: string) {
  const [file, filter] = [join(dir, 'tinyproxy.conf'), join(dir, 'tinyproxy.filter')];
  await writeFile(filter, `^${server.replaceAll('.', '\\.')}$\n`);
  const lines = ['Port 13128', `Listen ${ip}`, `Filter "${filter}"`, 'FilterDefaultDeny Yes'];
  await writeFile(file, `${lines.join('\n')}\n`);
  const proxy = spawn(join(unpacked('tinyproxy'), 'usr/bin/tinyproxy'), ['-d', '-c', file]);
  const ended = once(proxy, 'exit');
  let log = '';
  proxy.stdout.on('data', (chunk) => {
    log += chunk;
  });
  await eventually(
    async () => log,
    (text) => text.includes('Accepting connections'),
    20_000,
  );
  return {
    url: `http://${ip}:13128`,
    /** Each as "CLIENT METHOD TARGET". */
    requests: (): readonly string[] =>
      [
        ...log.matchAll(
          /Connect \(file descriptor (\d+)\): (\S+)[\s\S]*?Request \(file descriptor \1\): (\S+ \S+)/g,
        ),
      ].map(([, , client, request]) => `${client} ${request}`),
    stop: async () => proxy.kill() && ended,
  };
}
