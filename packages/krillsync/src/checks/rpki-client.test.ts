import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { type SignedObjects, signedObjects } from '@krillmanager/rrdp/testing/signed-objects';
import { RrdpRepository } from '@krillmanager/testkit';
import { krillsync, placesOf } from '../testing/run-command.ts';
import { Scene } from '../testing/scene.ts';

const scene = new Scene();
const path = process.env.PATH;
const roa = 'rsync://repo.example.net/repo/ca/a.roa';
const manifest = 'rsync://repo.example.net/repo/ca/ta.mft';
let signed: SignedObjects;

beforeAll(() => {
  // The validator drops root rights, and its user must be able to read this directory.
  chmodSync(scene.root, 0o755);
  signed = signedObjects(join(scene.root, 'openssl'));
  // The PATH of cron. Debian's rpki-client lies elsewhere.
  process.env.PATH = '/usr/bin:/bin';
});

afterAll(() => {
  process.env.PATH = path;
  scene.remove();
});

function published(
  name: string,
  change: (objects: Map<string, Buffer>) => void,
  { tal: text, objects: made }: SignedObjects = signed,
) {
  const objects = new Map(made);
  change(objects);
  const repository = new RrdpRepository({ dir: join(scene.root, name, 'source') });
  for (const [uri, content] of objects) repository.publish(uri, content);
  repository.commit();
  // For x.TAL, rpki-client looks for the certificate in another place than for x.tal.
  const tal = join(scene.root, `${name}.TAL`);
  writeFileSync(tal, text);
  const [uri = '', ...places] = placesOf(scene, scene.node(name));
  const source = ['--source-uri-base', repository.dir];
  const checks = ['--tal', tal, '--offline-validation', '--tal-reject-invalid'];
  return krillsync(uri, ...places, ...source, ...checks);
}

describe('the real rpki-client', () => {
  test('reports nothing about valid objects', async () => {
    expect(await published('sound', () => {})).toEqual({ code: 0, out: '', err: '' });
  });

  test.each<{ what: string; change: (objects: Map<string, Buffer>) => void; says: string }>`
    what                             | change                                                | says
    ${'was altered'}                 | ${(all: Map<string, Buffer>) => alter(all)}           | ${'repo.example.net/repo/ca/ta.mft: bad message digest for a.roa'}
    ${'is not there'}                | ${(all: Map<string, Buffer>) => all.delete(roa)}      | ${'repo.example.net/repo/ca/'}
    ${'is a manifest and not there'} | ${(all: Map<string, Buffer>) => all.delete(manifest)} | ${'repo.example.net/repo/ca/ta.mft: no valid'}
  `('has an object refused that $what', async ({ what, change, says }) => {
    const { code, err } = await published(what.replaceAll(' ', '-'), change);
    expect({ code, err }).toEqual({
      code: 1,
      err: expect.stringContaining(`serial 1 is not valid: ${says}`),
    });
  });

  test.each<{ what: string; change: (objects: Map<string, Buffer>) => void; says: string }>`
    what                            | change                                             | says
    ${'whose manifest has expired'} | ${() => {}}                                        | ${'child.mft: certificate has expired'}
    ${'that publishes nothing'}     | ${(all: Map<string, Buffer>) => withoutChild(all)} | ${'child.mft: no valid'}
  `('does not block other CAs for a CA $what', async ({ what, change, says }) => {
    const objects = signedObjects(join(scene.root, `openssl ${what}`), Date.now() - 60_000);
    const { code, err } = await published(what.replaceAll(' ', '-'), change, objects);
    expect({ code, err }).toEqual({ code: 0, err: expect.stringContaining(says) });
    expect(err).toContain('serial 1 has objects that are not valid any more: ');
  });
});

const withoutChild = (objects: Map<string, Buffer>): void => {
  for (const uri of objects.keys()) if (uri.includes('/child/')) objects.delete(uri);
};

/** The last byte belongs to the signature. */
function alter(objects: Map<string, Buffer>): void {
  const content = Buffer.from(objects.get(roa) ?? '');
  content[content.length - 1] = (content.at(-1) ?? 0) ^ 1;
  objects.set(roa, content);
}
