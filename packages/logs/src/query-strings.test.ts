import { expect, test } from '@jest/globals';
import { withoutQueryStrings } from './query-strings.ts';

test.each([
  [
    'request: "GET /a?t=1&u=2 HTTP/1.1", host: "b"',
    'request: "GET /a?[removed] HTTP/1.1", host: "b"',
  ],
  [
    'upstream: "https://a/?t=1", referrer: "/?t=2"',
    'upstream: "https://a/?[removed]", referrer: "/?[removed]"',
  ],
  ['upstream: "https://a/?u="b",&t=1", host: "b"', 'upstream: "https://a/?[removed]", host: "b"'],
  ['request: "GET /a?t=cut-off', 'request: "GET /a?[removed]'],
  [
    'rewritten data: "/a", args: "t=1", client: b',
    'rewritten data: "/a", args: "[removed]", client: b',
  ],
  ['upstream: "https://a/?", host: "b"', 'upstream: "https://a/?", host: "b"'],
  ['is it a directory? (2: No such file)', 'is it a directory? (2: No such file)'],
])('%s', (line, shown) => {
  expect(withoutQueryStrings(line)).toBe(shown);
  expect(withoutQueryStrings(shown)).toBe(shown);
});
