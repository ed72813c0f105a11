import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { type ClusterSettings, parseIp, usualSettings } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import type { Options } from '../given-options.ts';
import { noConfiguration, readConfiguration, type Surroundings } from './read-configuration.ts';

const surroundings = (environment: Record<string, string> = {}) => ({
  environment,
  readFile,
  hostName: async () => 'host.example.net',
});

const read = async (options: Options, about: Surroundings) =>
  (await readConfiguration(options, about))?.configuration ?? null;

const applied: ClusterSettings = {
  ...usualSettings,
  domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
  krill: { mode: 'third-party', ca: 'mine' },
  ports: { ...usualSettings.ports, https: 8443 },
  release: '1.0.0-x',
  nodes: [],
};

// The machine that runs the tests has no configuration file.
describe('without a file', () => {
  test('there is no configuration unless an option or a variable needs one', async () => {
    expect(await read({}, surroundings())).toBeNull();
  });

  test('--private uses the name of this server', async () => {
    const found = await read({ private: true }, surroundings());
    expect(found).toMatchObject({
      domains: { krill: 'host.example.net', rrdp: 'host.example.net' },
      krill: { mode: 'own' },
      tls: { mode: 'private' },
    });
  });

  test('for the wizard, only named domains are a configuration', async () => {
    const about = (environment = {}) => ({ environment, readFile, hostName: null });
    expect(await read({ private: true }, about())).toBeNull();
    expect(await read({}, about({ KRILLMANAGER_TLS_MODE: 'private' }))).toBeNull();
    expect(
      await read({ private: true }, about({ KRILLMANAGER_DOMAINS: 'a.example' })),
    ).not.toBeNull();
  });

  test('a formed cluster keeps its settings, except those from environment and flags', async () => {
    const about = (environment: Record<string, string>) => ({
      ...surroundings(environment),
      currentSettings: async () => applied,
    });
    const kept = { domains: applied.domains, krill: applied.krill, ports: applied.ports };
    expect(await read({ private: true }, about({}))).toMatchObject(kept);
    expect(await read({}, about({ KRILLMANAGER_LOG_LEVEL: 'debug' }))).toMatchObject({
      ...kept,
      log: { level: 'debug' },
    });
    await expect(read({}, about({ KRILLMANAGER_LOG_LEVEL: 'loud' }))).rejects.toThrow(
      'KRILLMANAGER_LOG_LEVEL log.level: expected',
    );
    await expect(read({}, about({ KRILLMANAGER_LGO_LEVEL: 'loud' }))).rejects.toThrow(
      'did you mean KRILLMANAGER_LOG_LEVEL?',
    );
  });

  test.each(['h1', 'localhost', 'ip-10-0-0-7.eu-west-1.compute.internal', 'h1.lan.', ''])(
    'a server called "%s" needs a public name',
    async (name) => {
      const hostName = async () => name;
      await expect(
        read({ private: true }, { environment: {}, readFile, hostName }),
      ).rejects.toMatchObject({
        message: expect.stringMatching(/hostname -f` (has no answer|.* is not a public name)$/),
        hint: expect.stringContaining('domains: rpki.example.net'),
        exitCode: 2,
      });
    },
  );

  test('the host name is read only if it is needed', async () => {
    const hostName = async () => {
      throw new Error('hostname: Name or service not known');
    };
    const environment = { KRILLMANAGER_DOMAINS: 'a.example' };
    expect(
      (await read({ private: true }, { environment, readFile, hostName }))?.domains.rsync,
    ).toBe('a.example');
    await expect(read({ private: true }, { environment: {}, readFile, hostName })).rejects.toThrow(
      '`hostname -f` has no answer',
    );
  });

  test('the environment can set all keys', async () => {
    const environment = { KRILLMANAGER_TLS_MODE: 'private', KRILLMANAGER_DOMAINS: 'a.example' };
    const found = await read({}, surroundings(environment));
    expect(found?.domains.krill).toBe('a.example');
  });

  test('a missing file that --config names is an error', async () => {
    const reading = read({ config: '/nowhere.yaml' }, surroundings());
    await expect(reading).rejects.toMatchObject({ exitCode: 2 });
  });

  test('a directory is an error', async () => {
    await expect(read({ config: '/tmp' }, surroundings())).rejects.toMatchObject({
      message: 'the configuration /tmp is a directory',
      exitCode: 2,
    });
  });

  test('the smallest valid configuration is shown', () => {
    expect(noConfiguration()).toMatchObject({
      message: 'there is no configuration /etc/krillmanager/krillmanager.yaml',
      hint: expect.stringContaining('  domains: rpki.example.net\n  tls:\n    mode: private'),
      exitCode: 2,
    });
  });
});

test('--slave-ips replaces the nodes of the file before the checks', async () => {
  const dir = temporaryDirectory();
  const config = join(dir, 'km.yaml');
  const file = `domains: a.example
nodes: [10.0.0.1, 10.0.0.2]
storage: { arbiter: 10.0.0.3 }
tls: { mode: private }
`;
  await writeFile(config, file);
  const nodes = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp);
  await expect(read({ config }, surroundings())).rejects.toThrow('is not one of the nodes');
  expect(await read({ config }, { ...surroundings(), nodes })).toMatchObject({ nodes });
});

test("--use-lets-encrypt-staging asks Let's Encrypt's test server, with tls.mode acme only", async () => {
  const dir = temporaryDirectory();
  const config = join(dir, 'km.yaml');
  const options = { config, useLetsEncryptStaging: true };
  await writeFile(config, 'domains: a.example\ntls: { mode: acme, email: a@a.example }\n');
  expect(await read(options, surroundings())).toMatchObject({
    tls: { directory: 'https://acme-staging-v02.api.letsencrypt.org/directory' },
  });
  await writeFile(config, 'domains: a.example\ntls: { mode: private }\n');
  await expect(read(options, surroundings())).rejects.toThrow(
    '--use-lets-encrypt-staging tls.directory: is not known with tls.mode: "private"',
  );
});

test('a file is read as Windows programs save it', async () => {
  const dir = temporaryDirectory();
  const config = join(dir, 'km.yaml');
  const text = '\ufeffdomains:\u00a0a.example\r\ntls:\r\n  mode: private';
  await writeFile(config, Buffer.from(text, 'utf16le'));
  expect(await read({ config }, surroundings())).toMatchObject({ domains: { krill: 'a.example' } });
});
