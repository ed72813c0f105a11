/**
 * Finds two problems in a CA's keys: a parent has changed their resources, or Krill cannot sign.
 *
 * Invariant: a certificate or manifest that could not be fetched is no evidence of either.
 *
 * For each key, `submitted` has the validator's input: Krill's copy of the certificate, the
 * parent's published one, and the publication point. `resultOf` gives the validator's verdict.
 */

import { containsAll } from '../resources.ts';
import { isoTime } from '../validate/publication-point.ts';
import type { Ca, ComparisonContext } from './classify-payloads.ts';

/**
 * Whether a parent publishes other resources than Krill knows of. The agent then makes Krill
 * contact the CA's parents.
 *
 * The answer is false if any of Krill's keys lacks a published certificate. That happens when
 * Krill's data is from before a key rollover: the parent has then certified a key that Krill does
 * not know. At the next contact, Krill would have that key revoked, and it may be the CA's only
 * certified one.
 */
export function hasParentChangedResources(
  { keys }: Ca,
  { submitted, resultOf }: ComparisonContext,
): boolean {
  const certificatePairs = keys.flatMap((key) => {
    const { publishedCert, krillCert } = submitted.get(key) ?? {};
    const isLost = ['revoked', 'withdrawn'].includes(resultOf(key).rejected?.reason ?? '');
    if (!publishedCert || !krillCert || publishedCert instanceof Error || isLost) return [];
    return [{ publishedCert, krillCert }];
  });
  const isEveryKeyPublished = certificatePairs.length === keys.length;
  if (!isEveryKeyPublished) return false;
  return certificatePairs.some(({ publishedCert, krillCert }) => {
    const hasSameResources =
      containsAll(publishedCert.resources, krillCert.resources) &&
      containsAll(krillCert.resources, publishedCert.resources);
    // An older certificate only means that the parent has yet to publish the one that Krill has.
    const isPublicationCurrent = publishedCert.notBeforeMs >= krillCert.notBeforeMs;
    return isPublicationCurrent && !hasSameResources;
  });
}

export function whyCannotSign(
  { keys, identityKey }: Ca,
  context: ComparisonContext,
): string | null {
  // `identityKey` is empty if none was found in the CA's stored state.
  const lostKeyId = [...keys.map(({ id }) => id), identityKey].find(
    (id) => id !== '' && !context.canSign(id),
  );
  if (lostKeyId !== undefined) return `Krill does not have its key ${lostKeyId}`;
  const firstExpiryMs = Math.min(
    ...keys.flatMap((key) => {
      const point = context.submitted.get(key)?.point;
      const isPublished = point !== undefined && !(point instanceof Error);
      // Both Krill's latest manifest and the published one count.
      return isPublished ? [key.manifestEndsMs, point.endsMs] : [key.manifestEndsMs];
    }),
  );
  // A working Krill would already have renewed a manifest that expires before `lateBeforeMs`.
  if (firstExpiryMs >= context.lateBeforeMs) return null;
  return `its next manifest is late: the present one expires at ${isoTime(firstExpiryMs)}`;
}
