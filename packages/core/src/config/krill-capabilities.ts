import { paths } from './paths.ts';

/** What a Krill can do only with one of our patches. docs/which-krill.md has what holds without them. */
const patchFor = {
  syncsWrites: 'durable-writes',
  finishesCommands: 'whole-commands',
  leavesNoStrayLocks: 'unknown-cas',
  replacesPostdated: 'reissue',
  datesManifests: 'manifest-dates',
  keepsUnsuspended: 'unsuspended-children',
  worksWhileWaiting: 'silent-servers',
  limitsObjects: 'object-limits',
  verifiesFirst: 'verify-first',
  delaysRevocation: 'revocation-wait',
  keepsScratchLocal: 'local-scratch',
} as const;

/** The patches that protect data or its publication. Our other patches only make Krill faster. */
export const dataPatches: readonly string[] = Object.values(patchFor);

export type KrillCapabilities = Readonly<Record<keyof typeof patchFor, boolean>>;

/** The only place that knows what a patch is good for. No code asks for Krill's version instead. */
export const capabilitiesOf = (patches: readonly string[]): KrillCapabilities =>
  Object.fromEntries(
    Object.entries(patchFor).map(([capability, patch]) => [capability, patches.includes(patch)]),
  ) as KrillCapabilities;

export const whichKrillPage = `${paths.release}/docs/which-krill.md`;

/** For `status`. The operator has chosen that Krill, so it is no fault. */
export const capabilityNotes = (can: KrillCapabilities): readonly string[] =>
  Object.values(can).every(Boolean)
    ? []
    : [`Krill runs without patches, so some guarantees are weaker: see ${whichKrillPage}`];
