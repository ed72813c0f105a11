/* Docker gives a container copies of resolv.conf and /etc/hosts at its start, and never updates them. */
import type { Containers, HostFiles, NodeFacts, Role } from '@krillmanager/core';
import { ipOfHost, paths } from '@krillmanager/core';

interface ResolverPorts {
  readonly containers: Pick<Containers, 'list' | 'singletons'>;
  readonly local: Pick<HostFiles, 'read'>;
}

export const resolvConf = '/etc/resolv.conf';
export const hostsFile = '/etc/hosts';
/** Docker may take this one, if the server has systemd-resolved. */
const upstreamResolvConf = '/run/systemd/resolve/resolv.conf';

/** The services that resolve names: of parents, repositories or origins. */
const resolvingServices = { member: ['krill'], mirror: ['krillsync', 'nginx'] };

async function resolvingContainers(containers: ResolverPorts['containers'], role: Role) {
  const candidates = await (role === 'member' ? containers.singletons() : containers.list());
  return candidates.filter(
    ({ name, running }) => running && resolvingServices[role].includes(name),
  );
}

/** The name servers that a running service still uses, although the server no longer lists them. */
export async function findFormerResolvers(
  { containers, local }: ResolverPorts,
  dockerRoot: string,
  role: Role,
): Promise<NonNullable<NodeFacts['formerResolvers']>> {
  const resolversIn = async (file: string): Promise<readonly string[]> =>
    (await local.read(file))?.match(/(?<=^nameserver[ \t]+)[^\s#;]+/gm) ?? [];
  const hostResolvers = await resolversIn(resolvConf);
  // In both cases, Docker chooses other resolvers than the server's, also after a restart.
  const hasDockerDns = /"dns"\s*:/.test((await local.read(paths.dockerConfiguration)) ?? '');
  if (hostResolvers.length === 0 || hasDockerDns) return [];
  const validResolvers = [...hostResolvers, ...(await resolversIn(upstreamResolvConf))];
  const services = (await resolvingContainers(containers, role)).map(async ({ name, id }) => {
    const containerResolvers = await resolversIn(`${dockerRoot}/containers/${id}/resolv.conf`);
    return {
      service: name,
      addresses: containerResolvers.filter((address) => !validResolvers.includes(address)),
    };
  });
  return (await Promise.all(services)).filter(({ addresses }) => addresses.length > 0);
}

/** The names that a running service resolves otherwise than its server's /etc/hosts. */
export async function findStaleHosts(
  { containers, local }: ResolverPorts,
  dockerRoot: string,
  role: Role,
): Promise<NonNullable<NodeFacts['staleHosts']>> {
  const hostText = await local.read(hostsFile);
  const services = (await resolvingContainers(containers, role)).map(async ({ name, id }) => {
    const containerText = await local.read(`${dockerRoot}/containers/${id}/hosts`);
    // An empty file is just being written.
    if (!hostText || !containerText) return { service: name, names: [] };
    const [onHost, inContainer] = [addressesByName(hostText), addressesByName(containerText)];
    const names = [...new Set([...onHost.keys(), ...inContainer.keys()])];
    const staleNames = names.filter((each) => onHost.get(each) !== inContainer.get(each));
    return { service: name, names: staleNames };
  });
  return (await Promise.all(services)).filter(({ names }) => names.length > 0);
}

/** Without the names of loopback and of our own block, which no service asks for. */
function addressesByName(text: string): ReadonlyMap<string, string> {
  const entries = text.split('\n').flatMap((line) => {
    const [address = '', ...names] = line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/);
    return names
      .filter((name) => !/^(localhost|ip6-)/.test(name) && ipOfHost(name) === null)
      .map((name) => ({ name, address }));
  });
  return new Map(
    [...Map.groupBy(entries, ({ name }) => name)].map(([name, group]) => [
      name,
      [...new Set(group.map(({ address }) => address))].sort().join(),
    ]),
  );
}
