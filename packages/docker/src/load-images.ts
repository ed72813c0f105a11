import {
  type Containers,
  type HostFiles,
  loadRecord,
  paths,
  rootOnly,
  textsSchema,
} from '@krillmanager/core';

interface ImagePorts {
  readonly containers: Pick<Containers, 'info' | 'missingImages' | 'loadImages' | 'removeImage'>;
  readonly local: HostFiles;
}

/**
 * Names the images that are being loaded. dockerd syncs its record of an image, but not the files in
 * it. After a power cut it has an image with empty files, and keeps them if it loads the image again.
 */
const record = `${paths.local}/loading.json`;

/** With containerd's image store, the layers are here. dockerd does not report this path. */
const containerdRoot = '/var/lib/containerd';

const readUnfinished = async ({ local }: ImagePorts): Promise<readonly string[]> =>
  (await loadRecord(local, record, textsSchema)) ?? [];

/** The images that are missing, or may be incomplete. */
export async function imagesToLoad(
  refs: readonly string[],
  ports: ImagePorts,
): Promise<readonly string[]> {
  const missing = await ports.containers.missingImages(refs);
  const unfinished = await readUnfinished(ports);
  return refs.filter((ref) => missing.includes(ref) || unfinished.includes(ref));
}

/** Loads images, so that they survive a power cut. @param refs what `imagesToLoad` has found */
export async function loadImages(
  archive: string,
  refs: readonly string[],
  ports: ImagePorts,
): Promise<void> {
  const { containers, local } = ports;
  const unfinished = await readUnfinished(ports);
  const others = unfinished.filter((ref) => !refs.includes(ref));
  const wasInterrupted = refs.some((ref) => unfinished.includes(ref));
  await local.write(record, JSON.stringify([...others, ...refs]), rootOnly);
  await containers.loadImages(archive);
  if (wasInterrupted) {
    // The first load has attached the damaged layers to their images. Removing these deletes them.
    for (const ref of refs) await containers.removeImage(ref);
    await containers.loadImages(archive);
  }
  await local.sync((await containers.info()).rootDir);
  if ((await local.list(containerdRoot)).length > 0) await local.sync(containerdRoot);
  if (others.length === 0) await local.remove(record);
  else await local.write(record, JSON.stringify(others), rootOnly);
}
