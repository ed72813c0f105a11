import { cpSync, globSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { RrdpRepository } from '@krillmanager/testkit';
import { expectServes } from '../testing/first-publication.ts';
import { krillsync, placesOf } from '../testing/run-command.ts';
import { Scene } from '../testing/scene.ts';

let scene: Scene;
beforeEach(() => {
  scene = new Scene();
});
afterEach(() => scene.remove());

const snapshotIn = (directory: string) => globSync(`${directory}/**/snapshot.xml`)[0] ?? '';

test.each<[string, (copy: string) => void]>([
  ['has the file', () => writeFileSync(snapshotIn(scene.sourceDir), 'not read')],
  ['is missing', (copy) => rmSync(copy, { recursive: true })],
  ['has an empty file, as an arbiter', (copy) => writeFileSync(snapshotIn(copy), '')],
])("if the copy %s, the source's content and time are served", async (_, change) => {
  const repository = new RrdpRepository({ dir: scene.sourceDir });
  repository.publish('rsync://repo.example.net/repo/a.roa', 'a').commit();
  const [copy, node] = [join(scene.root, 'copy'), scene.node()];
  cpSync(scene.sourceDir, copy, { recursive: true });
  change(copy);
  utimesSync(snapshotIn(scene.sourceDir), 1_700_000_000, 1_700_000_000);
  expect(await krillsync(...placesOf(scene, node), '--source-copy', copy)).toMatchObject({
    code: 0,
    err: '',
  });
  expect(statSync(snapshotIn(node.rrdpDir)).mtimeMs).toBe(1_700_000_000_000);
  cpSync(snapshotIn(node.rrdpDir), snapshotIn(scene.sourceDir));
  expectServes(node, repository);
});
