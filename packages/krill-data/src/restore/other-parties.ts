import { readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { hourMs } from '@krillmanager/core';
import { runCommand } from '@krillmanager/host';
import { listCas } from '../cas.ts';
import { layout } from '../layout.ts';
import { readCaConfiguration, readCertifiedKeys } from '../read-ca.ts';
import { readRepository } from '../repository.ts';

/** The external parents, children and publishers that notice if Krill is restored to older data. */
export interface OtherParties {
  /** Its CAs that have, or once had, a parent elsewhere. */
  readonly withParents: readonly string[];
  readonly children: readonly string[];
  readonly publishers: readonly string[];
}

const parentAddress = /"service_uri":\s*"([^"]+)",\s*"parent_handle"/g;

/** @param address of the Krill that has this data, such as https://krill.example.net/ */
export async function findOtherParties(data: string, address: string): Promise<OtherParties> {
  const withParents = await findWithParentElsewhere(data, address);
  return { withParents, ...(await findDependents(data)) };
}

/** The publishers and children that `current` has, and the restored `data` lacks. None if `current` is damaged. */
export async function findGone(
  data: string,
  others: OtherParties,
  current: string,
): Promise<readonly string[]> {
  const currentDependents = await findDependents(current).catch(() => null);
  // A deleted CA leaves its publisher and its entry at the parent, which then look like those of a stranger.
  const cas = await listCas(data);
  const gone = (['children', 'publishers'] as const).flatMap((kind) =>
    (currentDependents?.[kind] ?? []).filter(
      (name) => !others[kind].includes(name) && !cas.includes(name),
    ),
  );
  return [...new Set(gone)];
}

/** The children and publishers that are not CAs of this Krill. It reads few files, so it is fast on the volume. */
async function findDependents(data: string): Promise<Omit<OtherParties, 'withParents'>> {
  const cas = await listCas(data);
  const [children, manifests] = [[], []] as [string[], string[]];
  for (const ca of cas) {
    children.push(...(await readCaConfiguration(data, ca)).children);
    manifests.push(...(await readCertifiedKeys(data, ca)).map(({ manifestUri }) => manifestUri));
  }
  const own = new Set([...cas, 'ta']);
  const publishers = [...((await readRepository(data))?.publishers ?? [])]
    .filter(([name, objects]) => !own.has(name) && !manifests.some((uri) => objects.has(uri)))
    .map(([name]) => name);
  return { children: children.filter((name) => !own.has(name)), publishers };
}

async function findWithParentElsewhere(data: string, address: string): Promise<readonly string[]> {
  const cas = await listCas(data);
  if (cas.length === 0) return [];
  const top = join(data, layout.cas);
  // Few files of a long history name a parent. Exit code 1: none does.
  const grep = ['grep', '--recursive', '--files-with-matches', '--null', '-F'] as const;
  const { stdout } = await runCommand([...grep, '"parent_handle"', top], {
    accept: [1],
    timeoutMs: hourMs,
  });
  const found = new Set<string>();
  for (const file of stdout.split('\0').slice(0, -1)) {
    const text = await readFile(file, 'latin1');
    if ([...text.matchAll(parentAddress)].some(([, uri]) => !uri?.startsWith(address)))
      found.add(basename(dirname(file)));
  }
  return cas.filter((ca) => found.has(ca));
}
