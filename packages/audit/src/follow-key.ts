import { createHash } from 'node:crypto';
import type { CertifiedKey } from '@krillmanager/krill-data';
import { manifestTimes, readPayloads } from '@krillmanager/krillsync/objects';
import { directoryOf, OutOfReach, type PublishedFiles } from './published-files.ts';
import {
  type Certificate,
  embeddedCertificate,
  isIssuedBy,
  readCertificate,
  readFileList,
  readRevoked,
} from './read-objects.ts';
import { holdsAll, type Resources } from './resources.ts';
import { publishedRoa } from './roa-text.ts';

/** What relying parties take from one key's manifest. */
interface Taken {
  readonly resources: Resources;
  readonly roas: ReadonlySet<string>;
  /** The ROAs in objects that they reject, and why. */
  readonly rejected: ReadonlyMap<string, string>;
  readonly files: ReadonlySet<string>;
  readonly manifestEndsMs: number;
  /** It is the manifest that Krill has made last, so nothing waits to be published. */
  readonly isLatest: boolean;
  /** The parent publishes the certificate that Krill has received last. */
  readonly hasLatestCertificate: boolean;
}

/** Why relying parties take nothing. */
export class Rejected extends Error {
  /** `revoked`: the parent has ended this key. `withdrawn`: its certificate is not published. */
  readonly kind: 'revoked' | 'withdrawn' | 'invalid';

  constructor(why: string, kind: Rejected['kind'] = 'invalid') {
    super(why);
    this.kind = kind;
  }
}

export type Followed = Taken | Rejected | OutOfReach;

/** The files that `keyFollower` reads for a key. */
export const filesOf = ({ certificate, certificateUri, manifestUri }: CertifiedKey): string[] => [
  certificateUri,
  readCertificate(certificate)?.crlUri ?? certificateUri,
  directoryOf(manifestUri),
];

/**
 * Follows a key from the certificate that its parent publishes to its ROAs. It is no validator: it
 * trusts that certificate, and all that is on a manifest which Krill has signed.
 * @param keys of all CAs, because a parent may be in the same Krill
 */
