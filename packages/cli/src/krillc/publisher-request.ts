/** Checks `krillc pubserver publishers add`: Krill accepts harmful handles, and refuses bad XML without a reason. */

import { encodingOf, printable } from '@krillmanager/core';

const renameHint = 'Give it another name with --publisher NAME';

/**
 * Why this call of krillc must not reach Krill; null if it may.
 * @param argv krillc's arguments. "--publisher ta" among them is the operator's consent
 */
export function whyNotEnrolled(path: string, body: Buffer, argv: readonly string[]): string | null {
  if (!path.endsWith('/api/v1/pubd/publishers') || body.length === 0) return null;
  const handle = String(JSON.parse(body.toString('utf8')).publisher_handle);
  if (handle.includes('/'))
    return `the handle ${handle} has a slash, so it could not publish. ${renameHint}`;
  if (handle !== 'ta' || argv.some((word) => /^(-p|--publisher(=|$))/.test(word))) return null;
  return `the handle ta could write into the whole repository. ${renameHint}, or confirm your own trust anchor with --publisher ta`;
}

/** What krillc means by "malformed XML"; null if no usual cause is found. */
export function explainRequest(bytes: Uint8Array): string | null {
  if (encodingOf(bytes) !== 'utf-8')
    return 'is in UTF-16: convert it with "iconv -f UTF-16 -t UTF-8"';
  const xml = new TextDecoder()
    .decode(bytes)
    .replaceAll(/<\?[^<>]*>|<!--[^<>]*>/g, '')
    .trim();
  // The root element's name, without a namespace prefix, and its attributes.
  const [, root, attributes = ''] = /^<(?:\w+:)?(\w{1,50})([^>]*)/.exec(xml) ?? [];
  if (root === undefined || !xml.endsWith('>'))
    return 'is incomplete, or has text around its XML: keep only the whole <publisher_request>';
  if (root !== 'publisher_request')
    return `is a <${root}>: ask for the <publisher_request>, in Krill from "krillc repo request"`;
  if (/<(\w+:)?referral\b/.test(xml))
    return 'has a <referral>, which Krill does not support: delete that element. The publisher gets its own directory';
  const [, , handle = ''] = /publisher_handle\s*=\s*(["'])(.*?)\1/s.exec(attributes) ?? [];
  if (!/^[-\w/\\]{1,255}$/.test(handle))
    return `has the publisher_handle "${printable(handle.slice(0, 60))}": change it to 255 letters, digits, "-" and "_" at most`;
  if (/[^\t-~]/.test(xml))
    return 'has a character that is not ASCII, such as a no-break space: replace it';
  if (!/bpki_ta[^<>]{0,200}>[\sA-Za-z\d+/=]+<\/(\w+:)?publisher_bpki_ta/.test(xml))
    return 'needs only Base64 in <publisher_bpki_ta>: delete all else there, such as "-----BEGIN" lines';
  const otherAttributes = attributes.replaceAll(
    /\b(xmlns[:\w]{0,50}|publisher_handle|tag)\s*=\s*("[^"]*"|'[^']*')/g,
    '',
  );
  return /^version\s*=\s*["']1["']$/.test(otherAttributes.trim())
    ? null
    : 'needs version="1", and no other attributes than publisher_handle and tag (RFC 8183): correct them';
}
