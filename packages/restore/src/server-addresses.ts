import { type Configuration, count, type Ip } from '@krillmanager/core';

/** The servers that replace those of a backup. */
export interface NewServers {
  readonly count: number;
  /** All their addresses. */
  readonly addresses: readonly Ip[];
  readonly arbiter: Ip | null;
}

/** The keys of a backup that describe its nodes are replaced. All other addresses stay. */
export function withNewServers(
  { nodes: _, managers, storage: { arbiter: __, ...storage }, ...otherKeys }: Configuration,
  { count: nodeCount, arbiter }: Omit<NewServers, 'addresses'>,
): Configuration {
  return {
    ...otherKeys,
    storage: { ...storage, ...(arbiter !== null && { arbiter }) },
    ...(managers !== undefined && managers <= nodeCount && { managers }),
  };
}

/** What `withNewServers` drops, and which keys still have the address of a lost server. */
export function describeNewServers(
  former: Configuration,
  formerNodes: readonly Ip[],
  servers: Omit<NewServers, 'arbiter'>,
): readonly string[] {
  const adapted = withNewServers(former, { ...servers, arbiter: null });
  const { arbiter } = former.storage;
  const lost = formerNodes.filter((ip) => !servers.addresses.includes(ip));
  const values = Object.entries(adapted).flatMap(([section, keys]) =>
    Object.entries(Object(keys)).map(([key, value]) => [`${section}.${key}`, value] as const),
  );
  return [
    ...(arbiter !== undefined && servers.count < 3
      ? [`storage.arbiter: ${arbiter} is dropped: an arbiter needs three servers`]
      : []),
    ...(former.managers === adapted.managers
      ? []
      : [
          `managers: ${former.managers} is dropped: too many for ${count(servers.count, 'server')}`,
        ]),
    ...values.flatMap(([key, value]) =>
      lost
        .filter((ip) => addressesIn(value).includes(ip))
        .map((ip) => `${key} keeps ${ip}, the address of a former server: check it afterwards`),
    ),
  ];
}

/** All that looks like an IPv4 or IPv6 address, also in a URL or in lines for NGINX. */
const addressesIn = (value: unknown): readonly string[] =>
  (JSON.stringify(value) ?? '')
    .replaceAll(/\\[nt]/g, ' ')
    .toLowerCase()
    .match(/\d+(?:\.\d+){3}|(?:[\da-f]*:){2,}[\da-f]*/g) ?? [];
