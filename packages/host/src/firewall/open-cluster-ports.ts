import { readFile } from 'node:fs/promises';
import {
  familyOf,
  type Ip,
  type PortRange,
  paths,
  readableToAll,
  serverPorts,
  UserError,
} from '@krillmanager/core';
import { hostFiles } from '../files/host-files.ts';
import { orWhenMissing } from '../files/read-text.ts';
import type { Argv } from '../programs/start-program.ts';
import { runCommand } from '../run.ts';
import { systemdUnits } from '../system/systemd-units.ts';
import type { FirewallRequest } from './firewall-record.ts';
import { admittedShare } from './foreign/admitted-share.ts';
import type { Packet } from './foreign/match-packet.ts';
import { type ForeignFirewalls, readForeignFirewalls } from './foreign/read-firewalls.ts';
import { formerMembersPort, nftRuleset, rangeText, type Scope, worldPorts } from './nft-ruleset.ts';

/** The changes for this machine, as a value that can also be printed. */
export interface FirewallPlan {
  /** The input of `nft -f -`. */
  readonly ruleset: string;
  /** Commands for the firewall that runs here, if there is one. */
  readonly commands: readonly Argv[];
  /** Chains of unknown firewalls that keep the ports closed. */
  readonly closed: readonly string[];
}

export async function planClusterPorts(
  scope: Scope,
  request: FirewallRequest,
): Promise<FirewallPlan> {
  const ruleset = nftRuleset(scope, request.ports, request.networks, request.former);
  if (request.isOwnTableOnly) return { ruleset, commands: [], closed: [] };
  const commands = await frontEndCommands(scope, request);
  const closed =
    commands.length > 0 ? [] : await stillClosed(await findClosingChains(), scope, request);
  return { ruleset, commands, closed };
}

/** Whether the product's table is loaded. A reboot or "nft flush ruleset" removes it. */
export async function hasClusterTable(): Promise<boolean> {
  const argv = ['nft', 'list', 'table', 'inet', 'krillmanager'] as const;
  return (await runCommand(argv, { accept: [1] })).exitCode === 0;
}

/** krillmanager-firewall.service loads it before the network starts. */
const bootFile = `${paths.told}/firewall.nft`;

/** @throws UserError if a program is missing or fails. */
export async function applyClusterPorts({ ruleset, commands }: FirewallPlan): Promise<void> {
  await runCommand(['nft', '-f', '-'], { input: ruleset });
  await hostFiles().write(bootFile, ruleset, readableToAll);
  for (const command of commands) await runCommand(command);
}

async function frontEndCommands(scope: Scope, request: FirewallRequest): Promise<readonly Argv[]> {
  const ufw = await orWhenMissing('', readFile('/etc/ufw/ufw.conf', 'utf8'));
  if (ufwEnabled(ufw)) return ufwCommands(scope, request);
  // Without systemd, firewalld does not run either.
  const hasFirewalld = await systemdUnits().isActive('firewalld.service');
  return hasFirewalld ? firewalldCommands(scope, request) : [];
}

async function findClosingChains(): Promise<readonly string[]> {
  try {
    return closingChains((await runCommand(['nft', '--json', 'list', 'chains'])).stdout);
  } catch (cause) {
    throw new UserError('the firewall of this machine cannot be read', {
      hint: 'run it as root; the program "nft" is in the package nftables',
      cause,
    });
  }
}

/** Leaves out the chains in which the operator has opened all ports. */
async function stillClosed(titles: readonly string[], scope: Scope, { ports }: FirewallRequest) {
  const firewalls = titles.length === 0 ? null : await readForeignFirewalls().catch(() => null);
  const admittingChains = firewalls === null ? [] : chainsThatAdmit(firewalls, scope, ports);
  return titles.filter((title) => !admittingChains.includes(title));
}

