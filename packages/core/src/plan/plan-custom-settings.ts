import type { Desired, Observed, VolumeContents } from '../model/cluster.ts';
import type { Ip } from '../model/ip.ts';
import { canonicalJson, contentHash } from '../services/container-spec.ts';
import { comparesWithBgp, ownKrillSettings } from '../services/krill-settings.ts';
import { servingHash } from '../services/serving-spec.ts';
import type { Step } from './step.ts';

/** NGINX and rsyncd judge the operator's lines before the first node gets them. */
export function planServingTrial({ contents }: Observed, desired: Desired): readonly Step[] {
  const { settings, serving, self } = desired;
  const { http, server } = settings.nginx;
  const isNew = contents?.wanted.get(self) !== servingHash(serving);
  return [
    ...((http || server) && isNew ? [{ kind: 'serving.try', service: 'nginx' } as const] : []),
    ...(settings.rsync.extra && isNew ? [{ kind: 'serving.try', service: 'rsyncd' } as const] : []),
  ];
}

const hasOtherSecrets = (contents: VolumeContents | null, { settings, krillSecrets }: Desired) =>
  settings.krill.secretsFile === undefined
    ? contents?.krillSecrets != null
    : krillSecrets !== undefined && krillSecrets.reveal() !== contents?.krillSecrets?.reveal();

/** Krill's directories must exist before. */
export const planKrillSecrets = ({ contents }: Observed, desired: Desired): readonly Step[] =>
  hasOtherSecrets(contents, desired) ? [{ kind: 'krill.secrets' }] : [];

/**
 * A second Krill tries the operator's settings. Without files of the nodes, one node is enough.
 * @returns the trial on the present nodes, before the settings are published, and the trial on new
 *   nodes, after they have joined. A node that is down is tried by a later `init`.
 */
export function planKrillTrials({ contents, status }: Observed, desired: Desired) {
  const { settings, nodes, self } = desired;
  const own = ownKrillSettings(settings);
  if (own === null) return { early: [], late: [] };
  const hash = contentHash(own);
  const isChanged =
    hasOtherSecrets(contents, desired) ||
    canonicalJson(own) !== canonicalJson(contents?.settings && ownKrillSettings(contents.settings));
  const isMember = (ip: Ip): boolean => contents?.members.has(ip) === true;
  const untried = nodes.filter((ip) => isChanged || contents?.tried.get(ip) !== hash);
  const once = untried.length === nodes.length ? [self] : [];
  const needed = (own.files ?? []).length > 0 ? untried : once;
  const trial = (some: readonly Ip[]): readonly Step[] =>
    // This server is always the first, because the others are compared with it.
    some.length === 0 ? [] : [{ kind: 'krill.try', nodes: [...new Set([self, ...some])], hash }];
  return {
    early: trial(needed.filter((ip) => isMember(ip) && (ip === self || status.has(ip)))),
    late: trial(needed.filter((ip) => !isMember(ip))),
  };
}

/** Settings that Krill works with are kept, until it has started with the new ones. */
export function planKrillFallback(
  { contents, services }: Observed,
  desired: Desired,
): readonly Step[] {
  const { settings: present, hasFormerKrill, krill } = contents ?? {};
  const runs = services.some(({ name, running }) => name === 'krill' && running === 1);
  if (!present || hasFormerKrill || krill?.state !== 'initialised' || !runs) return [];
  const [before, after] = [present, desired.settings].map((each) =>
    canonicalJson([ownKrillSettings(each), comparesWithBgp(each), each.proxy]),
  );
  const isChanged = before !== after || hasOtherSecrets(contents, desired);
  return isChanged ? [{ kind: 'krill.keepFormer' }] : [];
}
