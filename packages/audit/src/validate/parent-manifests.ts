/**
 * Checks the manifests of the parents outside this Krill, up to the trust anchor. Relying parties
 * reject a certificate unless its issuer's manifest is valid, and lists it and the CRL with their
 * hashes. A parent's other files are neither fetched nor checked: an RIR has tens of thousands.
 *
 * Invariant: a parent may publish between two fetches, and some files come from the cache. So a
 * mismatch counts only after the manifest, the CRL and the certificates were fetched again together.
 */

import { directoryOf, type PublishedFiles, Unverifiable } from '../fetch/published-files.ts';
import { embeddedCertificate, readCertificate } from '../read-objects.ts';
import type { CaCertificate, Chain, ChainLink } from './chain.ts';
import { hashOf, readManifest } from './publication-point.ts';
import { attempt, type Outcome, orThrow, Rejected } from './rejected.ts';
import type { Validator, Verdict } from './rpki-client.ts';

/** @param ownKeyIds the keys of Krill's CAs, whose manifests the audit checks with all their files */
export function openParentManifests(
  ownKeyIds: ReadonlySet<string>,
  published: PublishedFiles,
  validator: Validator,
  now: () => number,
) {
  // A thousand CAs may share one manifest and one CRL, each of megabytes.
  const manifestByUri = new Map<string, Outcome<ReturnType<typeof readManifest>>>();
  const hashByUri = new Map<string, string | null>();
  const verdictByUri = new Map<string, Verdict>();

  const manifestAt = (uri: string) => {
    const rejection = (why: string) => new Rejected('chain', `the parent's manifest ${uri} ${why}`);
    const read = () => attempt(() => readManifest(published.read(uri), now(), rejection));
    return orThrow(manifestByUri.getOrInsertComputed(uri, read));
  };

  const hashAt = (uri: string): string | null =>
    hashByUri.getOrInsertComputed(uri, () => {
      const der = published.read(uri);
      return der && hashOf(der);
    });

  /** @throws Rejected, Unverifiable */
  const assertListed = ({ certificate, issuer }: ChainLink): void => {
    const { manifestUri = '' } = issuer;
    const directory = directoryOf(manifestUri);
    const uris = filesOf(certificate);
    const strayUri = uris.find((uri) => directoryOf(uri) !== directory);
    // The parent has moved its repository, and relying parties may well find the file there.
    if (strayUri) throw new Unverifiable(`${strayUri} is not in the parent's publication point`);
    const { hashByName } = manifestAt(manifestUri);
    for (const uri of uris) {
      const hash = hashByName.get(uri.slice(directory.length));
      if (hash === hashAt(uri)) continue;
      const flaw = hash === undefined ? 'does not list' : 'has another hash for';
      const why = `the parent's manifest ${manifestUri} ${flaw} ${uri}`;
      if (hash !== undefined || uri !== certificate.uri) throw new Rejected('chain', why);
      // An issuer's certificate is found by a URI in its child, which may be outdated.
      throw ownKeyIds.has(certificate.id) ? new Rejected('withdrawn', why) : new Unverifiable(why);
    }
  };

  const isMismatch = (link: ChainLink): boolean =>
    attempt(() => assertListed(link)) !== undefined && isFetched(link.issuer.manifestUri);

  /** A server that does not answer is not asked twice. */
  const isFetched = (uri = ''): boolean => !(attempt(() => published.read(uri)) instanceof Error);

  /** A certificate that is no longer published has its verdict, so it needs no manifest. */
  const needsManifest = ({ certificate, issuer }: ChainLink): boolean =>
    !ownKeyIds.has(issuer.id) && typeof attempt(() => hashAt(certificate.uri)) === 'string';

  const fetchManifests = async (links: readonly ChainLink[]) => {
    const linksByManifest = Map.groupBy(
      links.filter(needsManifest),
      ({ issuer }) => issuer.manifestUri ?? '',
    );
    await published.fetch([...linksByManifest.keys()]);
    return linksByManifest;
  };

  const submitManifest = ({ certificate: issuer, submit }: Chain, crlUri?: string): Verdict => {
    const { manifestUri = '' } = issuer;
    return verdictByUri.getOrInsertComputed(manifestUri, () => {
      const { der } = manifestAt(manifestUri);
      // rpki-client looks for the issuer and the CRL under the URIs that the manifest names.
      const signer = readCertificate(embeddedCertificate(der));
      const crl = crlUri && published.read(crlUri);
      validator.place(signer?.issuerUri, issuer.der);
      if (crl) validator.place(signer?.crlUri, crl);
      return submit(manifestUri, der);
    });
  };

  const submitChain = ({ certificate, issuer }: Chain): (() => void) => {
    if (issuer === null || ownKeyIds.has(issuer.certificate.id)) return () => undefined;
    const assertIssuerListed = submitChain(issuer);
    const verdict = attempt(() => {
      assertListed({ certificate, issuer: issuer.certificate });
      return submitManifest(issuer, certificate.crlUri);
    });
    return () => {
      assertIssuerListed();
      const why = orThrow(verdict)();
      if (why === null) return;
      throw new Rejected('chain', `rpki-client rejects ${issuer.certificate.manifestUri}: ${why}`);
    };
  };

  return {
    /**
     * Fetches the chains and their manifests. After a mismatch, the chains are read a second time.
     * @returns the last result of `fetchChains`
     */
    async fetch<Chains extends { readonly links: readonly ChainLink[] }>(
      fetchChains: () => Promise<Chains>,
    ): Promise<Chains> {
      const chains = await fetchChains();
      const doubtfulUris = [...(await fetchManifests(chains.links))]
        .filter(([, links]) => links.some(isMismatch))
        .flatMap(([uri, links]) => [uri, ...links.flatMap((link) => filesOf(link.certificate))]);
      if (doubtfulUris.length === 0) return chains;
      await published.fetchAgain(doubtfulUris);
      manifestByUri.clear();
      hashByUri.clear();
      const currentChains = await fetchChains();
      await fetchManifests(currentChains.links);
      return currentChains;
    },

    /**
     * Submits the manifests above a certificate to rpki-client.
     * @returns a function to call after its run, which throws the highest manifest's fault
     */
    submit: submitChain,
  };
}

/** The files of a certificate that its issuer's manifest must list. */
const filesOf = ({ uri, crlUri }: CaCertificate): readonly string[] =>
  crlUri === undefined ? [uri] : [uri, crlUri];
