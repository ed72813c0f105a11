import { open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { orWhenMissing, writeDurably } from '@krillmanager/host';
import { layout } from '../layout.ts';

/** The path in krill.conf. Krill writes its repository below it. */
const usualRepository = '/var/krill/data/repo';
/** Paths in Krill 0.16's record of its publications: two near its beginning, one near its end. */
const paths = /("(?:rrdp_base_dir|rrdp_archive_dir|rsync_dir)": )"([^"]*)\/(\w+)"/g;
const nearBytes = 4096;

/**
 * Krill stores the paths of its repository in its data. Data from a Krill with other paths would be
 * published where no service looks. Call it only with the locks held, before Krill starts.
 * @param wanted if aborted, the record stays unchanged
 * @returns the former path of the repository; null if it is correct, or if there is no repository
 */
export async function adoptRepository(
  data: string,
  wanted: AbortSignal,
  repository = usualRepository,
): Promise<string | null> {
  const file = join(data, layout.repository, 'snapshot.json');
  const found = [...(await beginOf(file)).matchAll(paths)][0]?.[2];
  if (found === undefined || found.replaceAll(/\/+/g, '/') === repository) return null;
  const content = await readFile(file);
  const adopt = (part: Buffer) =>
    Buffer.from(part.toString('latin1').replaceAll(paths, `$1"${repository}/$3"`), 'latin1');
  const end = content.length - nearBytes;
  const adopted =
    end <= nearBytes
      ? adopt(content)
      : Buffer.concat([
          adopt(content.subarray(0, nearBytes)),
          content.subarray(nearBytes, end),
          adopt(content.subarray(end)),
        ]);
  await writeDurably(file, adopted, { mode: 0o600, wanted });
  return found;
}

async function beginOf(path: string): Promise<string> {
  await using file = await orWhenMissing(null, open(path));
  if (file === null) return '';
  const { buffer, bytesRead } = await file.read(Buffer.alloc(nearBytes), 0, nearBytes, 0);
  return buffer.toString('latin1', 0, bytesRead);
}
