/**
 * A signer is Krill's record of one place with keys: its own files, or an HSM. Krill uses a key only
 * through the signer that lists it, and recognises each signer by a key of its own.
 */

import { join } from 'node:path';
import { orWhenMissing } from '@krillmanager/host';
import { z } from 'zod';
import { listEntities } from '../cas.ts';
import { layout } from '../layout.ts';
import { listCommands, readStoredFile } from '../stored-json.ts';
import { keyId } from './key-file.ts';

export interface Signer {
  /** Below Krill's data directory. */
  readonly directory: string;
  readonly isHsm: boolean;
  readonly identityKey: string;
  readonly createdAtMs: number;
}

const firstCommand = z.object({
  time: z.string(),
  effect: z.object({
    init: z.object({
      signer_info: z.string(),
      signer_identity: z.object({ public_key: z.string() }),
    }),
  }),
});

/** The oldest first. @throws UnknownData */
export async function readSigners(data: string): Promise<readonly Signer[]> {
  const signers: Signer[] = [];
  for (const name of await listEntities(data, layout.signers)) {
    const directory = join(layout.signers, name);
    const file = join(directory, 'command-0.json');
    const command = await orWhenMissing(null, readStoredFile(data, file, firstCommand));
    if (command === null) continue;
    const { signer_info, signer_identity } = command.effect.init;
    signers.push({
      directory,
      isHsm: !signer_info.startsWith('OpenSSL'),
      identityKey: keyId(signer_identity.public_key),
      createdAtMs: Date.parse(command.time),
    });
  }
  return signers.toSorted((a, b) => a.createdAtMs - b.createdAtMs);
}

const signerCommand = z.object({
  effect: z.object({
    events: z
      .array(z.object({ KeyAdded: z.tuple([z.string(), z.string()]).optional() }))
      .optional(),
  }),
});

/** By the id of each key that this signer has made, the command that added it. @throws UnknownData */
export async function readAddedKeys(
  data: string,
  { directory }: Signer,
): Promise<ReadonlyMap<string, object>> {
  const commands = new Map<string, object>();
  for (const { file } of await listCommands(data, directory)) {
    const command = await readStoredFile(data, file, signerCommand);
    for (const { KeyAdded } of command.effect.events ?? [])
      if (KeyAdded) commands.set(KeyAdded[0], command);
  }
  return commands;
}
