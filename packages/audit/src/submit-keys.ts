import type { CertifiedKey } from '@krillmanager/krill-data';
import { type CaCertificate, type Chain, certificateAt, fetchChains } from './chain.ts';
import { payloadsIn } from './payload-text.ts';
import { hashOf, readPoint } from './publication-point.ts';
import { OutOfReach, type PublishedFiles } from './published-files.ts';
import { type Certificate, embeddedCertificate, readCertificate } from './read-objects.ts';
import { attempt, type Outcome, Rejected } from './rejected.ts';
import type { Validator, Verdict } from './rpki-client.ts';

interface SubmittedObject {
  readonly payloads: readonly string[];
  /** Null if the chain is not known. */
  readonly verdict: Verdict | null;
  /** What is wrong with it, as far as that shows without a chain. */
  readonly flaw: string | null;
}

/** What is published of one key. */
export interface SubmittedKey {
  /** The certificate that Krill has received last. */
  readonly received: CaCertificate;
  /** The one that the parent publishes for this key. */
  readonly found: Outcome<CaCertificate>;
  /** Of the published certificate, or else of the received one. */
  readonly chain: Outcome<Chain>;
  readonly point: Outcome<ReturnType<typeof readPoint<SubmittedObject>>>;
  /** Krill's last manifest is published, so nothing waits. */
  readonly isLatest: boolean;
}

/** Fetches all that these keys depend on, and hands it to rpki-client. It leaves out damaged keys. */
export async function submitKeys(
  keys: readonly CertifiedKey[],
  published: PublishedFiles,
  validator: Validator,
  now: () => number,
): Promise<ReadonlyMap<CertifiedKey, SubmittedKey>> {
  const readable = keys.flatMap((key) => {
    const read = readCertificate(key.certificate);
    return read
      ? [{ key, received: { ...read, uri: key.certificateUri, der: key.certificate } }]
      : [];
  });
  // The CRL lies beside the certificate, so one connection brings both.
  await published.fetch(
    readable.flatMap(({ key, received: { uri, crlUri } }) => [uri, crlUri ?? uri, key.manifestUri]),
  );
  const certified = readable.map(({ key, received }) => {
    const found = attempt(() => findCertificate(received, published));
    return { key, received, found, used: found instanceof Error ? received : found };
  });
  // Nothing above a parent that does not answer would change the result.
  const reached = certified.filter(({ found }) => !(found instanceof OutOfReach));
  const submitChain = await fetchChains(
    reached.map(({ used }) => used),
    published,
    validator,
  );
  const nowMs = now();

  return new Map(
    certified.map(({ key, received, found, used }) => {
      const chain = found instanceof OutOfReach ? found : submitChain(used);
      const submit = found instanceof Error || chain instanceof Error ? null : chain.submit;
      const take = (uri: string, der: Buffer): SubmittedObject => {
        const payloads = payloadsIn(uri, der);
        if (uri.endsWith('.crl')) validator.place(uri, der);
        if (payloads.length === 0 && uri !== key.manifestUri) return unused;
        const signer = readCertificate(uri.endsWith('.cer') ? der : embeddedCertificate(der));
        // An older object may name a former URI of its CA's certificate.
        if (submit) validator.place(signer?.issuerUri, used.der);
        return { payloads, verdict: submit?.(uri, der) ?? null, flaw: flawOf(signer, used, nowMs) };
      };
      const point = attempt(() => readPoint(key.manifestUri, published, nowMs, take));
      const manifest = attempt(() => published.read(key.manifestUri));
      const isLatest = Buffer.isBuffer(manifest) && hashOf(manifest) === key.manifestHash;
      return [key, { received, found, chain, point, isLatest }];
    }),
  );
}

const unused: SubmittedObject = { payloads: [], verdict: null, flaw: null };

function findCertificate({ uri, key }: CaCertificate, published: PublishedFiles): CaCertificate {
  const found = certificateAt(uri, published);
  if (found === null) throw new Rejected('withdrawn', `the parent does not publish ${uri}`);
  if (found.key.equals(key)) return found;
  throw new Rejected('withdrawn', `the parent's certificate ${uri} names another key`);
}

function flawOf(signer: Certificate | undefined, ca: Certificate, nowMs: number): string | null {
  if (signer?.issuerId !== ca.id) return "is not of the CA's key";
  if (signer.notAfterMs <= nowMs) return 'has expired';
  return signer.notBeforeMs > nowMs ? 'is not valid yet' : null;
}
