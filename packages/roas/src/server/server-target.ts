/** `apply --server`: it knows only Krill's API, and what relying parties get over RRDP. */
import {
  type Clock,
  exitCodes,
  minuteMs,
  rethrowAs,
  timeoutsMs,
  UserError,
  until,
  usualSettings,
} from '@krillmanager/core';
import type { CaInfo } from '@krillmanager/krill-api';
import { mapCas } from '../map-cas.ts';
import { warnOfOwnAddresses } from '../own-addresses.ts';
import type { ApplyTarget, Resolve } from '../ports.ts';
import { compareServed, publicationPoints, stillDiffers } from '../served-payloads.ts';
import type { Connection } from './connect.ts';
import { rrdpReader } from './rrdp-reader.ts';
import { serverRemedy, serverSource } from './server-source.ts';

/** The limits above which a cluster holds back a removal. A client cannot read them, so it assumes the defaults. */
const hold = { ...usualSettings.hold, holdsEmptied: true };

const whoAccepts = 'This client cannot accept a hold. Root on any node can: "krillmanager accept"';

/** How often a wait for RRDP asks whether another job has changed Krill. */
const krillCheckMs = 10_000;

const hostOf = (url: string): string => URL.parse(url)?.hostname ?? '';

export function serverTarget(
  connection: Connection,
  { clock, resolve }: { readonly clock: Clock; readonly resolve: Resolve },
): ApplyTarget {
  const { api } = connection;
  const readRrdp = rrdpReader(connection.download);
  // A wait asks for the same CAs again and again.
  let known: { cas: object; points: Awaited<ReturnType<typeof findOwnPoints>> } | undefined;

  const readServed: ApplyTarget['readServed'] = async (cas) => {
    if (known?.cas !== cas) {
      const explain = rethrowAs('cannot ask Krill where its CAs publish', serverRemedy);
      known = { cas, points: await findOwnPoints(connection, cas).catch(explain) };
    }
    const { points } = known;
    const notifications = [...new Set(points.map(({ notification }) => notification))];
    const payloads = await Promise.all(notifications.map(readRrdp)).catch(
      rethrowAs(
        `cannot read what ${notifications.join(', ')} serves`,
        'this machine needs to reach RRDP, too; or run the command on a node, without --server',
      ),
    );
    const caAt = new Map(points.map(({ directory, ca }) => [directory, ca]));
    return { caAt, payloads: payloads.flat() };
  };

  return {
    ...serverSource(api),
    api,
    clock,
    hold,
    readServed,
    comparesWithBgp: true,
    ignoredRoutes: [],
    remedies: {
      silentKrill: serverRemedy,
      unknownCa: 'check its name, and the role of this login',
      unheldResource: () => "Krill's web interface lists its resources",
      unappliedAspa: (ca, aspa) =>
        `add ${aspa} for CA ${ca} to the file of "krillmanager aspas apply"`,
    },
    holdWarning: `a cluster holds such a removal. ${whoAccepts}`,
    warnOfOwnAddresses: async (steps) => {
      const [point] = known?.points ?? [];
      if (point === undefined) return [];
      const domains = { rrdp: hostOf(point.notification), rsync: hostOf(point.directory) };
      return warnOfOwnAddresses(steps, { domains, nodes: [] }, resolve);
    },
    awaitServed: async (wanted, { isLarge, requireUnchanged }, progress) => {
      const { noun } = wanted;
      // A large removal is most likely held, so a long wait would only delay the pipeline's failure.
      const deadlineMs = clock.now() + (isLarge ? minuteMs : timeoutsMs.published);
      let differing: readonly string[] = [];
      const isServed = async (): Promise<boolean> => {
        differing = [];
        ({ differing } = compareServed(wanted, await readServed(wanted.cas), hold));
        if (differing.length > 0) progress(`waiting until RRDP serves the ${noun}s …`);
        return differing.length === 0;
      };
      let lastFailure = '';
      const failing = (why: string): void => {
        lastFailure = why;
        progress(why);
      };
      const wait = { clock, timeoutMs: krillCheckMs, what: `RRDP to serve the ${noun}s`, failing };
      do {
        if (
          await until(isServed, wait).then(
            () => true,
            () => false,
          )
        )
          return;
        await requireUnchanged();
      } while (clock.now() < deadlineMs);
      if (differing.length > 0)
        throw stillDiffers(
          noun,
          differing,
          `Krill has the ${noun}s, but the update may be held. ${whoAccepts}`,
        );
      throw new UserError(lastFailure, {
        hint: `Krill has the ${noun}s: run the same command again once RRDP answers`,
        exitCode: exitCodes.notConverged,
      });
    },
    describeServed: (noun, elsewhere) =>
      elsewhere.length === 0
        ? `RRDP serves these ${noun}s.`
        : `${hostOf(connection.url)} is not the repository of ${elsewhere.join(', ')}, so this command has not waited for the publication.`,
  };
}

/** The CAs' publication points in Krill's own repository. An RIR's repository is too large to measure a removal by. */
async function findOwnPoints({ url, api }: Connection, cas: ReadonlyMap<string, CaInfo>) {
  // All CAs with one notification have one publication server, so one of them is asked.
  const isOwnByNotification = new Map<string, Promise<boolean>>();
  const isOwn = async (ca: string): Promise<boolean> =>
    hostOf((await api.repository(ca)).contact.server_info.service_uri) === hostOf(url);
  const pointsByCa = await mapCas(cas.keys(), async (ca) => {
    const own: { ca: string; directory: string; notification: string }[] = [];
    for (const { directory, notification } of publicationPoints(cas.get(ca) as CaInfo)) {
      if (notification === null) continue;
      if (await isOwnByNotification.getOrInsertComputed(notification, () => isOwn(ca)))
        own.push({ ca, directory, notification });
    }
    return own;
  });
  return pointsByCa.flat();
}
