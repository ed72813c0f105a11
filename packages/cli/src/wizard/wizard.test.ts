import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, test } from '@jest/globals';
import { Terminal } from '@krillmanager/testkit/terminal';

/** Starting a program takes long on a busy machine. */
const timeoutMs = 180_000;

const program = fileURLToPath(new URL('../testing/wizard-pages.ts', import.meta.url));
const manual = new URL('../../../../docs/install.md', import.meta.url);
let terminal: Terminal;
const start = (columns: number, env = {}, ...argv: readonly string[]): void => {
  const { NODE_COMPILE_CACHE = '' } = process.env;
  const variables = { NODE_COMPILE_CACHE, ...env };
  terminal = new Terminal([process.execPath, program, ...argv], { columns }, variables);
};
afterEach(() => terminal.kill());

const choose = async (question: string, down: number): Promise<void> => {
  await terminal.shows(question);
  for (let at = 0; at < down; at += 1) terminal.press('down');
  terminal.press('enter');
};
const eraseLine = '\u0015';

test(
  'Enter answers each question, on a wide terminal without colours, as the manual shows',
  async () => {
    start(200, { NO_COLOR: '1' });
    await terminal.answer('Servers:');
    await terminal.answer('Krill:');
    await terminal.answer('Repository:');
    await terminal.answer('Name of your CA:', 'example');
    await terminal.answer("Krill's interface (permanent):");
    await terminal.answer('for RRDP');
    await terminal.answer('for rsync');
    await terminal.answer('Certificates');
    await terminal.answer('e-mail address', 'noc@example.net');
    await terminal.answer('Who may');
    await terminal.answer('Their addresses');
    await terminal.answer('is down for:');
    expect(await terminal.end()).toBe(0);
    expect(terminal.text).toMatchSnapshot();
    const [pages = ''] = terminal.text.split('others:');
    expect(await readFile(manual, 'utf8')).toContain(pages);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: colours begin with one
    expect(terminal.written).not.toMatch(/\u001b\[[\d;]*m/);
  },
  timeoutMs,
);

test(
  'each answer is checked at once, and Esc goes back',
  async () => {
    start(80);
    await choose('Servers:', 1);
    await terminal.answer('server 2', '192.0.2.300');
    await terminal.shows('found "192.0.2.300"');
    await terminal.answer('', `${eraseLine}192.0.2.1`);
    await terminal.shows('192.0.2.1 is this server itself');
    await terminal.answer('', `${eraseLine}192.0.2.2`);
    await terminal.answer('server 3');
    await terminal.shows('one server, or three and more');
    await terminal.answer('', '192.0.2.9');
    await terminal.answer('server 4');
    await terminal.answer('Press Enter');
    await terminal.shows('192.0.2.9 does not answer');
    terminal.press('escape');
    await terminal.answer('server 2');
    await terminal.answer('server 3', '192.0.2.3');
    await terminal.answer('server 4');
    await terminal.answer('Krill:');
    await choose('Repository:', 1);
    await terminal.answer('Name of your CA:', 'ta');
    await terminal.shows('expected a CA handle');
    terminal.press('escape');
    await terminal.answer('Repository:');
    await terminal.answer('Name of your CA:', 'example');
    await terminal.answer("Krill's interface:", 'new.example.net');
    await choose('Use this name?', 1);
    await terminal.answer("Krill's interface:", 'balancer.example.net');
    await terminal.answer('Use this name?');
    await choose('Certificates', 1);
    await terminal.answer('File with the certificate', 'cert.pem');
    await terminal.shows('expected an absolute path');
    await terminal.answer('', `${eraseLine}/cert.pem`);
    await terminal.answer('private key', '/wrong.key');
    await terminal.shows('not the key');
    await terminal.answer('', `${eraseLine}/cert.key`);
    await terminal.answer('Who may');
    await terminal.answer('Their addresses', '192.0.2.0/24, 2001:db8::/32');
    await choose('is down for:', 1);
    expect(await terminal.end()).toBe(0);
    expect(terminal.text).toMatchSnapshot();
  },
  timeoutMs,
);

test(
  'slaves that wait and --private need no question, and Esc still leads to the servers',
  async () => {
    start(200, { SLAVES: '192.0.2.2,192.0.2.3', PRIVATE: '1' });
    await terminal.shows('Krill:');
    expect(terminal.written).not.toMatch(/Servers:|Address of/);
    terminal.press('escape');
    for (const page of [
      '(192.0.2.2)',
      '(192.0.2.3)',
      'server 4',
      'Krill:',
      'Repository:',
      'your CA:',
      "Krill's interface",
      'for RRDP',
      'for rsync',
      'Who may',
      'Their addresses',
      'is down for:',
    ])
      await terminal.answer(page);
    expect(await terminal.end()).toBe(0);
    expect(terminal.text).toContain('others: 192.0.2.2,192.0.2.3');
    expect(terminal.text).not.toMatch(/Certificates|secret/);
  },
  timeoutMs,
);

test(
  'only the slave that does not wait yet gets the command, which has no secret',
  async () => {
    start(250, { SLAVES: '192.0.2.5,192.0.2.9' });
    await terminal.shows('Press Enter');
    terminal.press('interrupt');
    await terminal.end();
    expect(terminal.text).toMatch(
      /same package on 192.0.2.9, and.*&& krillmanager --slave=1 init/s,
    );
  },
  timeoutMs,
);

test(
  'a name that points to a service address needs no confirmation',
  async () => {
    start(80);
    for (const page of ['Servers:', 'Krill:', 'Repository:', 'Name of your CA:'])
      await terminal.answer(page);
    await terminal.answer("Krill's interface", 'anycast.example.net');
    await terminal.shows('Domain name for RRDP');
    // The screen lags behind the output until the program has ended.
    terminal.press('interrupt');
    await terminal.end();
    expect(terminal.text).toContain('anycast.example.net points to 192.0.2.80\n');
  },
  timeoutMs,
);

test(
  'a present file is where it begins, and Ctrl-C ends it',
  async () => {
    start(80, {}, 'domains: rpki.example.net\ntls: { mode: private }\nkrill: { ca: ours }\n');
    await terminal.answer('Servers:');
    await terminal.answer('Krill:');
    await terminal.answer('Repository:');
    await terminal.shows('(ours)');
    terminal.press('interrupt');
    expect(await terminal.end()).toBe(3);
    expect(terminal.text).toContain('✗ stopped\n  nothing was written or changed');
  },
  timeoutMs,
);

test(
  'a backup brings its settings, and a plain Krill its names',
  async () => {
    start(80);
    await terminal.answer('Servers:');
    await choose('Krill:', 2);
    await terminal.answer('data directory:', '/tmp');
    await terminal.shows('/tmp contains no data of a Krill');
    await terminal.answer('', `${eraseLine}/srv/krill`);
    await terminal.answer('Name of your CA:', 'three');
    await terminal.shows('this Krill has one, two');
    await terminal.answer('', `${eraseLine}two`);
    await terminal.answer("Krill's interface (permanent):");
    await terminal.shows('Certificates');
    for (const page of ["Krill's interface", 'Name of your CA:', 'Krill:']) {
      terminal.press('escape');
      await terminal.shows(page);
    }
    terminal.press('up');
    terminal.press('enter');
    await terminal.answer('Certificates');
    await terminal.answer('Who may');
    expect(await terminal.end()).toBe(0);
    expect(terminal.text).toMatchSnapshot();
  },
  timeoutMs,
);

test(
  'one new server drops the arbiter and the managers of a backup, and asks about the DNS hook',
  async () => {
    start(200);
    await terminal.answer('Servers:');
    await choose('Krill:', 2);
    await terminal.answer('data directory:', '/hsm.tgz');
    await terminal.shows('/dev/hsm0 is neither on this server nor in the backup');
    await terminal.answer('', `${eraseLine}/arbiter.tgz`);
    await terminal.answer('Certificates');
    await terminal.answer('e-mail address');
    await choose('lacks /opt/hook', 1);
    await terminal.answer('Who may');
    expect(await terminal.end()).toBe(0);
    const [pages, file] = terminal.text.split('others:');
    expect(pages).toMatch(/storage.arbiter: 192.0.2.3 is dropped.*managers: 3 is dropped/s);
    expect(file).not.toMatch(/arbiter|managers|dnsHook|nodes/);
  },
  timeoutMs,
);

test(
  'three new servers choose their arbiter',
  async () => {
    start(200);
    await choose('Servers:', 1);
    await terminal.answer('server 2', '192.0.2.7');
    await terminal.answer('server 3', '192.0.2.8');
    await terminal.answer('server 4');
    await choose('Krill:', 2);
    await terminal.answer('data directory:', '/arbiter.tgz');
    await choose('The former arbiter was 192.0.2.3', 3);
    for (const page of ['Certificates', 'e-mail address', 'lacks /opt/hook', 'Who may'])
      await terminal.answer(page);
    expect(await terminal.end()).toBe(0);
    expect(terminal.text).toMatch(/managers: 3.*arbiter: 192.0.2.8.*dnsHook: \/opt\/hook/s);
  },
  timeoutMs,
);

test.each([
  ['for a weekend stay with Enter', 88, 0, 'timing_publish_next_hours: 88'],
  ['for a weekend can be taken back', 88, 1, null],
  ["of the operator's own get no question", 120, null, 'timing_publish_next_hours: 120'],
])(
  'lifetimes %s',
  async (_, hours, down, kept) => {
    const settings = `timing_publish_next_hours: ${hours}, timing_publish_hours_before_next: 72, roa_aggregate_threshold: 95`;
    start(
      80,
      {},
      `domains: rpki.example.net\ntls: { mode: private }\nkrill: { settings: { ${settings} } }\n`,
    );
    for (const page of [
      'Servers:',
      'Krill:',
      'Repository:',
      'your CA:',
      "Krill's interface",
      'for RRDP',
      'for rsync',
      'Certificates',
      'Who may',
    ])
      await terminal.answer(page);
    if (down !== null) await choose('is down for:', down);
    expect(await terminal.end()).toBe(0);
    expect(/timing_publish_\w+: \d+/.exec(terminal.text)?.[0] ?? null).toBe(kept);
    expect(terminal.text).toContain('roa_aggregate_threshold: 95');
  },
  timeoutMs,
);

test(
  'a repository alone gets no question about a CA or its ROAs',
  async () => {
    start(80);
    await terminal.answer('Servers:');
    await terminal.answer('Krill:');
    await choose('Repository:', 2);
    await terminal.shows('Your own CAs:');
    terminal.press('escape');
    for (const question of [
      'Repository:',
      'Your own CAs:',
      "Krill's interface",
      'for RRDP',
      'for rsync',
      'Certificates',
    ])
      await terminal.answer(question);
    await terminal.answer('e-mail address', 'noc@example.net');
    await terminal.answer('Who may');
    await terminal.answer('Their addresses');
    expect(await terminal.end()).toBe(0);
    expect(terminal.text).toContain('mode: repository');
    expect(terminal.text).not.toMatch(/Name of your CA|is down for| ca:/);
  },
  timeoutMs,
);

test(
  "a repository without a CA asks for the operator's own publishers",
  async () => {
    start(
      80,
      {},
      'domains: rpki.example.net\ntls: { mode: private }\npublishers: { independent: true }\n',
    );
    await terminal.answer('Servers:');
    await terminal.answer('Krill:');
    await choose('Repository:', 2);
    await terminal.answer('Your own CAs:', 'our.ca');
    await terminal.shows('expected');
    await terminal.answer('', `${eraseLine}ours, lab`);
    for (const page of ["Krill's interface", 'for RRDP', 'for rsync', 'Certificates', 'Who may'])
      await terminal.answer(page);
    expect(await terminal.end()).toBe(0);
    expect(terminal.text).toMatch(/independent: true.*own:\W+ours\W+lab/s);
  },
  timeoutMs,
);
