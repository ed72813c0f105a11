import { realpath } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { onVolume, paths } from '@krillmanager/core';
import { confinedFiles } from '@krillmanager/host';
import { parseKrillSecrets, secretValues } from '@krillmanager/krill-data/krill-secrets';
import { readSecretOfTerms } from '@krillmanager/machine/enrolment/enrolment-terms';
import type { Machine } from '@krillmanager/machine/machine';

/** Shorter texts would also match where they are no secret. */
const minSecretLength = 8;
/** A dead disk may never answer. */
const timeoutMs = 6000;

/**
 * The secrets of this cluster that cannot be recognised by their form, as far as this server has
 * them. No file with a private key is read.
 */
export async function knownSecrets(
  {
    local,
    files,
  }: {
    readonly local: Pick<Machine['local'], 'read'>;
    readonly files: Pick<Machine['files'], 'read'>;
  },
  brick: string = paths.brick,
): Promise<readonly string[]> {
  const inBrick = async (path: string) => confinedFiles(await realpath(brick)).read(path);
  const readings: readonly Promise<string | readonly string[] | null>[] = [
    files.read(onVolume.krillToken),
    // For when the volume does not answer.
    inBrick(onVolume.krillToken),
    files.read(onVolume.krillSecrets).then(valuesOf),
    inBrick(onVolume.krillSecrets).then(valuesOf),
    local.read(paths.joinSecret).then((text) => text?.split('\n') ?? null),
    readSecretOfTerms(local),
  ];
  const texts = await Promise.all(
    readings.map((reading) =>
      Promise.race([reading.catch(() => null), pause(timeoutMs, null, { ref: false })]),
    ),
  );
  const secrets = texts
    .flat()
    .map((text) => text?.trim() ?? '')
    .filter(({ length }) => length >= minSecretLength);
  return [...new Set(secrets)];
}

const valuesOf = (text: string | null) => secretValues(parseKrillSecrets(text ?? ''));
