import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, jest, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { opensslCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import { runProgram } from './program.ts';
import { asksForJson, reportError } from './render/report-error.ts';
import { type CommandMachine, openCommandMachine } from './run/machine.ts';

/** Ten mistakes. One of them also leaves a key missing, which is reported too. */
const tenErrors = `domains:
  krill: krill_.example.net
  rdrp: rrdp.example.net
  rsync: 3
nodes: [10.0.0.1, server2]
krill:
  mode: own
  cas: 5
  ca: "no ca"
tls:
  mode: own
  certificat: /etc/cert.pem
  key: key.pem
log: { level: loud }
`;

const yearMs = 366 * 86_400_000;

/**
 * Configurations with certificate files: a key that does not match, an expired certificate and a
 * certificate for other names.
 */
async function writePairs(): Promise<void> {
  const made = (ago: number) =>
    opensslCertificates({ scratch: dir, now: () => Date.now() - ago * yearMs });
  const tlsCa = await made(2).issueCa('a test', 3650);
  const pairs = {
    good: await made(0).server(tlsCa, ['rpki.lab'], 90),
    expired: await made(1).server(tlsCa, ['rpki.lab'], 90),
    other: await made(0).server(tlsCa, ['other.lab'], 90),
  };
  for (const [name, { certificate, key }] of Object.entries(pairs)) {
    await writeFile(join(dir, `${name}.pem`), certificate);
    await writeFile(join(dir, `${name}.key`), key.reveal());
  }
  const configure = (name: string, certificate: string, key: string) =>
    writeFile(
      join(dir, `${name}.yaml`),
      `domains: rpki.lab\ntls: { mode: own, certificate: ${dir}/${certificate}, key: ${dir}/${key} }\n`,
    );
  await configure('mismatch', 'good.pem', 'other.key');
  await configure('expired', 'expired.pem', 'expired.key');
  await configure('other', 'other.pem', 'other.key');
}

let dir = '';
beforeAll(async () => {
  dir = temporaryDirectory();
  await writePairs();
  await writeFile(join(dir, 'open'), 'a'.repeat(40), { mode: 0o644 });
  await writeFile(join(dir, 'ten.yaml'), tenErrors);
  const plain = 'domains: rpki.lab\ntls: { mode: private }\n';
  await writeFile(join(dir, 'two.yaml'), `${plain}nodes: [10.0.0.1, 10.0.0.2]\n`);
  await writeFile(join(dir, 'families.yaml'), `${plain}nodes: [10.0.0.1, 10.0.0.2, fd00::3]\n`);
  const missing = `tls: { mode: own, certificate: ${dir}/none.pem, key: ${dir}/none.key }`;
  const three = `domains: rpki.lab\n${missing}\nnodes: [10.0.0.1, 10.0.0.2]\n`;
  await writeFile(join(dir, 'three.yaml'), three);
  await writeFile(join(dir, 'broken.yaml'), 'domains: {');
});

const failed = (error: unknown, argv: readonly string[]): number =>
  reportError(error, {
    stderr: process.stderr,
    ...(asksForJson(argv) && { json: process.stdout }),
  });

/** Any account can run these tests, because none of them changes the machine. */
const asIfRoot = (): CommandMachine => ({ ...openCommandMachine(), requireRoot: () => undefined });

/** The exit code and the output for the operator, both ours and commander's. */
async function output(argv: readonly string[], machine = asIfRoot()): Promise<string> {
  const there = argv.map((word) => word.replace('DIR', dir));
  let written = '';
  const write = (text: string | Uint8Array): boolean => {
    written += String(text);
    return true;
  };
  const spies = [process.stdout, process.stderr].map((stream) =>
    jest.spyOn(stream, 'write').mockImplementation(write),
  );
  const code = await runProgram(there, machine).catch((error) => failed(error, there));
  for (const spy of spies) spy.mockRestore();
  return `exit ${code}\n${written}`
    .replaceAll(dir, 'DIR')
    .replaceAll(`owner ${process.getuid?.()}`, 'owner 0')
    .replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'THEN');
}

// Without --yes, so that this machine stays unchanged even if a fault ignores --dry-run.
describe('options before the command are as good as behind it', () => {
  test.each([
    [['--dry-run', '--no-input', 'leave']],
    [['--json', '--dry-run', 'leave', '--force', '--no-input']],
  ])('%j', async (argv) => {
    expect(await output(argv)).toMatchSnapshot();
  });
});

describe('help is there', () => {
  test.each([
    [['help'], '  open-cluster-ports  '],
    [['help', 'config'], 'Usage: krillmanager config [options]'],
    [['help', 'config', 'show'], 'Usage: krillmanager config show [options]'],
    [['help', 'krillc'], 'Usage: krillmanager krillc'],
  ])('%j', async (argv, expected) => {
    const answer = await output(argv);
    expect(answer).toContain('exit 0\n');
    expect(answer).toContain(expected);
  });
});

test.each(['krillsync', 'open-cluster-ports'])('help %s is that of the command itself', (name) => {
  const main = fileURLToPath(new URL('./main.ts', import.meta.url));
  expect(execFileSync(process.execPath, [main, 'help', name]).toString()).toContain(
    `Usage: ${name}`,
  );
});

