import { parseConfiguration, parseIp, UserError } from '@krillmanager/core';
import { reportError } from '../render/report-error.ts';
import { fileOf, firstAnswers } from '../wizard/answers.ts';
import { askPages } from '../wizard/ask-pages.ts';
import { afterServers, pagesFor } from '../wizard/pages.ts';
import type { BackupOrigin } from '../wizard/read-origin.ts';

/** Shows the wizard's pages on a server that exists only here, and prints the configuration. */
const known: Readonly<Record<string, readonly string[]>> = {
  'rpki.example.net': ['192.0.2.1'],
  'rrdp.rpki.example.net': ['192.0.2.1'],
  'rsync.rpki.example.net': ['192.0.2.1'],
  'anycast.example.net': ['192.0.2.80'],
  'balancer.example.net': ['198.51.100.7'],
};
const usual = {
  files: new Map(),
  missing: [],
  missingDnsHook: null,
  notes: [],
  nodes: [],
  cas: [],
  madeAtMs: 0,
  counts: { cas: 0, roas: 0 },
  objects: 0,
  isLive: false,
  others: { withParents: [], children: [], publishers: [] },
};
const own = (file: string): BackupOrigin => {
  const text = `# our cluster
domains: rpki.example.net
krill: { ca: ours }
tls: { mode: private }
log: { level: debug }
`;
  const configuration = parseConfiguration({ file: { name: file, text } });
  return { ...usual, file, configuration, text };
};
const withLostServers = (file: string): BackupOrigin => {
  const text = `domains: rpki.example.net
nodes: [192.0.2.1, 192.0.2.2, 192.0.2.3]
managers: 3
storage: { arbiter: 192.0.2.3 }
tls: { mode: acme, email: noc@example.net, dnsHook: /opt/hook }
`;
  const configuration = parseConfiguration({ file: { name: file, text } });
  return { ...usual, file, configuration, text, missingDnsHook: '/opt/hook' };
};
const plain = (file: string): BackupOrigin => {
  const [krill, domains] = [{ mode: 'own', ca: 'one' }, 'rpki.example.net'];
  const defaults = { krill, domains, tls: { mode: 'private' } };
  const configuration = parseConfiguration({ file: null, defaults });
  return {
    ...usual,
    file,
    configuration,
    text: null,
    cas: ['one', 'two'],
    isLive: file === '/srv/live',
  };
};

const pages = pagesFor({
  members: [],
  operator: parseIp('198.51.100.20'),
  backups: ['/var/backups/krillmanager/backup-20261223-030405.tgz'],
  readBackup: async (file) => {
    if (file.startsWith('/srv/')) return plain(file);
    if (file === '/arbiter.tgz') return withLostServers(file);
    if (file === '/hsm.tgz')
      return { ...own(file), missing: [{ key: 'krill.files', path: '/dev/hsm0' }] };
    if (file.endsWith('.tgz')) return own(file);
    throw new UserError(`${file} contains no data of a Krill`);
  },
  addresses: [parseIp('192.0.2.1')],
  serviceAddresses: [parseIp('192.0.2.80')],
  hostName: 'rpki.example.net',
  isInitialised: false,
  resolve: async (name) => known[name] ?? [],
  isPrivate: process.env['PRIVATE'] !== undefined,
  isAnswering: async (ip) => ip !== '192.0.2.9',
  findUnproven: async () => [],
  askJoinSecrets: async () => {},
  addressTowards: async () => parseIp('192.0.2.1'),
  certificateFault: async ({ tls }) =>
    tls.mode === 'own' && tls.key === '/wrong.key' ? 'it is not the key of the certificate' : null,
});

try {
  const file = process.argv[2];
  const text = file === undefined ? null : file;
  const current = text === null ? null : parseConfiguration({ file: { name: 'km.yaml', text } });
  const told = process.env['SLAVES']?.split(',').map(parseIp);
  const first = told ? afterServers : 0;
  const answers = await askPages(pages, firstAnswers(current, told ?? []), first);
  process.stdout.write(`others: ${answers.others.join()}\n${fileOf(answers, current, text)}`);
} catch (error) {
  process.exitCode = reportError(error, { stderr: process.stderr });
}
