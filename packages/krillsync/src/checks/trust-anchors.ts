/**
 * Prepares trust anchors for an offline run of rpki-client. It finds the certificate for each trust
 * anchor locator (TAL), and writes both to rpki-client's work directory.
 *
 * Invariant: a certificate is used only if it has the TAL's key and has not expired.
 */

import { X509Certificate } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { objectMaxBytes } from '@krillmanager/rrdp/limits';
import { refuse } from '@krillmanager/rrdp/source-error';
import type { Options } from '../command/options.ts';
import { makeDirectories } from '../durable.ts';
import { messageOf } from '../krillsync-error.ts';
import { httpsFetcher, wholeBody } from '../source/https-fetch.ts';
import type { ValidatorRun } from './run-rpki-client.ts';
import { formatTal, readTal, type Tal } from './tal.ts';

interface PlacedAnchor {
  /** The path of the operator's TAL, for messages. */
  readonly tal: string;
  /** The copy of the TAL for rpki-client. */
  readonly file: string;
  /** The path of the certificate below the cache. */
  readonly path: string;
}

/**
 * Writes each TAL under a new name, and its certificate to the place where rpki-client expects it:
 * `cache/ta/NAME/`. If a TAL does not end in .tal, rpki-client expects it elsewhere and validates
 * nothing.
 *
 * @param errors receives a message for each anchor whose certificate is not found.
 */
export async function placeAnchors(
  dir: string,
  options: Options,
  errors: string[],
): Promise<readonly PlacedAnchor[]> {
  const anchors: PlacedAnchor[] = [];
  // If two files name the same anchor, rpki-client refuses the second one.
  const tals = new Map(options.tals.map(readTal).map((tal) => [tal.key.toString('hex'), tal]));
  for (const tal of tals.values()) {
    const found = await findCertificate(tal, join(dir, 'cache'), options);
    if ('error' in found) {
      errors.push(found.error);
      continue;
    }
    const name = String(anchors.length);
    const [file, path] = [join(dir, `${name}.tal`), join('ta', name, 'anchor.cer')];
    makeDirectories(join(dir, 'cache', 'ta', name));
    writeFileSync(join(dir, 'cache', path), found.certificate);
    // The offline run never fetches this URI. Only its file name must match the one in the cache.
    writeFileSync(file, formatTal('rsync://anchor.invalid/ta/anchor.cer', tal));
    anchors.push({ tal: tal.file, file, path });
  }
  return anchors;
}

/** The reasons why rpki-client did not use every anchor, if any. */
export function findAnchorErrors(
  anchors: readonly PlacedAnchor[],
  { faults, validCertificates }: ValidatorRun,
): readonly string[] {
  const errors = anchors.flatMap(({ tal, path }) =>
    faults
      .filter((fault) => fault.path === path)
      .map(({ what }) => `rpki-client refuses the trust anchor of ${tal}: ${what}`),
  );
  const hasSkippedAnchor = errors.length === 0 && validCertificates < anchors.length;
  return hasSkippedAnchor ? ['rpki-client did not judge every trust anchor'] : errors;
}

/**
 * Finds the certificate of a trust anchor. It may be an object of the repository, a file beside the
 * TAL, or at one of the TAL's URIs. Certificates with another key are skipped.
 *
 * @param cache the repository's objects.
 * @returns the certificate as DER, or the reason if there is none.
 */
async function findCertificate(
  tal: Tal,
  cache: string,
  options: Options,
): Promise<{ certificate: Buffer } | { error: string }> {
  const reasons: string[] = [];
  for (const location of certificateLocations(tal, cache, options)) {
    const name = String(location).replace(`${cache}/`, 'rsync://');
    try {
      const isFile = typeof location === 'string';
      const content = isFile ? readFileSync(location) : await download(location, options);
      return { certificate: verifyAnchorCertificate(name, content, tal) };
    } catch (error) {
      reasons.push(messageOf(error));
    }
  }
  const why = reasons.length > 0 ? reasons.join('; ') : tal.uris.join(', ');
  return { error: `no certificate for the trust anchor of ${tal.file} (${why})` };
}

function certificateLocations(tal: Tal, cache: string, options: Options): (string | URL)[] {
  const urls = tal.uris.map((uri) => new URL(uri));
  const repositoryPaths = urls
    .filter(({ protocol }) => protocol === 'rsync:')
    .map(({ host, pathname }) => join(cache, host, pathname));
  // For servers without network access: x.cer beside x.tal.
  const pathBesideTal = `${tal.file.replace(/\.tal$/i, '')}.cer`;
  const files = [...repositoryPaths, pathBesideTal].filter((path) => existsSync(path));
  const httpsUrls = options.offlineValidation
    ? []
    : urls.filter(({ protocol }) => protocol === 'https:');
  return [...files, ...httpsUrls];
}

async function download(url: URL, { insecure, caFile }: Options): Promise<Buffer> {
  const options = { insecure, caFile, env: process.env, userAgent: 'krillsync' };
  using fetcher = httpsFetcher(options);
  return await wholeBody(url, await fetcher.get(url, {}), objectMaxBytes);
}

/** @throws the reason if the content is not the anchor's certificate. */
function verifyAnchorCertificate(name: string, content: Buffer, { key }: Tal): Buffer {
  const certificate = parseCertificate(name, content);
  const certificateKey = certificate.publicKey.export({ format: 'der', type: 'spki' });
  if (!certificateKey.equals(key)) throw refuse(`${name} has another key than the TAL`);
  if (certificate.validToDate.getTime() < Date.now()) throw refuse(`${name} has expired`);
  return certificate.raw;
}

function parseCertificate(name: string, content: Buffer): X509Certificate {
  try {
    return new X509Certificate(content);
  } catch {
    throw refuse(`${name} is no certificate`);
  }
}
