/**
 * Gives the audit the published RPKI files by their rsync URIs. Files of the cluster's own
 * repository are read from this node's rsync tree. Others are fetched with rsync, because RRDP
 * cannot fetch single files, and an RIR's snapshot has hundreds of megabytes.
 *
 * Invariant: "the file does not exist" (null) is never confused with "the server did not answer"
 * (`Unverifiable`).
 */

import { closeSync, constants, fstatSync, openSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { printable } from '@krillmanager/core';
import type { Shell } from '../shell.ts';
import { type FetchedDirectory, fetchDirectories, maxFileBytes } from './published-files-rsync.ts';

/** What relying parties get now. */
export interface PublishedFiles {
  /** Null if there is no such file. @throws Unverifiable */
  read(uri: string): Buffer | null;
  /**
   * Call it before `read`. It skips what is cached. The files of one directory share a connection.
   * @param pointManifestUris the manifests whose whole directories are wanted
   */
  fetch(uris: readonly string[], pointManifestUris?: readonly string[]): Promise<void>;
  /** Fetches these files even if they are cached. */
  fetchAgain(uris: readonly string[]): Promise<void>;
}

/** By URI: the content, null if there is no such file, or why the server does not answer. */
export type Answers = Map<string, Buffer | null | string>;

/** The audit cannot tell whether something is valid, usually because a repository is unreachable. */
export class Unverifiable extends Error {}

/** The cluster's own repository, as this node serves it. */
export interface OwnRepository {
  readonly uri: string;
  /** The path of the rsync tree. Null if this node serves nothing. */
  readonly tree: string | null;
  /** Why the tree may differ from what RRDP clients get. */
  readonly outdated?: string | null;
  /** A test bed's trust anchor, which is outside the tree. */
  readonly anchor?: { readonly uri: string; readonly file: string };
  /** The least time between two serials. */
  readonly serialMs?: number;
}

/** URIs come from untrusted certificates. This allows no "..", and no metacharacter of a shell or rsync. */
const plainUri =
  /^rsync:\/\/(?:[\w.-]+|\[[\da-f:]+\])(?::\d+)?(?:\/(?!\.\.?(?:\/|$))[\w.~+=@%,-]+)+\/?$/i;

export const isPlainUri = (uri: string): boolean => plainUri.test(uri);

export const isOwnUri = (uri: string, own: OwnRepository | null): boolean =>
  own !== null && (uri.startsWith(own.uri) || uri === own.anchor?.uri);

export const directoryOf = (uri: string): string => uri.slice(0, uri.lastIndexOf('/') + 1);

/** @param answers a cache. Everything that is read from other repositories is added to it */
export function openPublished(
  own: OwnRepository | null,
  shell: Shell,
  answers: Answers = new Map(),
): PublishedFiles {
  const completeDirectories = new Map<string, FetchedDirectory>();
  let directoryCount = 0;

  const load = (uri: string, { path, failure }: FetchedDirectory): void =>
    void answers.set(uri, failure ?? readRegularFile(join(path, basename(uri))));

  /** Undefined if the file was never fetched. A complete directory's file is loaded on first use. */
  const loadAnswer = (uri: string) => {
    const localCopy = completeDirectories.get(directoryOf(uri));
    if (localCopy !== undefined && !answers.has(uri)) load(uri, localCopy);
    return answers.get(uri);
  };

  const isRemote = (uri: string): boolean => !isOwnUri(uri, own) && isPlainUri(uri);
  const isUnknown = (uri: string): boolean => isRemote(uri) && loadAnswer(uri) === undefined;

  const download = async (uris: readonly string[], wholeDirectories = new Set<string>()) => {
    const urisByDirectory = Map.groupBy(new Set(uris), directoryOf);
    const requests = new Map(
      [...urisByDirectory].map(([directory, files]) => [
        directory,
        wholeDirectories.has(directory) ? [directory] : files,
      ]),
    );
    const localCopies = await fetchDirectories(requests, shell, directoryCount);
    directoryCount += localCopies.size;
    for (const [directory, localCopy] of localCopies) {
      if (wholeDirectories.has(directory)) completeDirectories.set(directory, localCopy);
      for (const uri of urisByDirectory.get(directory) ?? []) load(uri, localCopy);
    }
  };

  const fetch: PublishedFiles['fetch'] = (uris, pointManifestUris = []) => {
    const manifestUris = pointManifestUris.filter(isUnknown);
    const wholeDirectories = new Set(manifestUris.map(directoryOf));
    return download([...uris.filter(isUnknown), ...manifestUris], wholeDirectories);
  };

  const read = (uri: string): Buffer | null => {
    if (!isPlainUri(uri)) throw new Unverifiable(`${printable(uri)} is no usual URI`);
    if (own !== null && isOwnUri(uri, own)) return readOwn(uri, own);
    const answer = loadAnswer(uri);
    if (answer === undefined) throw new Unverifiable(`${uri} was not fetched`);
    if (typeof answer !== 'string') return answer;
    throw new Unverifiable(`${uri.split('/')[2]} does not answer: ${answer}`);
  };
  return { fetch, fetchAgain: (uris) => download(uris.filter(isRemote)), read };
}

function readOwn(uri: string, own: OwnRepository): Buffer | null {
  if (uri === own.anchor?.uri) return readRegularFile(own.anchor.file);
  if (own.tree === null) throw new Unverifiable('the node that audits has no rsync tree');
  return readRegularFile(join(own.tree, uri.slice(own.uri.length)));
}

/** Synchronous, because that is faster for thousands of small files. It does not follow a symlink. */
function readRegularFile(path: string): Buffer | null {
  let file: number;
  try {
    file = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  } catch (error) {
    if (['ENOENT', 'ENOTDIR', 'ELOOP'].includes(Object(error).code)) return null;
    throw error;
  }
  try {
    const stats = fstatSync(file);
    return stats.isFile() && stats.size <= maxFileBytes ? readFileSync(file) : null;
  } finally {
    closeSync(file);
  }
}
