// `roas apply` and `aspas apply` on a node. They read Krill's files and this node's repository, and can accept a hold:
// the nodes hold back an update that removes many payloads (ROAs, ASPAs). The "agreed" payloads are those whose removal
// the operator has confirmed. A held update that removes any other one is an `UnagreedLoss`, and stays held.
import { join } from 'node:path';
import { lostObjects, publishedRoa, readSnapshot, roaPayloads } from '@krillmanager/audit';
import { publishedAspa } from '@krillmanager/audit/payload-text';
import { parseRoaText } from '@krillmanager/audit/roa-text';
import { readServedPayloads } from '@krillmanager/audit/served-payloads';
import {
  type Answers,
  type ClusterSettings,
  comparesWithBgp,
  count,
  exitCodes,
  holdsEmptiedCas,
  type Ip,
  messageBytes,
  messageOf,
  repositoryUris,
  rethrowAs,
  UserError,
} from '@krillmanager/core';
import { readSnapshotPath } from '@krillmanager/host';
import { acceptUpdate, awaitPublished, awaitServed } from '@krillmanager/plan';
import { findOwnAddresses, notChecked, warnOfOwnAddresses } from './own-addresses.ts';
import type { ApplyTarget, RoaPorts } from './ports.ts';
import { openNodeSource } from './read-roas.ts';
import { compareServed, publicationPoints, stillDiffers } from './served-payloads.ts';

const payloadsIn = async (rrdp: string) => readServedPayloads(await readSnapshotPath(rrdp));

export async function openNodeTarget(
  machine: RoaPorts,
  settings: ClusterSettings,
  self: () => Ip,
): Promise<ApplyTarget> {
  const { api, data, served: openServed } = machine.roaSources();
  const [{ roas, aspas }, served] = await Promise.all([openNodeSource(machine), openServed()]);
  const hold = { ...settings.hold, holdsEmptied: holdsEmptiedCas(settings) };
  const repository = settings.krill.mode === 'third-party' ? null : repositoryUris(settings).rsync;

  const readServed: ApplyTarget['readServed'] = async (cas) => {
    const caAt = new Map<string, string>();
    for (const [ca, info] of cas) {
      for (const { directory } of publicationPoints(info))
        if (repository !== null && `${directory}/`.startsWith(repository)) caAt.set(directory, ca);
    }
    if (caAt.size === 0) return { caAt, payloads: [] };
    const payloads = await payloadsIn(served).catch(
      rethrowAs(
        'cannot read what this node serves',
        'see "krillmanager status", or run the command on another node',
      ),
    );
    return { caAt, payloads };
  };

  return {
    api,
    roas,
    aspas,
    hold,
    readServed,
    clock: machine.clock,
    maxCallBytes: messageBytes(settings).api,
    comparesWithBgp: comparesWithBgp(settings),
    ignoredRoutes: settings.krill.ignoredRoutes ?? [],
    remedies: {
      silentKrill: 'see "krillmanager status", then run the same command again',
      unknownCa: 'see "krillc list"',
      unheldResource: (ca) => `see "krillc show --ca ${ca}"`,
      unappliedAspa: (ca, aspa) => `run: krillc aspas add --ca ${ca} --aspa "${aspa}"`,
    },
    warnOfOwnAddresses: (steps) => warnOfOwnAddresses(steps, settings, machine.network.resolve),
    awaitServed: async (wanted, { surplus: agreed, requireUnchanged }, progress) => {
      const { noun } = wanted;
      const hint = `Krill has the ${noun}s: see "krillmanager status" and "krillmanager audit"`;
      const readLost = async () => lostPayloads(served, join(await data(), 'repo/rrdp'));
      const wait = {
        nodes: settings.nodes,
        self: self(),
        noun,
        agreed,
        hint,
        progress,
        readLost,
      };
      const unagreedLoss = await awaitNodes(machine, wait);
      // A serial proves nothing if the repository has refused the CA's objects.
      const { differing } = compareServed(wanted, await readServed(wanted.cas), hold);
      if (differing.length === 0) return;
      await requireUnchanged();
      throw unagreedLoss ?? stillDiffers(noun, differing, hint);
    },
    describeServed: (noun, elsewhere) =>
      elsewhere.length === 0
        ? `The nodes serve these ${noun}s.`
        : `This cluster does not serve ${elsewhere.join(', ')}: "krillmanager audit" shows what is published.`,
  };
}

