import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Domains, usualSettings } from '@krillmanager/core';
import { orWhenMissing } from '@krillmanager/host';
import { listEntities } from '../cas.ts';
import { layout } from '../layout.ts';

/** Krill's CAs record here where they publish, and where their parents are. */
const storesWithAddresses = [layout.cas, layout.anchorProxy];

/**
 * Rewrites Krill's former service URI in restored data to that of this cluster. A CA recognises by that URI that its
 * repository or parent is in the same Krill. Without the rewrite, it would reach neither.
 * @returns the former address, such as https://localhost:3000/; null if it is the same
 */
export async function moveService(
  data: string,
  domains: Domains,
  rsyncModule = usualSettings.uris.rsyncModule,
): Promise<string | null> {
  const address = `https://${domains.krill}/`;
  const cas = await directoriesOf(data);
  // Krill publishes to the address that it keeps beside a CA's objects.
  const records = [...cas, join(data, layout.caObjects)];
  const lookups = records.map((each) =>
    serviceOf(each, `rsync://${domains.rsync}/${rsyncModule}/`),
  );
  const found = (await Promise.all(lookups)).filter((each) => each !== null);
  // With a third party's repository, only the parents' records show the address.
  const addresses = found.length > 0 ? found : await parentServices(cas);
  const former = new Set(addresses.filter((each) => each !== address));
  if (former.size === 0) return null;
  for (const directory of records) {
    await changeFiles(directory, (text) =>
      text.replaceAll(service, (whole, before: string, at: string) =>
        former.has(at) ? `${before}${address}` : whole,
      ),
    );
  }
  return [...former][0] ?? null;
}

async function changeFiles(directory: string, change: (text: string) => string): Promise<void> {
  for (const name of await orWhenMissing([], readdir(directory))) {
    const before = await readFile(join(directory, name), 'latin1');
    const after = change(before);
    if (after !== before) await writeFile(join(directory, name), after, 'latin1');
  }
}

/** Others may still use the former address. A loopback address cannot have been used by others. */
export function describeMove(former: string | null, { krill }: Domains): readonly string[] {
  if (former === null || isLoopback(new URL(former).hostname)) return [];
  return [
    `CAs elsewhere that publish here, or have a parent here, know this Krill as ${former}: give them https://${krill}/, or form the cluster with the old name`,
  ];
}

const isLoopback = (name: string): boolean => /^(?:localhost|127\..+|\[::1\])$/.test(name);

async function directoriesOf(data: string): Promise<readonly string[]> {
  const found = storesWithAddresses.map(async (store) =>
    (await listEntities(data, store)).map((name) => join(data, store, name)),
  );
  return (await Promise.all(found)).flat();
}

/** The service URI that a CA's files name for the repository at `rsync`; null if the CA publishes elsewhere. */
async function serviceOf(ca: string, rsync: string): Promise<string | null> {
  for (const name of await orWhenMissing([], readdir(ca))) {
    const text = await readFile(join(ca, name), 'latin1');
    for (const [, base, address] of text.matchAll(contact)) {
      if (base?.startsWith(rsync)) return address ?? null;
    }
  }
  return null;
}

/** The addresses at which CAs know those parents that are in the same Krill. */
async function parentServices(cas: readonly string[]): Promise<readonly string[]> {
  const keys = new Set<string>();
  const parents: { readonly key: string; readonly address: string }[] = [];
  for (const ca of cas) {
    for (const name of await readdir(ca)) {
      const text = await readFile(join(ca, name), 'latin1');
      for (const [, key = ''] of text.matchAll(identity)) keys.add(key);
      for (const [, address = '', key = ''] of text.matchAll(parent))
        parents.push({ key, address });
    }
  }
  return parents.filter(({ key }) => keys.has(key)).map(({ address }) => address);
}

/** A CA's own key for messages, as Krill 0.16 stores it. */
const identity = /"id":\s*\{\s*"cert":\s*\{\s*"public_key":\s*"([^"]+)"/g;
/** A CA's record of a parent, with the address and the parent's key. */
const parent =
  /"service_uri":\s*"([^"]+?\/)rfc6492\/[^"]*",[^{}]*"id_cert":\s*\{\s*"public_key":\s*"([^"]+)"/g;

/** A CA's record of its repository, as Krill 0.16 stores it. */
const contact =
  /"sia_base":\s*"([^"]+)"[^{}]*\},\s*"server_info":\s*\{[^{}]*"service_uri":\s*"([^"]+?\/)rfc8181\//g;

/** The base of a service URI, before "rfc8181/" (a repository) or "rfc6492/" (a parent). */
const service = /("service_uri":\s*")([^"]+?\/)(?=rfc(?:8181|6492)\/)/g;
