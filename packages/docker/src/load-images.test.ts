import { expect, jest, test } from '@jest/globals';
import { rootOnly } from '@krillmanager/core';
import { FakeHostFiles } from '@krillmanager/testkit/fakes/fake-host-files';
import { imagesToLoad, loadImages } from './load-images.ts';

/** A dockerd that keeps the layers that it has, whatever their content is. */
function dockerd() {
  const images = new Map<string, 'whole' | 'empty'>();
  let losesPower = false;
  const ports = {
    local: new FakeHostFiles(),
    containers: {
      info: async () => ({ rootDir: '/var/lib/docker' }) as never,
      missingImages: async (refs: readonly string[]) => refs.filter((ref) => !images.has(ref)),
      removeImage: async (ref: string) => void images.delete(ref),
      loadImages: async (archive: string) => {
        if (!images.has(archive)) images.set(archive, losesPower ? 'empty' : 'whole');
        if (losesPower) throw new Error('power cut');
      },
    },
  };
  /** Each archive has the image of its name. */
  const load = async (ref: string, isCut = false) => {
    losesPower = isCut;
    await loadImages(ref, await imagesToLoad([ref], ports), ports).catch(() => undefined);
  };
  return { images, ports, load };
}

test('an image whose load met a power cut is loaded anew', async () => {
  const { images, ports, load } = dockerd();
  await load('a', true);
  expect(await imagesToLoad(['a'], ports)).toEqual(['a']);
  await load('a');
  expect(images.get('a')).toBe('whole');
  expect(await imagesToLoad(['a'], ports)).toEqual([]);
});

test('it stays doubtful while the images of another release are loaded', async () => {
  const { ports, load } = dockerd();
  await load('a', true);
  await load('b');
  expect(await imagesToLoad(['a', 'b'], ports)).toEqual(['a']);
});

test("containerd's image store is synced, too, because it may be on another disk", async () => {
  const { ports, load } = dockerd();
  const sync = jest.spyOn(ports.local, 'sync');
  await ports.local.write('/var/lib/containerd/meta.db', '', rootOnly);
  await load('a');
  expect(sync.mock.calls.flat()).toEqual(['/var/lib/docker', '/var/lib/containerd']);
});
