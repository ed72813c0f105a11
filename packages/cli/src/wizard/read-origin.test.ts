import { execFileSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { backupList, hashesOf } from '@krillmanager/backup/archive/backup-list';
import { openBackup } from '@krillmanager/backup/archive/open-backup';
import { messageOf, type VolumeFiles } from '@krillmanager/core';
import { oldKrillData } from '@krillmanager/testkit/old-krill-data';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { readOrigin } from './read-origin.ts';

let work: string;
beforeEach(() => {
  work = temporaryDirectory();
});

const others = { withParents: [], children: [], publishers: [] };
const untried: Parameters<typeof readOrigin>[2] = {
  files: {} as VolumeFiles,
  dryRunData: async () => ({ others, formerAddress: null, warnings: [], gone: [] }),
  tryKrillOffline: async ({ krill }) => (krill.settings?.['typo'] ? 'unknown field `typo`' : null),
};

test.each(['0.9.6', '0.13.1'])(
  'data of Krill %s tells its version and its names',
  async (version) => {
    const { configuration, cas, text } = await readOrigin(oldKrillData(version), work, untried);
    const name = 'rpki.example.net';
    expect(configuration.domains).toEqual({ krill: name, rrdp: name, rsync: name });
    expect(configuration.krill).toEqual({ mode: 'own', ca: 'example' });
    expect({ cas, text }).toEqual({ cas: ['example'], text: null });
    work = temporaryDirectory();
    expect(await openBackup(oldKrillData(version), work)).toMatchObject({ krillVersion: version });
  },
);

test("a backup brings its cluster's configuration, without its nodes and files", async () => {
  const content = join(work, 'own');
  for (const name of ['krill/data/cas/ca', 'config']) {
    await mkdir(join(content, 'volume', name), { recursive: true });
  }
  const settings = {
    domains: { krill: 'k.test', rrdp: 'r.test', rsync: 's.test' },
    krill: { mode: 'own', ca: 'ca' },
    tls: { mode: 'private' },
    nodes: ['10.0.0.1'],
    release: '1',
    nginx: { server: 'add_header A b;\n' },
  };
  const file = '# ours\ndomains: old.test\ntls: { mode: private }\nkrill: { adminTokenFile: /t }\n';
  await writeFile(join(content, 'volume/config/settings.json'), JSON.stringify(settings));
  await writeFile(join(content, 'volume/config/krillmanager.yaml'), file);
  const list = {
    format: 1,
    release: '1',
    madeAt: '2026-12-01',
    cluster: 'c1',
    objects: 0,
    files: await hashesOf(content),
  };
  await writeFile(join(content, backupList), JSON.stringify(list));
  execFileSync('tar', ['-czf', join(work, 'b.tgz'), '-C', content, '.']);
  const { text, configuration } = await readOrigin(join(work, 'b.tgz'), work, untried);
  expect(text).toContain('# ours');
  expect(configuration.domains).toEqual(settings.domains);
  expect(configuration.krill).toEqual(settings.krill);
  expect(configuration.nginx).toEqual(settings.nginx);
});

async function withConf(text: string) {
  const data = join(work, 'plain');
  await mkdir(join(data, 'cas/ca'), { recursive: true });
  await writeFile(join(data, 'krill.conf'), text);
  return readOrigin(data, work, untried);
}

test('the wizard gets translated keys, and what to say about them', async () => {
  const { configuration, notes } = await withConf(`bgp_risdumps_enabled = false
    admin_token = "tiny"
    auth_users.jo.attributes = { role = "readonly", inc_cas = "ca" }`);
  const settings = { auth_users: { jo: { role: 'readonly:ca' } } };
  expect(configuration.krill).toMatchObject({ bgp: false, settings });
  expect(notes?.join()).toMatch(/BGP stays off.*user jo.*admin_token does not come along/);
});

test.each([
  ['typo = 1', 'unknown field `typo`'],
  ['auth_users.jo.attributes = { role = "admin", exc_cas = "ca" }', 'the user jo'],
])('the wizard refuses %s before it forms a cluster', async (text, message) => {
  expect(await withConf(text).catch(messageOf)).toContain(message);
});

test('a plain Krill without a CA becomes a repository alone, under the name that publishers know', async () => {
  const data = join(work, 'plain');
  await mkdir(join(data, 'pubd/0'), { recursive: true });
  const uris = {
    rrdp_base_uri: 'https://r.example.net/rrdp/',
    rsync_jail: 'rsync://s.example.net/repo/',
  };
  await writeFile(join(data, 'pubd/0/command-0.json'), JSON.stringify(uris));
  await writeFile(join(data, 'krill.conf'), 'service_uri = "https://k.example.net/"');
  const { krill, domains } = (await readOrigin(data, work, untried)).configuration;
  expect(krill).toEqual({ mode: 'repository' });
  expect(domains).toEqual({
    krill: 'k.example.net',
    rrdp: 'r.example.net',
    rsync: 's.example.net',
  });
});