class UnagreedLoss extends UserError {}

interface Wait extends Pick<ClusterSettings, 'nodes'> {
  readonly self: Ip;
  readonly noun: string;
  readonly agreed: ReadonlySet<string>;
  readonly hint: string;
  readonly progress: (line: string) => void;
  readonly readLost: () => Promise<readonly string[]>;
}

/**
 * Waits until the nodes serve Krill's changes. It accepts a held update that loses only agreed payloads.
 * @returns the error for an update that stays held
 */
async function awaitNodes(machine: RoaPorts, wait: Wait): Promise<UnagreedLoss | null> {
  const { nodes, hint, progress } = wait;
  const version = await awaitPublished(machine, progress);
  let verdict: { serial: number; others: readonly string[] } | undefined;
  const onPoll = async (answers: Answers): Promise<void> => {
    // Only this node's hold can be compared with its snapshot. The acceptance counts for all nodes.
    const held = answers.get(wait.self)?.held;
    if (held?.session !== version.session || held.serial < version.serial) return;
    if (verdict?.serial !== held.serial) {
      const lost = await wait
        .readLost()
        .catch((error: unknown) =>
          progress(`cannot read the held update yet: ${messageOf(error)}`),
        );
      if (!lost) return;
      verdict = { serial: held.serial, others: lost.filter((text) => !wait.agreed.has(text)) };
      if (verdict.others.length === 0) await acceptUpdate(machine.files, held);
    }
    // An agent reviews each held update, and may find it harmless. So the loss is an error only after that review.
    if (verdict.others.length === 0 || !held.review) return;
    throw new UnagreedLoss(
      `Krill has the ${wait.noun}s, but the update is held: it removes ${count(verdict.others.length, 'other payload')}, such as ${verdict.others[0]}`,
      {
        hint: 'if that is right, run "krillmanager accept". If not, correct Krill, and run this command again',
        exitCode: exitCodes.notConverged,
      },
    );
  };
  try {
    await awaitServed(version, machine, { nodes, hint, progress, onPoll });
    return null;
  } catch (error) {
    if (error instanceof UnagreedLoss) return error;
    throw error;
  }
}

/** What is served and no longer offered by Krill: the texts of ROAs and ASPAs, and the URIs of other objects. */
async function lostPayloads(served: string, offered: string): Promise<readonly string[]> {
  const snapshotIn = async (rrdp: string) => readSnapshot(await readSnapshotPath(rrdp));
  const update = await snapshotIn(offered);
  return lostObjects((await snapshotIn(served)).objects, update).flatMap(
    ({ uri, what, payloads }) => {
      if (what === roaPayloads) return payloads.map(publishedRoa);
      return what === 'ASPAs' ? payloads.map(publishedAspa) : [uri];
    },
  );
}

/** The audit's notes on served ROAs, of any publisher, that cover the repository's own addresses. */
export async function noteOwnAddresses(
  machine: Pick<RoaPorts, 'network' | 'roaSources'>,
  settings: ClusterSettings,
): Promise<readonly string[]> {
  if (settings.krill.mode === 'third-party') return [];
  try {
    const payloads = await payloadsIn(await machine.roaSources().served());
    const roas = payloads.flatMap(({ kind, text }) => (kind === 'ROA' ? parseRoaText(text) : []));
    return await findOwnAddresses(roas, settings, machine.network.resolve);
  } catch (error) {
    return [notChecked(messageOf(error))];
  }
}
