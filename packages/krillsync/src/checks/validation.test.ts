import { X509Certificate } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { RrdpRepository } from '@krillmanager/testkit';
import { expectServes, publishTen, uri } from '../testing/first-publication.ts';
import { HttpsOrigin, makeCertificate } from '../testing/https-origin.ts';
import type { NodeOnDisk } from '../testing/node-on-disk.ts';
import { krillsync, placesOf, stateDirOf } from '../testing/run-command.ts';
import { Scene } from '../testing/scene.ts';

let scene: Scene;
let node: NodeOnDisk;
let repository: RrdpRepository;

beforeEach(() => {
  scene = new Scene();
  node = scene.node();
  repository = publishTen(new RrdpRepository({ dir: scene.sourceDir }));
});

afterEach(() => scene.remove());

const run = (...more: readonly string[]) => krillsync(...placesOf(scene, node), ...more);

function script(name: string, text: string): string {
  const path = join(scene.sourceDir, name);
  writeFileSync(path, `#!/bin/sh\n${text}\n`);
  chmodSync(path, 0o755);
  return path;
}

describe('--pre-validate', () => {
  const staging = () => join(stateDirOf(node), 'pre-validate-staging');

  test("gives each script the new files where krill-sync's scripts look, before anything is shown", async () => {
    const log = join(scene.sourceDir, 'log');
    const poll = script('look', `cd ${staging()} && echo $# $(find . -type f | sort) >> ${log}`);
    const same = script('same', `cmp "$KRILLSYNC_SNAPSHOT" ${staging()}/*/1/*/snapshot.xml`);
    const ca = script('ca', `echo $KRILLSYNC_SERIAL $(ls "$KRILLSYNC_TREE") >> ${log}`);
    const [first = ''] = repository.paths;
    const all = [poll, same, ca].flatMap((path) => ['--pre-validate', path]);
    const options = [...all, '--tal-reject-invalid'];
    expect(await run(...options)).toMatchObject({ code: 0, err: '' });
    expect(await run(...options)).toMatchObject({ code: 0, err: '' });
    expect(readFileSync(log, 'utf8')).toBe(`0 ./${first} ./notification.xml\n1 ca\n`);
    expect(existsSync(staging())).toBe(false);
  });

  test('warns if a script fails, and publishes the update', async () => {
    const one = script('one', 'echo not this one >&2; exit 3');
    const other = script('other', 'exit 4');
    const { code, err } = await run('--pre-validate', one, '--pre-validate', other, '-q');
    expect(code).toBe(0);
    expect(err).toMatch(/one fails for session .* serial 1: not this one\n.*other fails/);
    expectServes(node, repository);
  });

  test('refuses the update if a script fails, with --tal-reject-invalid, also without TAL', async () => {
    const second = script('second', 'test "$KRILLSYNC_SERIAL" != 2 || exit 3');
    const options = ['--pre-validate', second, '--tal-reject-invalid'];
    expect(await run(...options)).toMatchObject({ code: 0 });
    const before = node.rrdpView();
    repository.publish(uri('x.roa'), 'x').commit();
    expect(await run(...options)).toMatchObject({ code: 1 });
    expect(node.rrdpView()).toEqual(before);
    expect(readdirSync(node.rsyncDir)).toHaveLength(2);
    repository.publish(uri('y.roa'), 'y').commit();
    expect(await run(...options)).toMatchObject({ code: 0 });
    expectServes(node, repository);
  });

  test.each([
    ['says much', 'yes | head -c 3000000'],
    ['leaves something in the background', 'sleep 20 &'],
    ['asks something', 'read answer || true'],
  ])('passes with a script that %s', async (_, text) => {
    const options = ['--pre-validate', script('passes', text), '--tal-reject-invalid'];
    expect(await run(...options)).toMatchObject({ code: 0 });
  });

  test.each([
    ['ends with 7', 'exit 7', 'it exited with 7'],
    ['is killed', 'kill -9 $$', 'it was killed by SIGKILL'],
    ['says much', 'yes no | head -c 3000000; exit 1', 'no'],
  ])('gives the reason if a script %s', async (_, text, why) => {
    const { err } = await run('--pre-validate', script('fails', text));
    expect(err).toContain(`serial 1: ${why}\n`);
  });

  test("looks for programs where cron's PATH does not", async () => {
    const log = join(scene.sourceDir, 'log');
    expect(await run('--pre-validate', script('path', `echo "$PATH" > ${log}`))).toMatchObject({
      code: 0,
    });
    expect(readFileSync(log, 'utf8')).toBe(`${process.env.PATH}:/usr/local/sbin:/usr/sbin\n`);
  });

  test('refuses when a script cannot be run', async () => {
    expect(await run('--pre-validate', '/nowhere')).toMatchObject({ code: 1 });
    expect(existsSync(join(node.rrdpDir, 'notification.xml'))).toBe(false);
  });

  test('says when a script has the line ends of Windows', async () => {
    const file = script('windows', '');
    writeFileSync(file, '#!/bin/sh\r\nexit 0\r\n');
    const { code, err } = await run('--pre-validate', file);
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining('"#!/bin/sh\\r"') });
  });
});

