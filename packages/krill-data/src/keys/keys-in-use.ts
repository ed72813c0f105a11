/** The private keys that Krill's state refers to. Former keys stay in its directory, and do not count. */
import { join } from 'node:path';
import type { KrillKey } from '@krillmanager/core';
import { orWhenMissing, readText } from '@krillmanager/host';
import { z } from 'zod';
import { listCas } from '../cas.ts';
import { layout } from '../layout.ts';
import {
  type CaConfiguration,
  type CertifiedKey,
  readCaConfiguration,
  readCertifiedKeys,
} from '../read-ca.ts';
import { readStoredFile } from '../stored-json.ts';
import { isIntactKey, keyId } from './key-file.ts';
import { readAddedKeys, readSigners } from './signers.ts';

export interface CaKeys extends Pick<CaConfiguration, 'identityKey' | 'pendingKeys'> {
  readonly handle: string;
  readonly keys: readonly CertifiedKey[];
}

/**
 * @param hasHsm without one, a key that an HSM has made is of no use, and counts as missing
 * @param knownCas spares a caller that has read the CAs a second reading
 * @returns the keys in use that lack an intact file, and those that need none
 * @throws UnknownData
 */
export async function checkKeys(data: string, hasHsm: boolean, knownCas?: readonly CaKeys[]) {
  const signers = await readSigners(data);
  const hsmKeyIds = new Set<string>();
  for (const signer of signers.filter(({ isHsm }) => isHsm && hasHsm))
    for (const id of (await readAddedKeys(data, signer)).keys()) hsmKeyIds.add(id);
  const keysInUse: readonly KrillKey[] = [
    ...signers.flatMap(({ isHsm, identityKey: id }) =>
      isHsm ? [] : { id, owner: 'signer' as const },
    ),
    ...(await readServiceKeys(data)),
    ...(knownCas ?? (await readCaKeys(data))).flatMap(keysOfCa),
  ];
  const missingKeys: KrillKey[] = [];
  for (const key of keysInUse)
    if (!hsmKeyIds.has(key.id) && !(await hasIntactKey(data, key.id))) missingKeys.push(key);
  return { missingKeys, hsmKeys: keysInUse.filter(({ id }) => hsmKeyIds.has(id)) };
}

export const hasIntactKey = async (data: string, id: string): Promise<boolean> =>
  isIntactKey(id, await orWhenMissing('', readText(join(data, layout.keys, id))));

async function readCaKeys(data: string): Promise<readonly CaKeys[]> {
  const cas: CaKeys[] = [];
  for (const handle of await listCas(data)) {
    const { identityKey, pendingKeys } = await readCaConfiguration(data, handle);
    cas.push({ handle, identityKey, pendingKeys, keys: await readCertifiedKeys(data, handle) });
  }
  return cas;
}

function keysOfCa({ handle, keys, pendingKeys, identityKey }: CaKeys): readonly KrillKey[] {
  const ids = new Set([...keys.map(({ id }) => id), ...pendingKeys.values(), identityKey]);
  // A CA whose creation was interrupted has no identity.
  ids.delete('');
  return [...ids].map((id) => ({ id, owner: 'ca', ca: handle }));
}

const identity = z.object({ public_key: z.string() });
const firstCommand = z.object({
  effect: z.object({
    init: z.object({
      id: identity.optional(),
      id_cert: identity.optional(),
      ta_cert_details: z.object({ cert: z.object({ key: z.string() }) }).optional(),
    }),
  }),
});

/** Their first commands have their keys, which never change. */
const services = [
  [layout.publishers, 'repository'],
  [join(layout.anchorProxy, 'ta'), 'trust-anchor'],
  [layout.anchorSigner, 'trust-anchor'],
] as const;

async function readServiceKeys(data: string): Promise<readonly KrillKey[]> {
  const keys: KrillKey[] = [];
  for (const [directory, owner] of services) {
    const file = join(directory, 'command-0.json');
    const command = await orWhenMissing(null, readStoredFile(data, file, firstCommand));
    const { id, id_cert, ta_cert_details } = command?.effect.init ?? {};
    for (const publicKey of [id?.public_key, id_cert?.public_key, ta_cert_details?.cert.key])
      if (publicKey !== undefined) keys.push({ id: keyId(publicKey), owner });
  }
  return keys;
}
