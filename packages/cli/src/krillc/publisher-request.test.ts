import { expect, test } from '@jest/globals';
import { explainRequest, whyNotEnrolled } from './publisher-request.ts';

const request = `<?xml version="1.0"?>
<publisher_request xmlns="http://www.hactrn.net/uris/rpki/rpki-setup/" version="1" publisher_handle="a">
  <publisher_bpki_ta>MIIB
  AA==</publisher_bpki_ta>
</publisher_request>
`;

test.each<[string, string | Buffer]>([
  ['<referral>', request.replace('</publisher_r', '<referral referrer="u">ZXhh</referral>$&')],
  ['publisher_handle "example.net"', request.replace('"a"', '"example.net"')],
  ['is a <child_request>', request.replaceAll('publisher_', 'child_')],
  ['UTF-16', Buffer.from(`\ufeff${request}`, 'utf16le')],
  ['text around', `Hello,\n${request}`],
  ['incomplete', request.slice(0, -5)],
  ['not ASCII', request.replace(' publisher_handle', '\u00a0publisher_handle')],
  ['only Base64', request.replace('MIIB', '-----BEGIN CERTIFICATE-----\nMIIB')],
  ['version="1"', request.replace('"1"', '"2"')],
])('a request that krillc calls malformed is explained: %s', (text, content) => {
  expect(explainRequest(Buffer.from(content))).toContain(text);
});

test('a sound request is not blamed', () => {
  expect(explainRequest(Buffer.from(`\ufeff${request}`))).toBeNull();
});

test.each([
  ['tax', [], null],
  ['ta', ['--request', 'ta'], expect.stringContaining('whole repository')],
  ['ta', ['--publisher', 'ta'], null],
  ['a/b', ['--publisher=a/b'], expect.stringContaining('a/b has a slash')],
])('the enrolment of %s with %j', (handle, argv, refusal) => {
  const body = Buffer.from(JSON.stringify({ publisher_handle: handle }));
  expect(whyNotEnrolled('/api/v1/pubd/publishers', body, argv)).toEqual(refusal);
});
