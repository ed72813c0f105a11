import { appendFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { metricsText } from '@krillmanager/host/files/metrics-text';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { requestCounts } from './request-counts.ts';

const time = '2026-12-23T06:40:12.123+00:00';
const delta = '/rrdp/8a9c2a2e-6a3c-4a11-9a53-2b9b6a4b8f11/7/0a1b2c3d4e5f6071/delta.xml';

interface Asked {
  readonly request?: string;
  readonly status?: number;
  readonly agent?: string;
  readonly host?: string;
}

const https = ({
  request = 'GET /rrdp/notification.xml HTTP/2.0',
  status = 200,
  agent = 'Routinator/0.15.2',
  host = 'rrdp.example',
}: Asked): string => `192.0.2.1 [${time}] ${host} "${request}" ${status} 10 "${agent}" 0.000\n`;

const rsync = (text: string, process = 7): string => `2026/12/23 06:40:12 [${process}] ${text}\n`;

async function scene() {
  const directory = temporaryDirectory();
  const clock = { now: () => 0, sleep: async () => undefined };
  const counts = requestCounts(clock, directory);
  const log = (name: 'nginx' | 'rsyncd') => join(directory, `${name}.log`);
  writeFileSync(log('nginx'), https({}));
  writeFileSync(log('rsyncd'), rsync('sent 5 bytes  received 1 bytes  total size 9'));
  await counts.poll();
  const shown = async (): Promise<readonly string[]> => {
    await counts.poll();
    const text = await metricsText(counts.metrics());
    return text.split('\n').filter((line) => line.startsWith('krillmanager_'));
  };
  return { log, shown };
}

const line = (labels: string, requests: number, bytes: number) => [
  `krillmanager_requests_total{${labels}} ${requests}`,
  `krillmanager_sent_bytes_total{${labels}} ${bytes}`,
];

test('requests before the start of the agent are not counted again', async () => {
  const { shown } = await scene();
  expect(await shown()).toEqual([]);
});

test.each<[Asked, string]>([
  [{}, 'file="notification",status="200",client="Routinator"'],
  [{ agent: 'OpenBSD rpki-client' }, 'file="notification",status="200",client="rpki-client"'],
  [{ agent: 'fort/1.6.7', status: 304 }, 'file="notification",status="304",client="FORT"'],
  [
    { agent: 'Cloudflare-RRDP-OctoRPKI 1.5 (+https://github.com/cloudflare/cfrpki)' },
    'file="notification",status="200",client="OctoRPKI"',
  ],
  [{ agent: 'rpki-prover-0.10.1' }, 'file="notification",status="200",client="rpki-prover"'],
  [
    { request: `GET ${delta} HTTP/1.1`, agent: 'Mozilla/5.0 fort' },
    'file="delta",status="200",client="other"',
  ],
  [
    { request: `GET ${delta} HTTP/1.1`, host: 'krill.krillmanager.internal' },
    'file="delta",status="200",client="node"',
  ],
  [
    { request: 'POST /rfc8181/ca/ HTTP/1.1', agent: 'krill' },
    'file="publication",status="200",client="Krill"',
  ],
  [{ request: '\\x16\\x03', status: 400 }, 'file="other",status="400",client="Routinator"'],
])('a request over https has few labels: %j', async (asked, labels) => {
  const { log, shown } = await scene();
  appendFileSync(log('nginx'), https(asked));
  expect(await shown()).toEqual(line(`transport="https",${labels}`, 1, 10));
});

test('a transfer over rsync that fails is not counted as complete', async () => {
  const { log, shown } = await scene();
  const lines = [
    rsync('rsync on repo/ from localhost (127.0.0.1)'),
    rsync('sent 100 bytes  received 51 bytes  total size 100000'),
    rsync('sent 62 bytes  received 0 bytes  total size 0', 8),
    rsync('rsync error: requested action not supported (code 4) at clientserver.c(1267)', 8),
    rsync('max connections (200) reached', 9),
  ];
  appendFileSync(log('rsyncd'), lines.join(''));
  const common = 'transport="rsync",file="tree"';
  expect(new Set(await shown())).toEqual(
    new Set([
      ...line(`${common},status="ok",client="other"`, 1, 100),
      ...line(`${common},status="failed",client="other"`, 1, 62),
      ...line(`${common},status="refused",client="other"`, 1, 0),
    ]),
  );
});

test('no request is missed or counted twice while the log is rotated', async () => {
  const { log, shown } = await scene();
  appendFileSync(log('nginx'), https({}));
  await shown();
  appendFileSync(log('nginx'), https({}));
  renameSync(log('nginx'), `${log('nginx')}-20261223T064013123Z`);
  writeFileSync(log('nginx'), https({}));
  await shown();
  // NGINX's workers write to the old file until they have opened the new one.
  appendFileSync(`${log('nginx')}-20261223T064013123Z`, https({}));
  const labels = 'transport="https",file="notification",status="200",client="Routinator"';
  expect(await shown()).toEqual(line(labels, 4, 40));
});

test('a line that a full disk has cut off does not spoil the counts', async () => {
  const { log, shown } = await scene();
  const [cut = ''] = https({}).split(' "Routinator');
  appendFileSync(log('nginx'), cut + https({}) + https({}));
  const labels = 'transport="https",file="notification",status="200",client="Routinator"';
  expect(await shown()).toEqual(line(labels, 1, 10));
});
