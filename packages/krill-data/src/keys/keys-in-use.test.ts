import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { mergeSigners } from '../start/merge-signers.ts';
import { newKey } from '../testing/sample-keys.ts';
import { put, root } from '../testing/test-directory.ts';
import { checkKeys } from './keys-in-use.ts';
import { readAddedKeys, readSigners } from './signers.ts';

const keys = {
  ...{ signer: newKey(), repository: newKey(), proxy: newKey(), anchorId: newKey() },
  ...{ anchor: newKey(), identity: newKey(), pending: newKey(), former: newKey() },
};
const time = '2027-01-01T00:00:00Z';
const first = (init: object) => ({ time, effect: { init } });
const later = (...events: object[]) => ({ time, effect: { events } });
const identityOf = ({ publicKey }: { publicKey: string }) => ({ public_key: publicKey });
const signer = (info: string, key: { publicKey: string }) =>
  first({ signer_info: info, signer_identity: identityOf(key) });
const added = ({ id }: { id: string }) => later({ KeyAdded: [id, id] });

const state = {
  'signers/a/command-0.json': signer('OpenSSL Soft Signer', keys.signer),
  'signers/a/command-1.json': added(keys.identity),
  'pubd/0/command-0.json': first({ id_cert: identityOf(keys.repository) }),
  'ta_proxy/ta/command-0.json': first({ id: identityOf(keys.proxy) }),
  'ta_signer/ta/command-0.json': first({
    id: identityOf(keys.anchorId),
    ta_cert_details: { cert: { key: keys.anchor.publicKey } },
  }),
  'cas/ca/command-0.json': first({ id: { cert: identityOf(keys.identity) } }),
  'cas/ca/command-1.json': later(
    { type: 'resource_class_added', resource_class_name: '0', pending_key: keys.former.id },
    { type: 'resource_class_removed', resource_class_name: '0' },
    {
      type: 'key_roll_pending_key_added',
      resource_class_name: '1',
      pending_key_id: keys.pending.id,
    },
  ),
};

async function dataWith(more: Record<string, object> = {}): Promise<string> {
  await put('data', { ...state, ...more });
  for (const directory of ['keys', '.tmp']) mkdirSync(join(root, 'data', directory));
  for (const { id, text } of Object.values(keys)) writeFileSync(join(root, 'data/keys', id), text);
  return join(root, 'data');
}

test.each([
  ['signer', { owner: 'signer' }],
  ['repository', { owner: 'repository' }],
  ['proxy', { owner: 'trust-anchor' }],
  ['anchorId', { owner: 'trust-anchor' }],
  ['anchor', { owner: 'trust-anchor' }],
  ['identity', { owner: 'ca', ca: 'ca' }],
  ['pending', { owner: 'ca', ca: 'ca' }],
  ['former', null],
] as const)('the key "%s", damaged or gone, is reported as %j', async (name, owner) => {
  const [data, { id, damagedText }] = [await dataWith(), keys[name]];
  const missingKeys = owner === null ? [] : [{ id, ...owner }];
  writeFileSync(join(data, 'keys', id), damagedText);
  expect(await checkKeys(data, false)).toEqual({ missingKeys, hsmKeys: [] });
  rmSync(join(data, 'keys', id));
  expect(await checkKeys(data, true)).toEqual({ missingKeys, hsmKeys: [] });
});

test("a key that an HSM has made needs no file, unless the HSM's signer is not configured", async () => {
  const data = await dataWith({
    'signers/hsm/command-0.json': signer('PKCS#11 Signer', newKey()),
    'signers/hsm/command-1.json': added(keys.pending),
  });
  rmSync(join(data, 'keys', keys.pending.id));
  const inHsm = [{ id: keys.pending.id, owner: 'ca', ca: 'ca' }];
  expect(await checkKeys(data, true)).toEqual({ missingKeys: [], hsmKeys: inHsm });
  expect(await checkKeys(data, false)).toEqual({ missingKeys: inHsm, hsmKeys: [] });
});

test.each([
  ['is back', 'a'],
  ['is lost', 'b'],
])(
  'if the key of the first of two signers %s, only %s stays, with all keys',
  async (fate, name) => {
    const data = await dataWith({
      'signers/b/command-0.json': {
        ...signer('OpenSSL', keys.former),
        time: '2027-02-02T00:00:00Z',
      },
      'signers/b/command-1.json': added(keys.pending),
    });
    if (fate === 'is lost') rmSync(join(data, 'keys', keys.signer.id));
    await mergeSigners(data, new AbortController().signal);
    expect(readdirSync(join(data, 'signers'))).toEqual([name]);
    const commands = await readAddedKeys(data, (await readSigners(data))[0] as never);
    expect(new Set(commands.keys())).toEqual(new Set([keys.identity.id, keys.pending.id]));
    expect([...commands.values()].at(-1)).toMatchObject({ handle: name, version: 2 });
  },
);
