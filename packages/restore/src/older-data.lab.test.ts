import { once } from 'node:events';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { krillApi, overSocket } from '@krillmanager/krill-api';
import { checkData, copyForTrial, findOtherParties, readKrillConf } from '@krillmanager/krill-data';
import {
  settingsWith,
  startLocalKrill,
  useRealKrill,
} from '@krillmanager/supervisor/testing/local-krill';
import { dryRunKrill } from '@krillmanager/supervisor/trial/dry-run-krill';
import { eventually } from '@krillmanager/testkit/until';
import { completeKeys } from './complete-keys.ts';
import { rejoinParents } from './rejoin-parents.ts';

jest.setTimeout(5 * minuteMs);

type Krill = Awaited<ReturnType<typeof startLocalKrill>>;
const root = mkdtempSync('/tmp/older-');
const ofRegistry = settingsWith({ cas: 1, roas: 1 });
const ofChild = settingsWith({ mode: 'third-party', ca: 'child' });
let [registry, child] = [] as unknown as [Krill, Krill];
let address: string;

const run = (krill: Krill, line: string) => krill.krillc(...line.split(' '));
const saved = (name: string, text: string): string => {
  writeFileSync(join(root, name), text);
  return join(root, name);
};
const keysOfChild = async () =>
  JSON.parse(run(child, '--format json show --ca child')).resource_classes as Record<
    string,
    { keys: Record<string, { active_key: { key_id: string } }> }
  >;
const phase = (name: string) =>
  eventually(async () => Object.values(await keysOfChild())[0]?.keys[name], Boolean, minuteMs);
const issued = async () => run(registry, '--format json show --ca testbed');

/** A registry on loopback, and a CA in another Krill that has it as its parent and repository. */
beforeAll(async () => {
  useRealKrill();
  const free = createServer().listen(0, '127.0.0.1');
  await once(free, 'listening');
  const { port } = free.address() as AddressInfo;
  free.close();
  address = `https://localhost:${port}/`;
  registry = await startLocalKrill(ofRegistry, join(root, 'registry'), {
    port,
    service_uri: address,
  });
  child = await startLocalKrill(ofChild, join(root, 'child'));
  await eventually(issued, (text) => text.includes('"benchmark-0"'), minuteMs);
  run(child, 'add --ca child');
  const publisher = saved('publisher.xml', run(child, 'repo request --ca child'));
  const repository = saved(
    'repository.xml',
    run(registry, `pubserver publishers add --request ${publisher}`),
  );
  run(child, `repo configure --ca child --response ${repository}`);
  const request = saved('child.xml', run(child, 'parents request --ca child'));
  const added = `children add --ca testbed --child child --ipv4 192.0.2.0/24 --request ${request}`;
  run(
    child,
    `parents add --ca child --parent registry --response ${saved('parent.xml', run(registry, added))}`,
  );
  const published = async () => run(registry, 'pubserver publishers show --publisher child');
  await eventually(published, (text) => text.includes('.mft'), minuteMs);
}, 10 * minuteMs);

afterAll(async () => {
  await Promise.all([registry?.stop(), child?.stop()]);
  rmSync(root, { recursive: true });
});

async function copyOf({ data, process }: Krill): Promise<string> {
  const copy = join(mkdtempSync(join(root, 'copy-')), 'data');
  process.freeze();
  await copyForTrial(data, `${copy}.linked`).finally(process.thaw);
  // Tests damage commands, which that copy shares with the running Krill.
  cpSync(`${copy}.linked`, copy, { recursive: true });
  return copy;
}

test('a restore knows who is outside', async () => {
  const nobody = { withParents: [], children: [], publishers: [] };
  expect(await findOtherParties(await copyOf(registry), address)).toEqual({
    ...nobody,
    children: ['child'],
    publishers: ['child'],
  });
  expect(await findOtherParties(await copyOf(child), 'https://krill.lab/')).toEqual({
    ...nobody,
    withParents: ['child'],
  });
});

test('data without its keys, or with half a file, is refused by name', async () => {
  const data = await copyOf(child);
  writeFileSync(join(data, 'cas/pending-child'), '{}');
  const stored = new Map(
    readdirSync(join(data, 'keys')).map((id) => [id, readFileSync(join(data, 'keys', id), 'utf8')]),
  );
  const complete = (cluster: string | null, copies = new Map<string, string>()) =>
    completeKeys({ data, cluster }, false, { findCopies: async () => copies });
  expect(await complete(null)).toEqual([]);
  rmSync(join(data, 'keys'), { recursive: true });
  await expect(complete(null)).rejects.toThrow(
    /^this data has no intact file for the key \w+ of CA child/,
  );
  // A cluster's own backup may be the best one that is left.
  expect(await complete('own')).toEqual([expect.stringContaining('this data is incomplete')]);
  expect(await complete(null, stored)).toEqual([]);
  expect((await checkData(data, false)).missingKeys).toEqual([]);
  writeFileSync(join(data, 'cas/child/command-1.json'), '{"acto');
  await expect(complete('own')).rejects.toThrow('cas/child/command-1.json');
});