test('each command has examples in its help', async () => {
  const commands = await output(['help']);
  const names = [...commands.matchAll(/^ {2}([a-z]+) [[ ]/gm)].map(([, name = '']) => name);
  expect(names).toEqual(expect.arrayContaining(['init', 'status', 'help', 'version']));
  for (const name of names) expect(await output(['help', name])).toContain('Examples:\n');
});

test('"aspas history" names the command that has it', async () => {
  expect(await output(['aspas', 'history'])).toMatch(/^exit 2\n.*"krillmanager roas history"/s);
});

test('no command: usage, then the reason', async () => {
  const answer = await output(['--slave=1', '--json']);
  expect(answer).toContain('exit 2\nUsage: krillmanager');
  expect(answer).toContain('\n✗ a command is missing\n');
  expect(answer).toContain('"exitCode":2,"message":"a command is missing"');
});

describe('bad input changes nothing and says what to do', () => {
  test.each([
    [['--nonsense', 'init']],
    [['status', '--nonsense']],
    [['restat']],
    [['upgrade', '--rollback', 'release.tar.gz']],
    [['--slaves-ips=10.0.0.2', 'init']],
    [['--slave-ips=10.0.0.2,', '10.0.0.3', 'init']],
    [['pause', '10.0.0.1']],
    [['init', '10.0.0.2', '10.0.0.3']],
    [['init', '--slave=0']],
    [['init', '--slave=2']],
    [['init', '--slave', '--slave-ips=10.0.0.2']],
    [['config', 'check', '--config=DIR/none.yaml']],
    [['config', 'check', '--config=DIR/broken.yaml']],
    [['config', 'check', '--config=DIR/ten.yaml']],
    [['config', 'check', '--config=DIR/two.yaml']],
    [['config', 'check', '--config=DIR/three.yaml']],
    [['config', 'check', '--config=DIR/families.yaml']],
    [['config', 'check', '--config=DIR']],
    [['config', 'check', '--config=']],
    [['config', 'check', '--config=DIR/ten.yaml/none']],
    [['init', '--config=DIR/ten.yaml']],
    [['config', 'check', '--config=DIR/mismatch.yaml']],
    [['config', 'check', '--config=DIR/expired.yaml']],
    [['config', 'check', '--config=DIR/other.yaml']],
    [['init', '--private', '--slave-ips=server2,10.0.0.300,,10.0.0.2,10.0.0.2']],
    [['init', '--private', '--wait-slaves=soon', '--slave-ips=10.0.0.2,10.0.0.3']],
    [
      [
        'init',
        '--slave',
        '--private',
        '--advertise=10.0.0.1',
        '--wait-slaves=9',
        '--config=x.yaml',
      ],
    ],
    [['init', '--master=10.0.0.1']],
    [['init', '--wait=60']],
    [['init', '--slave', '--master=here']],
    [['init', '--slave', '--master=127.0.0.1']],
    [['init', '--slave', '--wait=long']],
    [['init', '--slave', '--join-secret-file=DIR/open']],
    [['init', '--slave', '--join-secret-file=DIR/none']],
    [['restart', 'apache']],
    [['logs']],
    [['logs', 'apache']],
    [['logs', 'nginx', '--tail=many']],
    [['leave', '--no-input']],
    [['leave', '--no-input', '--json']],
    [['status', '--nonsense', '--json']],
    [['help', 'nonsense']],
    [['help', 'config', 'chekc']],
    [['--slave-ips=10.0.0.2', '--wait=60', 'leave', '--yes', '--dry-run']],
    [['--dry-run', '--private', 'config', 'show']],
    [['init', '--slave-ips=10.0.0.2', '--slave-ips=10.0.0.3']],
    [['--slave-ips=10.0.0.2', 'init', '--slave-ips=10.0.0.3']],
    [['--slave=1', 'init', '--slave', '--wait=long']],
    [['--json', 'krillc', 'list']],
  ])('%j', async (argv) => {
    expect(await output(argv)).toMatchSnapshot();
  });
});

describe('whoever is not root is told so, but first what is wrong with the question', () => {
  test.each([
    [['init', '--private', '--slave-ips=10.0.0.2,10.0.0.3']],
    [['init', '--slave=2']],
    [['init', '--wait=60']],
    [['init', '--slave', '--master=here']],
    [['init', '--wait-slaves=soon']],
    [['init', '--slave-ips=10.0.0.2,fd00::3']],
    [['logs', 'apache']],
    [['logs', 'nginx']],
    [['restart', 'apache']],
    [['stop']],
    [['leave', '--no-input']],
    [['accept', '--no-input']],
    [['krillc', 'list']],
  ])('%j', async (argv) => {
    const uid = jest.spyOn(process, 'getuid').mockReturnValue(1000);
    expect(await output(argv, openCommandMachine())).toMatchSnapshot();
    uid.mockRestore();
  });
});

test('the help groups all commands, and lists the options of init at init', async () => {
  const [all, init] = [await output(['--help']), await output(['help', 'init'])];
  expect(all).toMatch(/^Commands for backup and recovery:\n {2}backup /m);
  expect(all).not.toContain('Commands:');
  for (const option of ['--slave-ips', '--wizard', '--config']) {
    expect(all).not.toContain(`\n  ${option} `);
    expect(init).toContain(`\n  ${option} `);
  }
  expect(await output(['--slave=2', 'init'])).toBe(await output(['init', '--slave=2']));
  expect(await output(['--wizrd', 'init'])).toContain('--wizard');
});
