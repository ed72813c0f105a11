import type { SchemaNode } from '../config/schema-tree.ts';
import { ignoredSettings, knownSettings } from '../config/unknown-keys.ts';
import type { Desired, Observed } from '../model/cluster.ts';
import type { Ip } from '../model/ip.ts';
import { hasPart, isWell, type NodeStatus } from '../model/node-status.ts';
import { isUnderWay, type ReleaseOrder } from '../model/release-change.ts';
import { mebibyte } from '../model/units.ts';
import { finding, type UserError, usageError } from '../model/user-error.ts';
import { paths } from '../paths.ts';
import { canonicalJson } from '../services/container-spec.ts';
import type { CommandScope } from './command-scope.ts';
import type { Plan, Step } from './step.ts';
import { hasRelease } from './steps/release.ts';

/** The release that all servers have to get. */
export interface WantedRelease extends Omit<ReleaseOrder, 'from'> {
  /** Its archive on this server, unless all servers still have the release. */
  readonly file?: string;
  /** Its keys, as its `config schema` prints them; absent if it has had these settings before. */
  readonly schema?: SchemaNode;
}

/** The part of `upgrade` before the services follow: another release on each server. */
export const releaseOnly = (wanted: WantedRelease): CommandScope => ({
  plan: (observed, desired) => planRelease(observed, desired, wanted),
  check: (observed, desired) => [
    ...checkSettings(desired, wanted),
    ...checkServers(observed, desired, wanted),
  ],
  asks: [],
  asksAgents: true,
});

function planRelease(observed: Observed, desired: Desired, wanted: WantedRelease): Plan {
  const { file, sha256, schema } = wanted;
  const changes = planChanges(observed, desired, wanted);
  const staged = observed.contents?.releases ?? [];
  const isNew = file !== undefined && changes.length > 0;
  const name = `${sha256}.tar.gz`;
  const steps: Step[] = [];
  if (isNew) steps.push({ kind: 'backup.make', directory: desired.settings.backup.directory });
  if (isNew && !staged.includes(name)) steps.push({ kind: 'release.stage', file, name });
  const present = observed.contents?.settings;
  const known = present && schema && knownSettings(present, schema);
  if (known && changes.length > 0 && canonicalJson(known) !== canonicalJson(present)) {
    steps.push({ kind: 'settings.publish', settings: known });
  }
  steps.push(...changes);
  if (isNew || staged.length > 0) steps.push({ kind: 'release.clear' });
  return { version: 1, steps };
}

/** One server after the other. The one with Krill is the last. */
function planChanges({ status }: Observed, { nodes }: Desired, { id, to, sha256 }: WantedRelease) {
  const runsKrill = (ip: Ip): number => Number(hasPart(status.get(ip), 'krill'));
  return nodes
    .toSorted((a, b) => runsKrill(a) - runsKrill(b))
    .flatMap((node): readonly Step[] => {
      const found = status.get(node);
      if (found !== undefined && hasRelease(found, to)) return [];
      return [
        { kind: 'release.change', node, order: { id, to, sha256, from: stableRelease(found) } },
      ];
    });
}

/** A server that tries a release may go back to the one before. */
function stableRelease(status: NodeStatus | undefined): string {
  const change = status?.installation?.change;
  return change && isUnderWay(change) ? change.from : (status?.release ?? '');
}

/** Logins and signers would vanish without a word. */
function checkSettings({ settings }: Desired, { to, schema }: WantedRelease): readonly UserError[] {
  const ignored = schema === undefined ? [] : ignoredSettings(settings, schema);
  if (ignored.length === 0) return [];
  const bgp = ignored.includes('krill.bgp') ? ' (krill.bgp: set it to false)' : '';
  return [
    usageError(
      `release ${to} does not know these settings, and would ignore them: ${ignored.join(', ')}`,
      `if you can do without them, remove them with "krillmanager edit"${bgp}, then run this command again`,
    ),
  ];
}

/** Everything that prevents the change on any server, before the first one is changed. */
function checkServers(observed: Observed, { nodes }: Desired, wanted: WantedRelease) {
  return nodes.flatMap((ip) => {
    const status = observed.status.get(ip);
    if (status !== undefined && hasRelease(status, wanted.to)) return [];
    return checkServer(ip, status, wanted) ?? checkRoom(ip, observed);
  });
}

const byHand = `${paths.release}/docs/upgrading.md, "By package or by hand"`;

/** Null if the server can change its release. */
function checkServer(
  ip: Ip,
  status: NodeStatus | undefined,
  { to, sha256 }: WantedRelease,
): readonly UserError[] | null {
  if (status === undefined) {
    const hint = `start the server, or remove it with "krillmanager init", then run this command again`;
    return finding(`the agent of ${ip} does not answer`, { hint });
  }
  const { installation, release, problems } = status;
  if (installation === undefined) {
    const hint = `for this upgrade only, install the new release on each server by hand: see ${byHand}`;
    return finding(`release ${release} on ${ip} cannot install another one`, { hint });
  }
  if (installation.by === 'package') {
    const hint = `install the package of the release on each server, one after the other, then run "krillmanager upgrade" without a file: see ${byHand}`;
    return finding(`${ip} has the Debian package, and apt owns its files`, { hint });
  }
  const { change, previous } = installation;
  if (change && isUnderWay(change)) return null;
  if (sha256 === null) {
    const hint = 'run "krillmanager upgrade FILE" with the archive of that release';
    const lost = `${ip} does not have release ${to} any more`;
    return previous === to ? null : finding(lost, { hint });
  }
  if (status.drained) {
    const hint = `run "krillmanager undrain ${ip}": each server needs the others while it changes`;
    return finding(`${ip} is drained`, { hint });
  }
  if (isWell(status)) return null;
  const hint = 'remove the cause first: an upgrade begins with servers that work';
  return finding(`${ip} is unhealthy: ${problems.join('; ') || status.doing}`, { hint });
}

/** For the archive, what it contains, the copy that is installed, and its images. */
const neededMiB = 1024;

function checkRoom(ip: Ip, { facts }: Observed): readonly UserError[] {
  const disk = facts.get(ip)?.disks.find(({ freeBytes }) => freeBytes < neededMiB * mebibyte);
  if (disk === undefined) return [];
  const free = Math.floor(disk.freeBytes / mebibyte);
  return finding(`${ip} has only ${free} MiB free for ${disk.path}`, {
    hint: `free at least ${neededMiB} MiB on that file system`,
  });
}
