import {
  contentHash,
  type FileEncoding,
  type HostFiles,
  paths,
  type ServingSpec,
  type VolumeFiles,
} from '@krillmanager/core';
import { isPair } from '@krillmanager/tls/certificates/compare-certificates';
import { withHash } from './reload-nginx.ts';
import type { FileChange, ServingFiles } from './view.ts';

interface WantedFile {
  readonly path: string;
  readonly mode: number;
  readonly encoding: FileEncoding;
  /** Null if it is not available now. */
  readonly content: string | null;
}

interface ComparedFile extends Omit<WantedFile, 'content'> {
  /** Null if there is no local copy. */
  readonly found: string | null;
  readonly wanted: string | null;
}

/**
 * Compares the local copies with the rendered files and with the volume. If the volume cannot
 * return a file, the local copy stays, because serving never depends on the volume.
 */
export async function servingFiles(
  spec: ServingSpec | null,
  local: HostFiles,
  volume: VolumeFiles | null,
): Promise<ServingFiles> {
  const compared = await Promise.all(
    (await wantedFiles(spec, volume)).map(async ({ content, ...file }) => {
      const found = await local.read(`${paths.serving}/${file.path}`, file.encoding);
      return { ...file, found, wanted: content ?? found };
    }),
  );
  const files = wholePairs(compared);
  const present = files.flatMap((file) =>
    file.wanted === null ? [] : [{ ...file, wanted: file.wanted }],
  );
  const hash = contentHash(Object.fromEntries(present.map(({ path, wanted }) => [path, wanted])));
  const changes = present.flatMap(({ path, mode, encoding, found, wanted }): FileChange[] => {
    const content = path === 'nginx.conf' ? withHash(wanted, hash) : wanted;
    return content === found ? [] : [{ path, mode, encoding, content: () => content }];
  });
  const missing = files.filter(({ wanted }) => wanted === null).map(({ path }) => path);
  return { changes, missing, hash };
}

/**
 * While a pair is renewed on the volume, its certificate may be new and its key old. NGINX would
 * not start with them, so the local pair stays until both files match. The same protects NGINX from
 * an invalid pair that Krill's container may have written.
 */
function wholePairs(files: readonly ComparedFile[]): readonly ComparedFile[] {
  const halves = files.flatMap((key) => {
    const certificate = files.find(({ path }) => path === key.path.replace(/\.key$/, '.pem'));
    if (certificate === undefined || certificate === key) return [];
    const pair = [certificate, key];
    if (pair.every(({ wanted, found }) => wanted === found)) return [];
    const was = isPair(certificate.found ?? '', key.found ?? '');
    return was && !isPair(certificate.wanted ?? '', key.wanted ?? '') ? pair : [];
  });
  return files.map((file) => (halves.includes(file) ? { ...file, wanted: file.found } : file));
}

async function wantedFiles(
  spec: ServingSpec | null,
  volume: VolumeFiles | null,
): Promise<readonly WantedFile[]> {
  if (spec === null) return [];
  const rendered = spec.files.map(({ path, content }) => ({
    path,
    mode: 0o644,
    encoding: 'utf8' as const,
    content,
  }));
  const followed = await Promise.all(
    spec.follows.map(async ({ from, to, mode, encoding = 'utf8' }) => ({
      path: to,
      mode,
      encoding,
      content: volume === null ? null : trimmed(await volume.read(from), encoding),
    })),
  );
  return [...rendered, ...followed];
}

/** Base64 in Node's form, so that equal bytes give equal text. */
const trimmed = (text: string | null, encoding: FileEncoding): string | null =>
  text === null || encoding === 'utf8' ? text : text.trim();