export function chainsThatAdmit(
  { chains, server: to }: ForeignFirewalls,
  scope: Scope,
  ports: FirewallRequest['ports'],
): readonly string[] {
  const peers = scope === 'world' ? [] : scope.filter((ip) => !to.addresses.includes(ip));
  const clients = to.addresses.map((ip) => ({ family: familyOf(ip), from: { allBut: peers } }));
  const servers =
    scope === 'world' ? clients : peers.map((from) => ({ family: familyOf(from), from }));
  const packets = (
    ranges: readonly PortRange[],
    senders: readonly Pick<Packet, 'family' | 'from'>[],
  ) =>
    ranges.flatMap(({ protocol, first, last = first }) =>
      senders.flatMap((sender) => [first, last].map((port) => ({ ...sender, protocol, port, to }))),
    );
  const needed = [...packets(worldPorts(ports), clients), ...packets(serverPorts(ports), servers)];
  return chains
    .filter((chain) => needed.every((each) => ['all', 'some'].includes(admittedShare(chain, each))))
    .map(({ title }) => title);
}

/** Admits a port to one address, or to all. */
type Change = (port: PortRange, peer?: Ip) => Argv;

/** The same rules for a firewall that denies all other traffic. All changes can be repeated. */
function changes(
  scope: Scope,
  { ports, gone, former = [] }: FirewallRequest,
  { add, remove }: { readonly add: Change; readonly remove: Change },
): readonly Argv[] {
  const internalPorts = serverPorts(ports);
  const forPeers = (change: Change, peers: readonly Ip[]) =>
    peers.flatMap((peer) => internalPorts.map((port) => change(port, peer)));
  const forServers =
    scope === 'world'
      ? internalPorts.map((port) => add(port))
      : [...forPeers(add, scope), ...internalPorts.map((port) => remove(port))];
  return [
    ...worldPorts(ports).map((port) => add(port)),
    ...forServers,
    ...forPeers(remove, gone),
    ...former.map((ip) => add(formerMembersPort, ip)),
  ];
}

/** For ufw. If a rule to delete does not exist, ufw reports that with exit code 0. */
export function ufwCommands(scope: Scope, request: FirewallRequest): readonly Argv[] {
  const rule = (port: PortRange, peer?: Ip): readonly string[] => {
    const range = rangeText(port, ':');
    if (peer === undefined) return ['allow', `${range}/${port.protocol}`];
    return ['allow', 'proto', port.protocol, 'from', peer, 'to', 'any', 'port', range];
  };
  return changes(scope, request, {
    add: (port, peer) => ['ufw', ...rule(port, peer)],
    remove: (port, peer) => ['ufw', '--force', 'delete', ...rule(port, peer)],
  });
}

/** Whether /etc/ufw/ufw.conf enables ufw. Its systemd unit is "active" in both cases. */
export const ufwEnabled = (conf: string): boolean => /^\s*ENABLED\s*=\s*["']?yes/im.test(conf);

/** For firewalld, in its default zone. */
export function firewalldCommands(scope: Scope, request: FirewallRequest): readonly Argv[] {
  const change =
    (verb: 'add' | 'remove'): Change =>
    (port, peer) => {
      const { protocol } = port;
      const range = rangeText(port);
      const option =
        peer === undefined
          ? `port=${range}/${protocol}`
          : `rich-rule=rule family="${familyOf(peer)}" source address="${peer}" port port="${range}" protocol="${protocol}" accept`;
      return ['firewall-cmd', '--permanent', '--quiet', `--${verb}-${option}`];
    };
  const all = changes(scope, request, { add: change('add'), remove: change('remove') });
  return [...all, ['firewall-cmd', '--reload']];
}

/** From `nft --json list chains`. "ip filter INPUT" also shows the policy of iptables. */
export function closingChains(json: string): readonly string[] {
  const { nftables }: { nftables: { chain?: Record<string, string> }[] } = JSON.parse(json);
  return nftables
    .flatMap(({ chain }) => (chain === undefined ? [] : [chain]))
    .filter(({ hook, policy }) => hook === 'input' && policy === 'drop')
    .filter(({ table }) => table !== 'krillmanager')
    .map(({ family, table, name }) => `${family} ${table} ${name}`);
}
