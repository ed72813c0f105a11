import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { memoryPerByte, minuteMs } from '@krillmanager/core';
import { askHttp } from '@krillmanager/host';
import {
  idCertificate,
  OutsidePublisher,
  queryOf,
  signedMessage,
  strangersMessage,
  strangersQuery,
} from '@krillmanager/testkit/outside-publisher';
import { krillBuild } from './testing/krill-build.ts';
import { LoneKrill } from './testing/lone-krill.ts';

jest.setTimeout(5 * minuteMs);

const bytes = 12_000_000;
let krill: LoneKrill;

beforeAll(async () => {
  krill = await LoneKrill.prepare();
  const file = `${krill.root}/krill.conf`;
  writeFileSync(file, `post_limit_rfc6492 = ${2 * bytes}\n${readFileSync(file, 'utf8')}`);
});
afterAll(() => krill.remove());

function memoryBytes(field: 'VmRSS' | 'VmHWM') {
  const status = readFileSync(`/proc/${readFileSync(`${krill.root}/krill.pid`)}/status`, 'utf8');
  return 1024 * Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)?.[1]);
}

const post = (path: string, body: Buffer | string) =>
  askHttp(`http://localhost/${path}`, {
    socketPath: krill.socket,
    method: 'POST',
    body,
    timeoutMs: 4 * minuteMs,
  });

async function start(build: string) {
  krill.program = `${krillBuild(build).programs}/krill`;
  await krill.restart();
}

const fromChild = (type: string, content: string) =>
  `<?xml version="1.0"?><message xmlns="http://www.apnic.net/specs/rescerts/up-down/" version="1" sender="child" recipient="testbed" type="${type}">${content}</message>`;

const messages = {
  publication: () => strangersQuery(bytes),
  provisioning: () =>
    strangersMessage(
      fromChild(
        'issue',
        `<request class_name="0" req_resource_set_ipv6="${'::,'.repeat(bytes / 3)}::">AAAA</request>`,
      ),
    ),
};

test("a child's large message passes", async () => {
  await start('patched');
  const child = {
    handle: 'child',
    id_cert: idCertificate(),
    resources: { asn: 'AS1', ipv4: '', ipv6: '' },
  };
  await post('api/v1/cas/testbed/children', JSON.stringify(child));
  const { body } = await post(
    'rfc6492/testbed',
    signedMessage(fromChild('list', ' '.repeat(100_000))),
  );
  expect(String(body)).toContain('list_response');
});

test('a pasted AS number with full-width letters is refused, and Krill keeps running', async () => {
  const resources = { asn: 'ＡＳ64500', ipv4: '', ipv6: '' };
  const path = 'api/v1/cas/testbed/children/benchmark-0';
  expect((await post(path, JSON.stringify({ resources }))).status).toBe(400);
  expect(await krill.rests()).toBe(true);
});

const damaged = {
  id_cert: '!',
  tag: null,
  service_uri: 'http://127.0.0.1:1/',
  publisher_handle: 'a',
};

test.each([
  ['testbed/publishers', damaged],
  [
    'api/v1/cas/benchmark-0/parents',
    { handle: 'odd', response: { ...damaged, parent_handle: 'odd', child_handle: 'a' } },
  ],
  [
    'api/v1/cas/benchmark-0/repo',
    { repository_response: { ...damaged, repo_info: { sia_base: 'rsync://odd.lab/repo/a/' } } },
  ],
])('a certificate that is no Base64 is refused at %s', async (path, request) => {
  expect(String((await post(path, JSON.stringify(request))).body)).toContain('Invalid TA cert');
});

test.each([
  { asn: 'AS9-AS1', ipv4: '', ipv6: '' },
  { asn: '', ipv4: '10.0.0.9-10.0.0.1', ipv6: '' },
  { asn: '', ipv4: '10.0.0.0-10.0.9.0, 10.0.1.0/24, 10.0.5.0-10.0.20.0', ipv6: '' },
  { asn: '', ipv4: '', ipv6: 'ffff::-::1' },
])(
  'a child with the ranges %j asks for its certificate, and Krill keeps running',
  async (resources) => {
    const path = 'api/v1/cas/testbed/children/benchmark-0';
    expect((await post(path, JSON.stringify({ resources }))).status).toBe(200);
    await post('api/v1/bulk/cas/sync/parent', '');
    expect(await krill.rests()).toBe(true);
  },
);

describe('a tag with 100,000 attributes is refused', () => {
  const attributes = Array.from({ length: 100_000 }, (_, n) => `xmlns:a${n}="x"`).join(' ');
  const query = signedMessage(queryOf(`<publish ${attributes}/>`));
  const request = signedMessage(fromChild('issue', `<request ${attributes}/>`));
  const expectRefusal = async (path: string, body: Buffer | string) =>
    expect(String((await post(path, body)).body)).toContain('more than 32 attributes');

  test('from a publisher', async () => {
    await OutsidePublisher.add(krill.socket, 'odd');
    await expectRefusal('rfc8181/odd', query);
  });

  test('from a child', () => expectRefusal('rfc6492/testbed', request));

  test('from a parent, and from a repository', async () => {
    const server = createServer(({ url }, to) => to.end(url === '/parent' ? request : query));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const common = { id_cert: idCertificate(), tag: null };
    const parent = { service_uri: `${base}/parent`, parent_handle: 'odd', child_handle: 'a' };
    const repository = {
      service_uri: `${base}/repository`,
      publisher_handle: 'a',
      repo_info: { sia_base: 'rsync://odd.lab/repo/a/', rrdp_notification_uri: null },
    };
    try {
      await expectRefusal(
        'api/v1/cas/benchmark-0/parents',
        JSON.stringify({ handle: 'odd', response: { ...common, ...parent } }),
      );
      await expectRefusal(
        'api/v1/cas/benchmark-0/repo',
        JSON.stringify({ repository_response: { ...common, ...repository } }),
      );
    } finally {
      server.close();
    }
  });
});

test.each(['parents', 'repo'])('so are 40 in the XML for %s', async (path) => {
  const attributes = Array.from({ length: 40 }, (_, n) => `a${n}=""`).join(' ');
  const { body } = await post(`api/v1/cas/benchmark-0/${path}`, `<response ${attributes}/>`);
  expect(String(body)).toContain('more than 32 attributes');
});

// The limits for requests rest on these factors.
test.each([
  ['patched', 'publication', 'rfc8181'],
  ['patched', 'provisioning', 'rfc6492'],
  ['unpatched', 'publication', 'rfc8181'],
  ['unpatched', 'provisioning', 'rfc6492'],
] as const)(
  "the %s Krill refuses a stranger's %s message within its memory",
  async (build, kind, path) => {
    await start(build);
    const formerBytes = memoryBytes('VmRSS');
    expect((await post(`${path}/testbed`, messages[kind]())).status).toBe(400);
    const perByte = (memoryBytes('VmHWM') - formerBytes) / bytes;
    expect(perByte).toBeGreaterThan(1);
    expect(perByte).toBeLessThan(memoryPerByte({ verifiesFirst: build === 'patched' })[kind]);
  },
);