export function keyFollower(
  keys: readonly CertifiedKey[],
  published: PublishedFiles,
  nowMs: number,
) {
  const byCrl = new Map(keys.map((key) => [key.manifestUri.replace(/mft$/, 'crl'), key]));
  const followed = new Map<CertifiedKey, Followed>();
  const revoked = new Map<string, ReadonlySet<string>>();

  const isRevoked = ({ crlUri, serial }: Certificate): boolean => {
    if (crlUri === undefined) return false;
    const list = revoked.get(crlUri) ?? readRevoked(published.read(crlUri) ?? Buffer.alloc(0));
    revoked.set(crlUri, list);
    return list.has(serial);
  };

  /** A parent that is out of reach has not renewed an expired certificate either. */
  const readPublished = (uri: string, { notAfterMs }: Certificate): Buffer | null => {
    try {
      return published.read(uri);
    } catch (error) {
      const isExpired = error instanceof OutOfReach && notAfterMs <= nowMs;
      throw isExpired ? new Rejected(`${uri} expired at ${iso(notAfterMs)}`) : error;
    }
  };

  const takeCertificate = ({ certificate, certificateUri: uri, manifestUri }: CertifiedKey) => {
    const received = readCertificate(certificate);
    if (received === undefined)
      throw new Rejected("Krill's own copy of its certificate is damaged");
    const der = readPublished(uri, received);
    const found = der === null ? undefined : readCertificate(der);
    const isOurs = found?.key.equals(received.key) === true;
    // After a new certificate, only the old one's list was fetched. It may have another address.
    const isListKnown = !isOurs || found?.crlUri === received.crlUri;
    if (isListKnown && isRevoked(isOurs && found ? found : received)) {
      throw new Rejected(`the parent has revoked the certificate ${uri}`, 'revoked');
    }
    if (der === null) throw new Rejected(`the parent does not publish ${uri}`, 'withdrawn');
    if (found === undefined) throw new Rejected(`${uri} is no certificate`);
    if (!isOurs)
      throw new Rejected(`the parent's certificate ${uri} names another key`, 'withdrawn');
    if (found.manifestUri !== manifestUri) throw new Rejected(`${uri} names another repository`);
    if (found.notAfterMs <= nowMs) throw new Rejected(`${uri} expired at ${iso(found.notAfterMs)}`);
    const issuer = byCrl.get(found.crlUri ?? '');
    if (issuer !== undefined) requireIssuer(follow(issuer), uri, found);
    return { der, ...found };
  };

  const take = (key: CertifiedKey): Taken => {
    const { der, resources } = takeCertificate(key);
    const { files, endsMs, hash } = takeManifest(key.manifestUri, der, published, nowMs);
    const [roas, rejected] = [new Set<string>(), new Map<string, string>()];
    for (const [name, listed] of files) {
      const uri = `${directoryOf(key.manifestUri)}${name}`;
      const object = published.read(uri);
      if (object === null || hashOf(object) !== listed) {
        throw new Rejected(`${uri} is not as its manifest lists it`);
      }
      if (!name.endsWith('.roa')) continue;
      const why = whyRejected(object, resources, nowMs);
      for (const roa of readPayloads(name, object)?.keys.map(publishedRoa) ?? []) {
        if (why === null) roas.add(roa);
        else rejected.set(roa, why);
      }
    }
    const isLatest = hash === key.manifestHash;
    return {
      resources,
      roas,
      rejected,
      files: new Set(files.keys()),
      manifestEndsMs: endsMs,
      isLatest,
      hasLatestCertificate: der.equals(key.certificate),
    };
  };

  const follow = (key: CertifiedKey): Followed => {
    if (!followed.has(key)) {
      followed.set(key, new Rejected('its certificate has issued itself'));
      try {
        followed.set(key, take(key));
      } catch (error) {
        if (!(error instanceof Rejected || error instanceof OutOfReach)) throw error;
        followed.set(key, error);
      }
    }
    return followed.get(key) as Followed;
  };
  return follow;
}

const hashOf = (object: Buffer): string => createHash('sha256').update(object).digest('hex');
const iso = (ms: number): string => new Date(ms).toISOString();

function requireIssuer(issuer: Followed, uri: string, { resources }: Certificate): void {
  if (issuer instanceof OutOfReach) throw issuer;
  if (issuer instanceof Rejected) throw new Rejected(`its parent is not valid: ${issuer.message}`);
  if (!issuer.files.has(uri.slice(directoryOf(uri).length))) {
    throw new Rejected(`the parent's manifest does not list ${uri}`, 'withdrawn');
  }
  if (!holdsAll(issuer.resources, resources)) {
    throw new Rejected(`${uri} has resources that its parent does not have`);
  }
}

function takeManifest(uri: string, issuer: Buffer, published: PublishedFiles, nowMs: number) {
  const manifest = published.read(uri);
  if (manifest === null) throw new Rejected(`its manifest ${uri} is not published`);
  const [files, times] = [readFileList(manifest), manifestTimes(manifest)];
  if (!files || !times || !isIssuedBy(embeddedCertificate(manifest), issuer)) {
    throw new Rejected(`${uri} is no manifest of its key`);
  }
  const [beginsMs, endsMs] = [times.thisUpdate * 1000, times.nextUpdate * 1000];
  if (endsMs <= nowMs) throw new Rejected(`its manifest expired at ${iso(endsMs)}`);
  if (beginsMs > nowMs) throw new Rejected(`its manifest is not valid before ${iso(beginsMs)}`);
  return { files, endsMs, hash: hashOf(manifest) };
}

/** One prefix that the CA does not hold spoils the whole object. */
function whyRejected(roa: Buffer, held: Resources, nowMs: number): string | null {
  const signer = readCertificate(embeddedCertificate(roa));
  if (signer === undefined) return 'the published object is damaged';
  if (signer.notAfterMs <= nowMs) return 'the published object has expired';
  return holdsAll(held, signer.resources)
    ? null
    : "the published object has prefixes that the parent's certificate does not have";
}
