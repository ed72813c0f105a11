import { children, readElement, readTime, signedContent, tags } from './der.ts';

/**
 * The nextUpdate of a manifest (RFC 9286, 4.2), in seconds since 1970. After that, relying parties
 * reject the manifest and all objects that it lists. Undefined if it cannot be read.
 */
export const manifestNextUpdate = (object: Buffer): number | undefined =>
  manifestTimes(object)?.nextUpdate;

/** Both in seconds since 1970. */
export interface ManifestTimes {
  readonly thisUpdate: number;
  readonly nextUpdate: number;
}

export function manifestTimes(object: Buffer): ManifestTimes | undefined {
  const der = signedContent(object)?.content;
  const manifest = der && readElement(der, 0, der.length);
  if (!manifest) return undefined;
  const fields = children(der, manifest, 4);
  // The version, [0], is present only if it is not the default.
  const timeIndex = fields[0]?.tag === tags.context0 ? 2 : 1;
  const thisUpdate = readTime(der, fields[timeIndex]);
  const nextUpdate = readTime(der, fields[timeIndex + 1]);
  if (thisUpdate === undefined || nextUpdate === undefined) return undefined;
  return { thisUpdate, nextUpdate };
}
