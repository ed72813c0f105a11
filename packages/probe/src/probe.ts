import type { SecureContext } from 'node:tls';
import { familyOf, type Ip, isIp, messageOf, parseIp } from '@krillmanager/core';
import { resolveName } from '@krillmanager/host';
import { type Manifest, notificationReader } from '@krillmanager/rrdp/client-reader';
import type { AddressResult } from './address-result.ts';
import { askOverRrdp, lastModified, type Notified, type RrdpResult } from './ask-over-rrdp.ts';
import { askOverRsync } from './ask-over-rsync.ts';
import { compareResults, newestOf } from './compare-results.ts';
import { type Client, fetchFrom } from './fetch-from-address.ts';
import { readContent } from './read-content.ts';

interface Target {
  readonly uri: string;
  /** Where to ask over rsync; absent: the server that the objects' URIs name. */
  readonly rsync?: string | undefined;
  /** The cluster's nodes, if this server is one of them. */
  readonly nodes?: readonly Ip[];
  /** Anycast or floating addresses. Each leads to one node at a time, so all nodes are asked beside it. */
  readonly serviceAddresses?: readonly Ip[];
  readonly trust: SecureContext;
}

export type ProbeResult = Awaited<ReturnType<typeof probe>>;

const timeoutMs = 30_000;

/** Fetches as a relying party does, from every address of the names. */
export async function probe(
  { uri, rsync, nodes = [], serviceAddresses = [], trust }: Target,
  resolve: typeof resolveName = resolveName,
) {
  const client = { trust, stop: AbortSignal.timeout(timeoutMs) };
  const source = { uri, read: notificationReader(uri) };
  const withNodes = (addresses: readonly string[]): readonly string[] =>
    serviceAddresses.some((ip) => addresses.includes(ip))
      ? [...new Set([...addresses, ...nodes])]
      : addresses;
  const rrdpName = await lookUp(new URL(uri).hostname, resolve);
  const answers = await Promise.all(
    withNodes(rrdpName.addresses).map((address) => askOverRrdp(address, source, client)),
  );
  const overRrdp = await compareResults(answers, (address, url) =>
    publishedAt(address, url, client),
  );
  const content = await contentOf(overRrdp, client);
  const rsyncUri = rsync ?? content.sample?.uri ?? content.anyUri;
  const rsyncName =
    rsyncUri === undefined ? null : await lookUp(new URL(rsyncUri).hostname, resolve);
  const server = {
    port: rsyncUri === undefined ? '' : new URL(rsyncUri).port,
    sample: content.sample,
  };
  const overRsync = await Promise.all(
    withNodes(rsyncName?.addresses ?? []).map((address) =>
      askOverRsync(address, server, client.stop),
    ),
  );
  const names = [rrdpName, ...(rsyncName === null ? [] : [rsyncName])];
  const results = [...overRrdp, ...overRsync];
  const problems = new Set([
    ...names.flatMap((name) => [...name.problems, ...missingNodes(name, nodes)]),
    ...content.problems,
    ...(results.length > 0 && results.every(isUnreachable) ? ['no address could be asked'] : []),
  ]);
  return {
    ok: problems.size === 0 && results.every((result) => result.problems.length === 0),
    uri,
    names: names.map(({ name, addresses, ms }) => ({ name, addresses, ms })),
    /** When the first manifest ends that is valid now; null if that is unknown. */
    validUntil: content.validUntil,
    addresses: results.map(summary),
    /** Problems of names and content. Each address also has its own. */
    problems: [...problems],
    /** What was not checked, and advice. */
    notes: [
      ...content.notes,
      ...(rsyncUri === undefined ? [noRsync] : []),
      ...new Set(names.flatMap(missingFamilies)),
      ...natNotes(overRrdp, nodes),
    ],
  };
}

const noRsync = 'rsync is not checked, because no manifest names its server: give it with --rsync';

/** No answer and no problem: this machine has no route to the address, or cannot ask it. */
const isUnreachable = ({ ms, problems }: AddressResult): boolean =>
  ms === null && problems.length === 0;