describe('--tal', () => {
  let path = process.env.PATH;
  let certificate: X509Certificate;
  beforeEach(() => {
    path = process.env.PATH;
    const [key, pem] = [join(scene.root, 'ta.key'), join(scene.root, 'ta.pem')];
    makeCertificate(key, pem);
    certificate = new X509Certificate(readFileSync(pem));
  });
  afterEach(() => {
    process.env.PATH = path;
  });

  const sound = '{"metadata":{"certificates":2,"manifests":3}}';

  /** Replaces the real rpki-client: records its arguments and prints this on standard error. */
  function rpkiClient(says: string, result = sound, end = 'exit 0'): void {
    const text = [
      `printf "%s " "$@" > ${scene.sourceDir}/args`,
      'for output; do :; done',
      `cat > $output/json <<'TEXT'\n${result}\nTEXT`,
      `cat >&2 <<'TEXT'\n${says}\nTEXT`,
      end,
    ];
    script('rpki-client', text.join('\n'));
    process.env.PATH = `${scene.sourceDir}:${path}`;
  }

  /** Writes a TAL with its certificate beside it. */
  function tal(uris = 'https://nowhere.invalid/ta.cer', name = 'x.tal'): string {
    const file = join(scene.sourceDir, name);
    const key = certificate.publicKey.export({ type: 'spki', format: 'der' }).toString('base64');
    writeFileSync(file, `${uris}\n\n${key}\n`);
    writeFileSync(join(scene.sourceDir, 'x.cer'), certificate.raw);
    return file;
  }

  const ours = 'rpki-client: repo.example.net/repo/ca/1.roa: bad signature';
  const others = 'rpki-client: other.example.net/repo/ca/1.roa: missing';

  test('reports nothing about other repositories', async () => {
    rpkiClient(others);
    const { code, err } = await run('--tal', tal(), '--offline-validation', '--tal-reject-invalid');
    expect({ code, err }).toEqual({ code: 0, err: '' });
    const args = readFileSync(join(scene.sourceDir, 'args'), 'utf8');
    expect(args).toMatch(/^-R -e \/bin\/false -j -d \S+cache -t \S+0.tal \S+output/);
    expect(existsSync(join(stateDirOf(node), '.validation'))).toBe(false);
  });

  test('validates a snapshot that lists a URI twice', async () => {
    rpkiClient('');
    const entries = ['YTE=', 'YTI='].map(
      (content) => `<publish uri="${uri('a.roa')}">${content}</publish>`,
    );
    repository.writeSnapshot(repository.document('snapshot', entries));
    const options = ['--offline-validation', '--tal-reject-invalid'];
    const { code, err } = await run('--tal', tal(), ...options);
    expect({ code, err }).toEqual({
      code: 0,
      err: expect.stringMatching(/^.* more than once.*\n$/),
    });
  });

  test('warns about invalid objects, or refuses them', async () => {
    rpkiClient(`${ours}\n${others}`);
    const options = ['--tal', tal(), '--offline-validation'];
    const refused = await run(...options, '--tal-reject-invalid');
    expect(refused.code).toBe(1);
    expect(refused.err).toContain(
      'serial 1 is not valid: repo.example.net/repo/ca/1.roa: bad signature',
    );
    const warned = await run(...options);
    expect(warned).toMatchObject({ code: 0, err: expect.stringContaining('warn: session') });
    expectServes(node, repository);
  });

  const crash = 'rpki-client: rpki-client: parser terminated signal 11\nrpki-client: giving up';
  const memory = crash.replace('11', '9');
  const noAnchor = '{"metadata":{"certificates":1,"invalidcertificates":1}}';
  test.each<{ says: string; result: string; end: string; why: string | RegExp }>`
    judged                            | says                                     | result      | end             | why
    ${'nothing, for it crashed'}      | ${crash}                                 | ${sound}    | ${'exit 1'}     | ${'rpki-client failed: parser terminated signal 11'}
    ${'nothing, for lack of memory'}  | ${memory}                                | ${sound}    | ${'exit 1'}     | ${'rpki-client was killed, as happens when memory is short'}
    ${'nothing, for it was killed'}   | ${''}                                    | ${sound}    | ${'kill -9 $$'} | ${'rpki-client was killed'}
    ${'nothing, and left no result'}  | ${''}                                    | ${''}       | ${'exit 0'}     | ${'rpki-client left no result'}
    ${'no trust anchor'}              | ${''}                                    | ${noAnchor} | ${'exit 0'}     | ${'rpki-client did not judge every trust anchor'}
    ${'a trust anchor to be no good'} | ${'rpki-client: ta/0/anchor.cer: wrong'} | ${sound}    | ${'exit 0'}     | ${/rpki-client refuses the trust anchor of \S+x.tal: wrong/}
  `('fails if it judged $judged', async ({ says, result, end, why }) => {
    rpkiClient(says, result, end);
    const options = ['--tal', tal(), '--offline-validation'];
    const refused = await run(...options, '--tal-reject-invalid');
    expect(refused.code).toBe(1);
    expect(refused.err).toMatch(/serial 1 was not validated: /);
    expect(refused.err).toMatch(why);
    expect(existsSync(join(node.rrdpDir, 'notification.xml'))).toBe(false);
    expect(await run(...options)).toMatchObject({ code: 0, err: expect.stringMatching(why) });
  });

  test('says so if nothing in the repository is below the trust anchor', async () => {
    rpkiClient(others, '{"metadata":{"certificates":1,"manifests":1,"failedmanifests":1}}');
    const { code, err } = await run('--tal', tal(), '--tal-reject-invalid');
    expect(code).toBe(0);
    expect(err).toContain('serial 1 was not judged: no given trust anchor leads to its objects');
  });

  test("fetches the trust anchor from a server that only the source's options trust", async () => {
    rpkiClient('');
    const origin = await new HttpsOrigin(scene.sourceDir, scene.sourceDir).listen();
    const file = tal(`${origin.base}ta.cer`);
    renameSync(join(scene.sourceDir, 'x.cer'), join(scene.sourceDir, 'ta.cer'));
    const options = ['--tal', file, '--tal-reject-invalid'];
    const refused = await run(...options);
    expect(refused.code).toBe(1);
    expect(refused.err).toMatch(
      /no certificate for .*ta\.cer: its certificate is not from a trusted/,
    );
    for (const trust of [['--ca-file', origin.caFile], ['--insecure']]) {
      expect(await run(...options, ...trust)).toMatchObject({ code: 0, err: '' });
      repository.publish(uri(`${trust.length}.roa`), 'x').commit();
    }
    expect(origin.answers).toEqual(['200 /rrdp/ta.cer', '200 /rrdp/ta.cer']);
    origin.close();
  });

  test('accepts no other certificate for the trust anchor, and asks the next URI', async () => {
    rpkiClient('');
    const origin = await new HttpsOrigin(scene.sourceDir, scene.sourceDir).listen();
    const file = tal(`${origin.base}page.html\n${origin.base}gone.cer\n${origin.base}ta.cer`);
    renameSync(join(scene.sourceDir, 'x.cer'), join(scene.sourceDir, 'ta.cer'));
    writeFileSync(join(scene.sourceDir, 'page.html'), '<html>');
    writeFileSync(join(scene.sourceDir, 'x.cer'), readFileSync(origin.caFile));
    const options = ['--tal', file, '--tal-reject-invalid', '--insecure'];
    expect(await run(...options)).toMatchObject({ code: 0, err: '' });
    rmSync(join(scene.sourceDir, 'ta.cer'));
    repository.publish(uri('x.roa'), 'x').commit();
    const { code, err } = await run(...options);
    expect(code).toBe(1);
    expect(err).toMatch(/x\.cer has another key than the TAL; .*page\.html is no certificate; /);
    expect(err).toMatch(/gone\.cer answers 404; .*ta\.cer answers 404/);
    origin.close();
  });

  test('warns if the trust anchor cannot be fetched', async () => {
    rpkiClient('');
    const file = tal('rsync://nowhere.invalid/ta/ta.cer');
    rmSync(join(scene.sourceDir, 'x.cer'));
    const { code, err } = await run('--tal', file, '--offline-validation');
    expect({ code, err }).toEqual({ code: 0, err: expect.stringContaining('no certificate for') });
  });

  test('refuses a file that is not a TAL', async () => {
    expect(await run('--tal', '/nowhere.tal')).toMatchObject({ code: 1 });
    expect(existsSync(join(node.rrdpDir, 'notification.xml'))).toBe(false);
  });
});
