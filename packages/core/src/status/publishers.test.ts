import { expect, test } from '@jest/globals';
import { type AssessedPublisher, publisherAdvice } from './publishers.ts';

const expired: AssessedPublisher = {
  name: 'a',
  state: 'expired',
  origin: 'remote',
  isOwn: false,
  objects: 3,
  bytes: 6000,
  manifests: { issuedAtMs: 1, expiresAtMs: 2, validUntilMs: 2 },
  refusal: null,
};

test.each<[Partial<AssessedPublisher>, RegExp]>([
  [{}, /remove --publisher a"$/],
  [{ name: '-x' }, /remove --publisher=-x"$/],
  [{ manifests: { issuedAtMs: 3, expiresAtMs: 2, validUntilMs: 4 } }, /it has a newer one/],
  [{ state: 'empty', manifests: null }, /without a manifest/],
  [{ state: 'empty', manifests: null, objects: 0 }, /^null$/],
])('the advice for %j', (changes, advice) => {
  expect(String(publisherAdvice({ ...expired, ...changes }))).toMatch(advice);
});
