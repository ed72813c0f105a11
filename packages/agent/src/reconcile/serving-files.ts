/**
 * Finds which local files of NGINX and rsyncd must be rewritten. The serving specification has two
 * kinds: rendered configuration (`files`), and files to copy from the shared volume (`follows`),
 * such as TLS keys.
 *
 * Invariants: a local copy stays if the volume lacks the file or is unavailable. A matching
 * certificate and key are never replaced by two that do not match.
 */

import {
  contentHash,
  type FileEncoding,
  type HostFiles,
  onVolume,
  paths,
  type ServerPair,
  type ServingSpec,
  type VolumeFiles,
} from '@krillmanager/core';
import { isPair } from '@krillmanager/tls/certificates/compare-certificates';
import { withHash } from './reload-nginx.ts';
import type { FileChange, ServingFiles } from './view.ts';

interface WantedFile extends Omit<FileChange, 'content'> {
  /** Null if it is not available now. */
  readonly content: string | null;
}

interface ComparedFile extends Omit<WantedFile, 'content'> {
  /** Null if there is no local copy. */
  readonly localContent: string | null;
  /** Null if neither the volume nor a local copy supplies it. */
  readonly wantedContent: string | null;
}

export type FileSource = Pick<VolumeFiles, 'read'>;

/** Offers the pair that another node has sent as the only files of a volume. */
export function asVolume(pair: ServerPair | null): FileSource | null {
  if (pair === null) return null;
  const files = new Map<string, string>([
    [onVolume.certificate, pair.certificate],
    [onVolume.certificateKey, pair.key],
  ]);
  return { read: async (path) => files.get(path) ?? null };
}

/** @param volume null if it is unavailable */
export async function compareServingFiles(
  spec: ServingSpec | null,
  local: HostFiles,
  volume: FileSource | null,
): Promise<ServingFiles> {
  const comparisons = await Promise.all(
    (await readWantedFiles(spec, volume)).map(async ({ content, ...file }) => {
      const localContent = await local.read(`${paths.serving}/${file.path}`, file.encoding);
      return { ...file, localContent, wantedContent: content ?? localContent };
    }),
  );
  const files = keepValidKeyPairs(comparisons);
  const availableFiles = files.flatMap((file) =>
    file.wantedContent === null ? [] : [{ ...file, wantedContent: file.wantedContent }],
  );
  // NGINX returns this hash on its status port, which shows whether it has loaded these files.
  const hash = contentHash(
    Object.fromEntries(availableFiles.map(({ path, wantedContent }) => [path, wantedContent])),
  );
  const changes = availableFiles.flatMap(
    ({ localContent, wantedContent, ...file }): FileChange[] => {
      const content = file.path === 'nginx.conf' ? withHash(wantedContent, hash) : wantedContent;
      // The content is wrapped in a function, so that printing a change reveals no private key.
      return content === localContent ? [] : [{ ...file, content: () => content }];
    },
  );
  const missing = files
    .filter(({ wantedContent }) => wantedContent === null)
    .map(({ path }) => path);
  return { changes, missing, hash };
}

/**
 * While a pair is renewed on the volume, its certificate may be new and its key old. NGINX would
 * not start with them, so the local pair stays until both files match. The same protects NGINX from
 * an invalid pair that Krill's container may have written.
 */
function keepValidKeyPairs(files: readonly ComparedFile[]): readonly ComparedFile[] {
  const keyFiles = files.filter(({ path }) => path.endsWith('.key'));
  const mismatchedFiles = keyFiles.flatMap((key) => {
    const certificate = files.find(({ path }) => path === key.path.replace(/\.key$/, '.pem'));
    return certificate !== undefined && wouldBreakPair(certificate, key) ? [certificate, key] : [];
  });
  return files.map((file) =>
    mismatchedFiles.includes(file) ? { ...file, wantedContent: file.localContent } : file,
  );
}

function wouldBreakPair(certificate: ComparedFile, key: ComparedFile): boolean {
  const isChanged = [certificate, key].some((file) => file.wantedContent !== file.localContent);
  return (
    isChanged &&
    isPair(certificate.localContent ?? '', key.localContent ?? '') &&
    !isPair(certificate.wantedContent ?? '', key.wantedContent ?? '')
  );
}

async function readWantedFiles(
  spec: ServingSpec | null,
  volume: FileSource | null,
): Promise<readonly WantedFile[]> {
  if (spec === null) return [];
  const renderedFiles = spec.files.map(({ path, content }) => ({
    path,
    mode: 0o644,
    encoding: 'utf8' as const,
    content,
  }));
  const volumeFiles = await Promise.all(
    spec.follows.map(async ({ from, to, mode, encoding = 'utf8' }) => ({
      path: to,
      mode,
      encoding,
      content: volume === null ? null : normalise(await volume.read(from), encoding),
    })),
  );
  return [...renderedFiles, ...volumeFiles];
}

/** Trims base64, so that equal bytes give equal text. */
const normalise = (text: string | null, encoding: FileEncoding): string | null =>
  text === null || encoding === 'utf8' ? text : text.trim();
