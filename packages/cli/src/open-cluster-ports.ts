import { parseArgs } from 'node:util';
import {
  exitCodes,
  type HostFiles,
  type Ip,
  isIp,
  isNodeAddress,
  knownNetworks,
  loadRecord,
  messageOf,
  openSettings,
  type PortRange,
  parseIp,
  paths,
  servedPorts,
  serverPorts,
  settingsSchema,
  typedWord,
  UserError,
  usageError,
  usualSettings,
  wordsOfList,
} from '@krillmanager/core';
import {
  type Argv,
  applyClusterPorts,
  type FirewallPlan,
  type FirewallRecord,
  type FirewallScope,
  hostFiles,
  localStore,
  peersOf,
  planClusterPorts,
  rangeText,
  requireRoot,
  worldPorts,
  writeFirewallRecord,
} from '@krillmanager/host';

export interface CommandOutput {
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
}

const usage = `Usage: open-cluster-ports [--peers IP,IP… | --world] [--dry-run]

Opens the cluster's ports in this server's firewall. HTTP, HTTPS, rsync and the health checks
are open to everybody. The internal ports (Docker Swarm, GlusterFS, Krill and the agent) are open
to the nodes only. A master admits its slaves, and a slave the master that has its join secret.

  --peers IP,IP…  also admit these servers until this one is a member; may be repeated
  --world         open the internal ports to everybody, also on a member; use it only if
                  another firewall protects them
  --dry-run       print the rules, and change nothing
  --help          print this help

Each run replaces the rules of the previous one. At boot, the rules are loaded before the network
starts. Other nftables tables do not change.

Examples:
  open-cluster-ports
  open-cluster-ports --peers 10.0.0.2,10.0.0.3
  open-cluster-ports --world --dry-run
`;

/** @returns the exit code: 0 done, 1 failed or still closed, 2 wrong usage */
export async function runOpenClusterPorts(
  argv: readonly string[],
  output: CommandOutput,
): Promise<number> {
  try {
    const { help, dryRun, scope, keepOpen } = parse(argv);
    if (help) output.stdout(usage);
    else return await open({ scope, keepOpen }, dryRun, output);
    return exitCodes.ok;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    output.stderr(`✗ ${error.message}\n${error.hint === undefined ? '' : `  ${error.hint}\n`}`);
    return error.exitCode;
  }
}

async function open(record: FirewallRecord, dryRun: boolean, output: CommandOutput) {
  requireRoot('open-cluster-ports');
  const files = hostFiles();
  const { ports: services, networks, nodes } = await servicesHere(files);
  const scope = record.keepOpen ? 'world' : [...new Set([...nodes, ...peersOf(record)])];
  const plan = await planClusterPorts(scope, { ports: services, networks, gone: [] });
  const [world, internalPorts] = [worldPorts(services), serverPorts(services)];
  if (dryRun) output.stdout(planScript(plan));
  else {
    await applyClusterPorts(plan);
    await writeFirewallRecord(files, record);
    output.stderr(
      scope === 'world' ? openedToWorld(internalPorts) : openedTo(scope, world, internalPorts),
    );
  }
  if (plan.closed.length === 0) return exitCodes.ok;
  output.stderr(stillClosed(plan.closed, [...world, ...internalPorts]));
  return exitCodes.failed;
}

/** The settings of the cluster if this server is a member, otherwise the defaults. */
async function servicesHere(files: HostFiles) {
  const stored = await loadRecord(files, `${paths.local}/settings.json`, settingsSchema);
  const ownSettings = stored === null ? null : openSettings(stored);
  const settings = ownSettings ?? usualSettings;
  const networks = knownNetworks(settings.access);
  const nodes = ownSettings?.nodes ?? (await localStore(files).enrolled());
  return { ports: servedPorts(settings), networks, nodes };
}

const planScript = ({ ruleset, commands }: FirewallPlan): string =>
  `nft -f - <<'END'\n${ruleset}END\n${commands.map((argv) => `${quoted(argv)}\n`).join('')}`;

/** The command as typed in a shell. */
const quoted = (argv: Argv): string =>
  argv.map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word}'`)).join(' ');

const ports = (ranges: readonly PortRange[]): string =>
  ranges.map((port) => `${rangeText(port)}/${port.protocol}`).join(' ');

const openedToWorld = (
  internalPorts: readonly PortRange[],
): string => `! The cluster's ports are open to the WORLD: ${ports(internalPorts)}
  Anyone can reach Docker Swarm, GlusterFS and Krill on this machine. Restrict them to the
  servers of the cluster: run this without --world, or use a firewall in front of it.
`;

const openedTo = (
  peers: readonly Ip[],
  world: readonly PortRange[],
  internalPorts: readonly PortRange[],
): string =>
  `✓ open to ${peers.join(', ') || 'the future nodes of its cluster'} only: ${ports(internalPorts)}\n✓ open to the world: ${ports(world)}\n`;

const stillClosed = (chains: readonly string[], needed: readonly PortRange[]): string =>
  `✗ another firewall on this machine drops all packets that its rules do not allow: ${chains.join('; ')}
  allow these ports in it, then run this again: ${ports(needed)}
`;

function parse(argv: readonly string[]) {
  const { help = false, 'dry-run': dryRun = false, world: keepOpen = false, peers } = options(argv);
  if (keepOpen && peers !== undefined) throw wrongUsage('--world and --peers exclude each other');
  const scope: FirewallScope = keepOpen ? 'world' : (peers?.flatMap(addresses) ?? []);
  return { help, dryRun, keepOpen, scope };
}

function options(argv: readonly string[]) {
  try {
    const { values, positionals } = parseArgs({
      args: argv.map(typedWord),
      allowPositionals: true,
      options: {
        peers: { type: 'string', multiple: true },
        world: { type: 'boolean' },
        'dry-run': { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
      },
    });
    if (positionals.length === 0) return values;
    throw usageError(
      `"${positionals[0]}" belongs to no option`,
      'list addresses in one word: --peers 10.0.0.2,10.0.0.3',
    );
  } catch (cause) {
    if (cause instanceof UserError) throw cause;
    throw wrongUsage(messageOf(cause));
  }
}

function addresses(list: string): readonly Ip[] {
  const texts = wordsOfList(list);
  const nonAddress = texts.find((text) => !isIp(text));
  if (nonAddress !== undefined) throw wrongUsage(`--peers: "${nonAddress}" is not an IP address`);
  const nonServer = texts.find((text) => !isNodeAddress(text));
  if (nonServer !== undefined)
    throw wrongUsage(`--peers: "${nonServer}" is not the address of a server`);
  return texts.map(parseIp);
}

const wrongUsage = (message: string): UserError =>
  usageError(message, 'see open-cluster-ports --help');
