import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import type { LabHost } from '@krillmanager/testkit/lab';

/** What happened in a drill, or what was seen. */
export type Happening = Readonly<
  /** Only a lasting fault has `leader`: the host that led the Swarm. */
  | { kind: 'struck' | 'repaired'; fault: string; hosts: readonly LabHost[]; leader?: LabHost }
  /** A change, from its first call until all healthy nodes served it, or the drill gave up. */
  | { kind: 'timed'; beganMs: number; isServed: boolean }
  /** The cluster took a node, a brick or a link for degraded. */
  | { kind: 'shut-out'; part: string; hosts: readonly LabHost[] }
  /** `host`: the node that was shut out, or the first end of the link. */
  | { kind: 'readmitted'; host: LabHost; by: 'timer' | 'undrain' }
  /** Beside an absent node: after the faults, all others have served a new ROA. */
  | { kind: 'published' }
  /** The drill begins the command that the fault `survivors-differ` recommends. */
  | { kind: 'deciding' }
  /** That command has said that the absent node's brick is barred. */
  | { kind: 'brick-outdated' }
  /** The cluster has repaired the survivors' bricks by itself. `event`: its time, node and text. */
  | { kind: 'survivor-repair'; event: string }
  | { kind: 'snapshot'; hosts: readonly LabHost[] }
  /** These hosts have their disks of the last snapshot again. */
  | { kind: 'reverted'; hosts: readonly LabHost[]; isAll: boolean }
  /** What `status` has reported when its command was run. */
  | { kind: 'advised'; problems: readonly string[] }
  /** An operator's command. `isRemedy`: `status` has named it. */
  | { kind: 'command'; host: LabHost; line: string; isRemedy: boolean; error?: string }
  /** A change through Krill's API, after which Krill should have this fact, or not have it. */
  | { kind: 'write'; fact: string; isTrue: boolean; outcome: 'accepted' | 'refused' | 'unanswered' }
  /** Rule 9 judges the next fault. `leader`: the host that leads the Swarm. */
  | { kind: 'calling'; leader: LabHost }
  /**
   * A change by a client that repeats nothing. Without `error`, Krill has accepted it.
   * `isAside`: the host was ready before the call, and had stepped aside after its failure.
   */
  | { kind: 'called'; host: LabHost; beganMs: number; error?: string; isAside?: boolean }
  /** All that Krill has, while nothing is written. */
  | { kind: 'listed'; facts: readonly string[] }
  /** From `down` until `up`, a host need not answer. */
  | { kind: 'down' | 'up'; host: LabHost }
  | { kind: 'failed'; host: LabHost; beganMs: number; error: string }
  | { kind: 'served'; host: LabHost; session: string; serial: number; hash: string }
  /** A sample of what a host serves, also during its fault. */
  | {
      kind: 'answered';
      host: LabHost;
      transport: 'RRDP' | 'rsync';
      session: string;
      serial: number;
    }
  /** A request was neither answered nor refused for ten seconds. */
  | { kind: 'hung'; host: LabHost; beganMs: number }
  | { kind: 'manifest'; host: LabHost; session: string; uri: string; number: number }
  /** How often two Krills could act, and how many writes came after those of a later Krill. */
  | { kind: 'krills'; two: number; late: number; calls?: readonly string[] }
  /** The end of the wait after the faults. `problems` is empty if the cluster became healthy. */
  | { kind: 'settled'; problems: readonly string[] }
  /** A validator has lacked ROAs for minutes. `isNamed`: `status` has said so meanwhile. */
  | { kind: 'disagreed'; isNamed: boolean }
  | { kind: 'validated'; by: string; missing: readonly string[]; extra: readonly string[] }
>;

export type Entry = Happening & { readonly atMs: number };

export interface Violation {
  readonly atMs: number;
  readonly what: string;
}

/** It outlasts the lab. */
const directory = '/var/tmp/krillmanager-drills';

/** Each entry goes to the file at once, one JSON object a line. So a killed drill leaves it, too. */
export class History {
  readonly entries: Entry[] = [];
  readonly file: string;

  constructor(name: string) {
    this.file = `${directory}/${name}.jsonl`;
    mkdirSync(directory, { recursive: true });
    writeFileSync(this.file, '');
  }

  record(happening: Happening): void {
    const entry = { atMs: Date.now(), ...happening };
    this.entries.push(entry);
    appendFileSync(this.file, `${JSON.stringify(entry)}\n`);
  }
}
