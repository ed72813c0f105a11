/**
 * A signer is Krill's record of a key store. If its identity key is missing, Krill registers a second signer, which
 * lists no key. Once the missing key is back, Krill may take either signer, and cannot use the keys of the other.
 *
 * Invariant: a signer is removed only after the remaining one lists all its keys.
 */
import { rename } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { writeDurably } from '@krillmanager/host';
import { hasIntactKey } from '../keys/keys-in-use.ts';
import { readAddedKeys, readSigners, type Signer } from '../keys/signers.ts';
import { layout } from '../layout.ts';
import { listCommands } from '../stored-json.ts';
import type { OnRepair } from './tidy-data.ts';

/** Leaves one signer for all key files: the oldest that has its own key. Call it before Krill starts. */
export async function mergeSigners(
  data: string,
  signal: AbortSignal,
  onRepair?: OnRepair,
): Promise<void> {
  const signers = (await readSigners(data)).filter(({ isHsm }) => !isHsm);
  if (signers.length < 2) return;
  const isUsable = await Promise.all(signers.map((each) => hasIntactKey(data, each.identityKey)));
  const target = signers[isUsable.indexOf(true)];
  if (target === undefined) return;
  for (const signer of signers.filter((each) => each !== target)) {
    await copyKeyList(data, signer, target, signal);
    signal.throwIfAborted();
    const leftover = join(data, layout.temporary, `signer-${basename(signer.directory)}`);
    await rename(join(data, signer.directory), leftover);
    onRepair?.(`the second signer ${signer.directory}`);
  }
}

async function copyKeyList(data: string, source: Signer, target: Signer, signal: AbortSignal) {
  const listedKeys = await readAddedKeys(data, target);
  let version = (await listCommands(data, target.directory)).at(-1)?.number ?? 0;
  for (const [id, command] of await readAddedKeys(data, source)) {
    if (listedKeys.has(id)) continue;
    version += 1;
    const text = JSON.stringify({ ...command, handle: basename(target.directory), version });
    const file = join(data, target.directory, `command-${version}.json`);
    await writeDurably(file, text, { mode: 0o600, signal });
  }
}