/** A node that asks for the public address of a node needs hairpin NAT, which many providers lack. */
function natNotes(results: readonly AddressResult[], nodes: readonly string[]): readonly string[] {
  const silentAddresses = results
    .filter(({ address, ms, problems }) => ms === null && problems[0] && !nodes.includes(address))
    .map(({ address }) => address);
  if (nodes.length === 0 || silentAddresses.length === 0) return [];
  return [
    `if NAT translates ${silentAddresses.join(', ')} to your nodes, it may lack hairpinning, so that only clients outside get an answer: run "krillmanager probe URL" on a machine outside`,
  ];
}

async function lookUp(name: string, resolve: typeof resolveName) {
  const startedAt = performance.now();
  const [addresses, why] = await resolve(name).then(
    (found) => [[...new Set(found)], 'no answer in time'] as const,
    (error: unknown) => [[], messageOf(error)] as const,
  );
  const problems = addresses.length > 0 ? [] : [`there is no address for ${name}: ${why}`];
  return { name, addresses, problems, ms: Math.round(performance.now() - startedAt) };
}

type LookedUp = Awaited<ReturnType<typeof lookUp>>;

function missingFamilies({ name, addresses }: LookedUp): readonly string[] {
  const families = new Set(addresses.filter(isIp).map(parseIp).map(familyOf));
  if (isIp(name) || families.size !== 1) return [];
  const [record, family] = families.has('ipv4') ? ['AAAA', 'IPv6'] : ['A', 'IPv4'];
  return [
    `this server finds no ${record} record for ${name}: relying parties with only ${family} cannot reach it`,
  ];
}

/** The nodes that DNS omits. A name without any node of a family leads to a service address, a balancer or a CDN. */
function missingNodes({ name, addresses }: LookedUp, nodes: readonly Ip[]): readonly string[] {
  const found = addresses.filter(isIp).map(parseIp);
  const families = found.filter((ip) => nodes.includes(ip)).map(familyOf);
  return nodes
    .filter((node) => families.includes(familyOf(node)) && !found.includes(node))
    .map((node) => `DNS does not point to ${node}: add this node's address to ${name}`);
}

interface ContentResult {
  readonly validUntil: string | null;
  readonly sample: Manifest | null;
  readonly anyUri?: string | undefined;
  readonly problems: readonly string[];
  readonly notes: readonly string[];
}

/** The content of the newest notification. All addresses are compared with that one. */
async function contentOf(results: readonly RrdpResult[], client: Client): Promise<ContentResult> {
  const nothing = { validUntil: null, sample: null, notes: [] };
  const newest = newestOf(results);
  if (newest === null) return { ...nothing, problems: [] };
  const { address, notified } = newest;
  try {
    const { isExpired, ...content } = await readContent(address, notified, client);
    const expired = 'all manifests have expired: relying parties ignore the content';
    const why =
      content.anyUri === undefined ? 'no manifest was found' : 'the snapshot is too large';
    const notes =
      content.validUntil === null && !isExpired
        ? [`whether the content has expired is not checked: ${why}`]
        : [];
    return { ...content, notes, problems: isExpired ? [expired] : [] };
  } catch (error) {
    return { ...nothing, problems: [`${address}: ${messageOf(error)}`] };
  }
}

const publishedAt = (address: string, url: string, client: Client): Promise<number | null> =>
  fetchFrom(address, { url, method: 'HEAD' }, client, async () => null).then(
    ({ status, headers }) => (status === 200 ? lastModified(headers) : null),
    () => null,
  );

function summary(result: AddressResult & { readonly notified?: Notified | null }) {
  const { address, transport, problems, notes, publishedMs, notified, ...details } = result;
  return {
    address,
    transport,
    ok: problems.length === 0,
    session: notified?.session ?? null,
    serial: notified?.serial ?? null,
    publishedAt: publishedMs === null ? null : new Date(publishedMs).toISOString(),
    ageSeconds: publishedMs === null ? null : Math.round((Date.now() - publishedMs) / 1000),
    problems,
    notes,
    ...details,
  };
}
