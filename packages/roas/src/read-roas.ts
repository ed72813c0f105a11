/** Reads what is configured from Krill's files. Krill need not run. */
import { rethrowAs } from '@krillmanager/core';
import {
  type DataWithBrick,
  listCas,
  readCaConfiguration,
  readPayloadCommands,
  readPreferringBrick,
} from '@krillmanager/krill-data';
import type { RoaPorts, RoaSource } from './ports.ts';
import { type Roa, storedRoa } from './roa.ts';

export const fileSource = (source: DataWithBrick): RoaSource => ({
  cas: () => listCas(source.data),
  roas: (ca) => readRoas(source, ca),
  aspas: async (ca) =>
    [...(await readCa(source, ca, 'ASPAs', readCaConfiguration)).aspas].map(
      ([customer, providers]) => ({ ca, customer, providers: [...providers] }),
    ),
  commands: (ca) => readCa(source, ca, 'commands', readPayloadCommands),
});

export async function openNodeSource(machine: Pick<RoaPorts, 'roaSources'>): Promise<RoaSource> {
  const sources = machine.roaSources();
  const [data, copy] = await Promise.all([sources.data(), sources.copy()]);
  return fileSource({ data, copy });
}

export async function readRoas(source: DataWithBrick, ca: string): Promise<readonly Roa[]> {
  const { roas, comments } = await readCa(source, ca, 'ROAs', readCaConfiguration);
  return [...roas].map((text) => storedRoa(ca, text, comments.get(text)));
}

const readCa = <T>(
  source: DataWithBrick,
  ca: string,
  what: string,
  read: (data: string, ca: string) => Promise<T>,
): Promise<T> =>
  readPreferringBrick(source, ca, (data) => read(data, ca)).catch(
    rethrowAs(
      `cannot read the ${what} of CA ${ca}`,
      'see "krillmanager status", or export them from an earlier backup',
    ),
  );
