import { onVolume, paths } from '../config/paths.ts';
import type { CaProgress } from './node-status.ts';

/** What to do, and the file or the command for it. */
type Instruction = readonly [what: string, how: string];

export const childRequestFile = `${paths.volume}/${onVolume.childRequest}`;
export const publisherRequestFile = `${paths.volume}/${onVolume.publisherRequest}`;

/** How far the operator has come with a new Krill. */
export interface SetupProgress {
  /** Krill's CA, and what it lacks before its first ROA. Null if that is unknown. */
  readonly ca: CaProgress | null;
  /** Only with `krill.mode: repository`: the number of publishers, if Krill answers. */
  readonly publishers?: number;
}

/** The next step on the way to the first ROA, or to the first publisher. Empty if that is reached. */
export function nextSteps({ ca, publishers }: SetupProgress): readonly Instruction[] {
  if (ca !== null) return stepsOfCa(ca);
  return publishers === 0 ? [addPublisher] : [];
}

const addPublisher: Instruction = [
  "The repository has no publisher. Add a CA's publisher request, and send the response back:",
  'krillc pubserver publishers add --request publisher.xml > repository.xml',
];

function stepsOfCa({ handle: ca, lacks }: CaProgress): readonly Instruction[] {
  switch (lacks) {
    case 'repository':
      return [
        [
          `Krill's CA ${ca} has no repository. Give its operator this request:`,
          publisherRequestFile,
        ],
        ['Then use the answer:', `krillc repo configure --ca ${ca} --response FILE`],
      ];
    case 'parent':
      return [
        [`Krill's CA ${ca} has no parent. Give your RIR this request:`, childRequestFile],
        ['Then use the answer:', `krillc parents add --ca ${ca} --parent registry --response FILE`],
      ];
    case 'resources':
      return [
        [
          `Krill's CA ${ca} has no resources from its parent yet. If that lasts, see why:`,
          `krillc parents statuses --ca ${ca}`,
        ],
        ['Krill asks the parent again once a day, or now:', `krillc parents refresh --ca ${ca}`],
      ];
    case 'roas':
      return [
        [
          `Krill's CA ${ca} has resources, but no ROA. Add one, with your prefix and AS number:`,
          `krillc roas update --ca ${ca} --add "192.0.2.0/24 => 64496"`,
        ],
      ];
    case null:
      return [];
  }
}