test('a rehearsal gives the trust anchor, and refuses what Krill cannot load', async () => {
  const dryRun = async (change: (data: string) => void) => {
    const data = await copyOf(registry);
    change(data);
    const places = { data, trustAnchor: join(data, '../ta'), work: join(data, '..') };
    mkdirSync(places.trustAnchor);
    const domains = { ...ofRegistry.domains, krill: new URL(address).host };
    const found = await dryRunKrill({ ...ofRegistry, domains }, places);
    return { ...found, anchor: readdirSync(places.trustAnchor) };
  };
  expect(await dryRun(() => undefined)).toEqual({
    refusal: null,
    warnings: [],
    anchor: ['ta.cer.b64', 'ta.tal'],
  });
  const damaged = await dryRun((data) => {
    for (const name of readdirSync(join(data, 'cas/testbed')))
      writeFileSync(join(data, 'cas/testbed', name), '{}');
  });
  expect(damaged.refusal).toContain('testbed');
});

test('a CA from before a key roll gets a certificate again; a current one keeps its key', async () => {
  const output: string[] = [];
  const rejoin = () =>
    rejoinParents(['child'], krillApi(overSocket(child.socket, 300_000)), (line) =>
      output.push(line),
    );
  await rejoin();
  expect(output).toEqual([]);

  const older = await copyOf(child);
  run(child, 'keyroll init --ca child');
  await phase('roll_new');
  run(child, 'keyroll activate --ca child');
  await phase('active');
  await child.stop();
  rmSync(child.data, { recursive: true });
  cpSync(older, child.data, { recursive: true });
  child = await startLocalKrill(ofChild, join(root, 'child'));

  await rejoin();
  expect(output).toEqual(['CA child leaves its parent registry, and joins it again']);
  const key = (await phase('active'))?.active_key.key_id;
  const published = async () => readdirSync(join(registry.data, 'repo/rsync/current/testbed/0'));
  expect(await eventually(published, (names) => names.includes(`${key}.cer`), minuteMs)).toContain(
    `${key}.cer`,
  );
});

test('a rehearsal takes data whose only CA cannot publish, as a plain Krill does', async () => {
  const settings = settingsWith({ mode: 'own', ca: 'lone' });
  const krill = await startLocalKrill(settings, join(root, 'lone'));
  try {
    run(
      krill,
      'pubserver server init --rrdp https://rrdp.lab/rrdp/ --rsync rsync://rsync.lab/repo/',
    );
    run(krill, 'add --ca lone');
    const request = saved('lone.xml', run(krill, 'repo request --ca lone'));
    const response = saved('lone.xml', run(krill, `pubserver publishers add --request ${request}`));
    run(krill, `repo configure --ca lone --response ${response}`);
    run(krill, 'pubserver publishers remove --publisher lone');
    const asked = saved('lone.xml', run(krill, 'parents request --ca lone'));
    const added = `children add --ca testbed --child lone --asn AS64496 --request ${asked}`;
    const answer = saved('lone.xml', run(registry, added));
    run(krill, `parents add --ca lone --parent registry --response ${answer}`);
    const status = async () => run(krill, '--format json repo status --ca lone');
    await eventually(status, (text) => text.includes('Failure'), minuteMs);
    const data = await copyOf(krill);
    expect(await dryRunKrill(settings, { data, trustAnchor: '', work: join(data, '..') })).toEqual({
      refusal: null,
      warnings: [expect.stringContaining('CA lone does not publish')],
    });
  } finally {
    await krill.stop();
  }
});

test('Krill takes the krill.conf of 0.14, and keeps a translated role to its CA', async () => {
  const { settings, translated } = readKrillConf(
    `bgp_risdumps_enabled = false
     auth_private_attributes = ["inc_cas"]
     auth_users.jo.attributes = { role = "readwrite", inc_cas = "mine" }`,
    'krill.conf',
  );
  const { auth_users: _, ...keys } = settings;
  const own = settingsWith({ mode: 'own', ca: 'mine', settings: keys });
  const krill = await startLocalKrill(own, join(root, 'roles'), {
    unix_users: { root: translated.get('jo') },
  });
  try {
    for (const ca of ['mine', 'other']) run(krill, `add --ca ${ca}`);
    expect(run(krill, 'list').trim()).toBe('mine');
    const remove = (ca: string) => () =>
      run(krill, `roas update --ca ${ca} --remove 192.0.2.0/24=>64496`);
    expect(remove('mine')).toThrow(/unknown/i);
    expect(remove('other')).toThrow(/forbidden|permission/i);
  } finally {
    await krill.stop();
  }
});
