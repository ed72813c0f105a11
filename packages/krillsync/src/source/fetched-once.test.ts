import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { refuse } from '@krillmanager/rrdp/source-error';
import { RrdpRepository } from '@krillmanager/testkit';
import { accept } from '../checks/hold-files.ts';
import type { Log } from '../command/log.ts';
import type { Gate, Setup } from '../setup.ts';
import { object } from '../testing/bad-elements.ts';
import { expectServes, publishTen, uri } from '../testing/first-publication.ts';
import type { HttpsOrigin } from '../testing/https-origin.ts';
import { type HttpsScene, offerEach } from '../testing/https-scene.ts';
import { type NodeOnDisk, namesBelow } from '../testing/node-on-disk.ts';

let scene: HttpsScene;
let node: NodeOnDisk;
let repository: RrdpRepository;
let origin: HttpsOrigin;

const publish = (dir: string) => publishTen(new RrdpRepository({ dir }));
offerEach(publish, (offered) => {
  ({ scene, node, repository, origin } = offered);
});

beforeEach(async () => {
  await update();
  origin.answers.length = 0;
});

const update = (changes: Partial<Setup> = {}) =>
  node.update({ source: scene.source(node), ...changes });

/** The answers with a body, except for notifications. */
const fetched = (): readonly string[] =>
  origin.answers
    .filter((answer) => /^200 .*(snapshot|delta)/.test(answer))
    .map((answer) => answer.replace(/.*\//, ''));

const both = ['snapshot.xml', 'delta.xml'];

describe('the files of an update that is not shown are fetched once', () => {
  const maxRemoval = { percent: 20, least: 1 };

  test.each([true, false])('when it is held, until it is accepted (times: %s)', async (times) => {
    origin.behaviour.validators = times;
    for (let n = 0; n < 5; n += 1) repository.withdraw(uri(`ca/${n}.roa`));
    repository.commit();
    for (let run = 0; run < 3; run += 1) {
      await expect(update({ maxRemoval })).rejects.toThrow('held');
    }
    accept(node.setup().stateDir);
    await update({ maxRemoval });
    expect(fetched()).toEqual(both);
    expectServes(node, repository);
    expect(namesBelow(node.root).filter((name) => name.includes('.krillsync'))).toEqual([]);
  });

  test('when a check refuses it, which is asked each time', async () => {
    let asked = 0;
    const gate: Gate = async () => {
      asked += 1;
      if (asked < 4) throw refuse('not yet');
    };
    repository.publish(uri('x.roa'), 'x').commit();
    for (let run = 0; run < 3; run += 1) {
      await expect(update({ gates: [gate] })).rejects.toThrow('not yet');
    }
    await update({ gates: [gate] });
    expect({ asked, fetched: fetched() }).toEqual({ asked: 4, fetched: both });
    expectServes(node, repository);
  });

  test('when its snapshot is not sound; and they go when the source offers another', async () => {
    repository.resetSession().commit();
    repository.writeSnapshot(repository.document('snapshot', [object('rsync://h/m/../evil.roa')]));
    for (let run = 0; run < 3; run += 1) await expect(update()).rejects.toThrow('evil');
    expect(fetched()).toEqual(['snapshot.xml']);
    repository.publish(uri('x.roa'), 'x').commit();
    await expect(update({ gates: [() => Promise.reject(refuse('no'))] })).rejects.toThrow('no');
    expect(namesBelow(join(node.rrdpDir, '.krillsync'))).toHaveLength(2);
  });
});

test('a delta that stays away costs no second snapshot, and one warning', async () => {
  const warnings: string[] = [];
  const log: Log = { error() {}, warn: (text) => warnings.push(text), info() {}, debug() {} };
  repository.publish(uri('x.roa'), 'x').commit();
  rmSync(join(scene.sourceDir, repository.paths[1] ?? ''));
  repository.publish(uri('y.roa'), 'y').commit();
  expect(await update({ log })).toMatchObject({ result: 'updated', serial: 3, deltas: 1 });
  expect(fetched()).toEqual(both);
  expect(await update({ log })).toMatchObject({ result: 'unchanged' });
  expect(warnings).toEqual([expect.stringMatching(/delta 2 and those before it are not offered/)]);
  expectServes(node, repository);
});
