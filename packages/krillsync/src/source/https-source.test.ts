import { statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from '@jest/globals';
import { RrdpRepository } from '@krillmanager/testkit';
import { waitUntil } from '@krillmanager/testkit/until';
import { runKrillsync } from '../command/command.ts';
import { watch } from '../daemon/watch.ts';
import { expectServes, publishTwo, uri } from '../testing/first-publication.ts';
import type { HttpsOrigin } from '../testing/https-origin.ts';
import { type HttpsScene, offerEach } from '../testing/https-scene.ts';
import { type NodeOnDisk, namesBelow, notificationUri } from '../testing/node-on-disk.ts';
import { krillsync } from '../testing/run-command.ts';

let scene: HttpsScene;
let node: NodeOnDisk;
let repository: RrdpRepository;
let origin: HttpsOrigin;

const publish = (dir: string) => publishTwo(new RrdpRepository({ dir }));
offerEach(publish, (offered) => {
  ({ scene, node, repository, origin } = offered);
});

const update = (where = node) => where.update({ source: scene.source(where) });

describe('an https source', () => {
  test('is served, over one connection, with its times', async () => {
    repository.publish(uri('a.roa'), 'a2').commit();
    repository.touch(1_700_000_000);
    expect(await update()).toMatchObject({ result: 'updated', serial: 2 });
    expectServes(node, repository);
    expect(origin.connections).toBe(1);
    for (const path of repository.paths) {
      expect(statSync(join(node.rrdpDir, path)).mtimeMs).toBe(1_700_000_000_000);
    }
  });

  test.each([true, 'times' as const])(
    'is asked only for changes, also by the next process: %s',
    async (validators) => {
      origin.behaviour.validators = validators;
      repository.touch(1_700_000_000);
      await update();
      origin.answers.length = 0;
      expect(await update()).toMatchObject({ result: 'unchanged' });
      expect(origin.answers).toEqual(['304 /rrdp/notification.xml']);
      repository.publish(uri('c.roa'), 'c').commit();
      repository.touch(1_700_000_060);
      expect(await update()).toMatchObject({ result: 'updated' });
      expectServes(node, repository);
    },
  );

  test('may pack what it sends', async () => {
    origin.behaviour.gzip = true;
    await update();
    expectServes(node, repository);
  });

  test.each(['', 'Identity'])('may say that it packs nothing: "%s"', async (encoding) => {
    origin.behaviour.intercept = (_, response) =>
      response.setHeader('content-encoding', encoding) === undefined;
    await update();
    expectServes(node, repository);
  });

  test('that tells no times gets the same ones on all nodes', async () => {
    origin.behaviour.validators = false;
    const late = scene.node('late');
    await update();
    repository.publish(uri('a.roa'), 'a2').commit();
    await update();
    repository.withdraw(uri('ca/b.roa')).publish(uri('d.roa'), 'd').commit();
    await update();
    await update(late);
    expectServes(late, repository);
    for (const path of repository.paths) {
      const mtime = (where: NodeOnDisk) => statSync(join(where.rrdpDir, path)).mtimeMs;
      expect(mtime(late)).toBe(mtime(node));
    }
  });

  test('is tried again after a short failure', async () => {
    let faults = 0;
    origin.behaviour.intercept = (_, response) => {
      faults += 1;
      if (faults % 2 === 0) return false;
      response.writeHead(503).end();
      return true;
    };
    await update();
    expectServes(node, repository);
  });

  test('may redirect within itself', async () => {
    const seen = new Set<string>();
    origin.behaviour.intercept = ({ url = '' }, response) => {
      if (!url.includes('snapshot') || seen.has(url)) return false;
      seen.add(url);
      response.writeHead(302, { location: url }).end();
      return true;
    };
    await update();
    expectServes(node, repository);
  });

  test('writes nothing for --dry-run', async () => {
    const given = [notificationUri.text, '--source-uri-base', origin.base, '-s', node.root];
    const done = await krillsync(...given, '--ca-file', origin.caFile, '--dry-run');
    expect(done).toMatchObject({ code: 0, out: 'update: nothing is served yet\n' });
    expect(namesBelow(node.root)).toEqual([]);
  });

  test('is followed by a daemon, which transfers what changed only', async () => {
    const stop = new AbortController();
    const setup = node.setup({ source: scene.source(node), stop: stop.signal });
    let serial = 0;
    const updated = (result: { serial: number }) => {
      serial = result.serial;
    };
    const watching = watch(setup, { pollMs: 50, updated });
    const until = async (wanted: number) => {
      await waitUntil(() => serial >= wanted);
      expect(serial).toBe(wanted);
    };
    await until(1);
    await sleep(300);
    const before = origin.answers.filter((answer) => answer.startsWith('200')).length;
    expect(before).toBe(2);
    repository.publish(uri('c.roa'), 'c').commit();
    await until(2);
    stop.abort();
    await watching;
    expectServes(node, repository);
    expect(origin.answers.filter((answer) => answer.startsWith('304')).length).toBeGreaterThan(0);
    expect(origin.answers.filter((answer) => answer.startsWith('200')).length).toBe(before + 3);
  });

  test('is what the command reads when no source is given', async () => {
    const argv = [`${origin.base}notification.xml`, '-s', join(node.root, 'state'), '--json'];
    let out = '';
    const io = { stdout: { write: (text: string) => (out += text) }, stderr: { write: () => {} } };
    const plain = new RrdpRepository({
      dir: scene.sourceDir,
      notificationUri: `${origin.base}notification.xml`,
    });
    plain.publish(uri('x.roa'), 'x').commit();
    expect(await runKrillsync([...argv, '--ca-file', origin.caFile], io)).toBe(0);
    expect(JSON.parse(out)).toMatchObject({ result: 'updated', objects: 1 });
    expect(await runKrillsync(argv, io)).toBe(1);
  });
});
