import {
  type Cause,
  type DiskHealth,
  durationText,
  type Fault,
  fault,
  subjectOf,
} from '@krillmanager/core';
import { failingScore } from '../thresholds.ts';
import { type Decision, switchedOff } from './decide-shut-out.ts';

/** One fault for each cause. All agents have the same picture, so they all report the same. */
export function degradedFaults({ causes, shutOut, whyNot, endsInMs }: Decision): readonly Fault[] {
  if (causes.length === 0) {
    if (shutOut === null) return [];
    const what = `${subjectOf(shutOut)} was degraded, and is still shut out`;
    const remedy = `wait: it is readmitted once it has been healthy for ${durationText(endsInMs)} more. If it is repaired, "krillmanager undrain ${shutOut.nodes[0]}" on another manager readmits it at once`;
    return [{ ...fault('node-shut-out', what, remedy), about: shutOut.nodes }];
  }
  const effect =
    shutOut !== null
      ? `. The cluster has shut out ${subjectOf(shutOut)} until it is healthy`
      : whyNot === null
        ? ''
        : `. Changes may wait, and nothing is shut out: ${whyNot}`;
  const switchOn =
    whyNot === switchedOff
      ? '. To let the cluster go on by itself next time, set storage.shutOutDegraded to true and run "krillmanager init"'
      : '';
  return causes.map((cause) => {
    const { code, what, todo: remedy } = describeCause(cause);
    const silence = cause.isSilent ? '. Its agent has stopped reporting' : '';
    return {
      code,
      what: `${what}${silence}${effect}`,
      todo: `${remedy}${switchOn}`,
      about: cause.nodes,
    };
  });
}

function describeCause(cause: Cause): Fault {
  const names = cause.nodes.join(' and ');
  if (cause.kind === 'disk') {
    return fault(
      'disk-stalls',
      `the disk of ${names} ${cause.isSilent ? 'was stalled or slow' : describeDisk(cause.disk)} (${cause.disk.path})`,
      'see "dmesg" there, and whether the disk is throttled or frozen for a snapshot',
    );
  }
  if (cause.kind === 'brick') {
    return fault(
      'brick-hangs',
      `the brick process on ${names} does not answer`,
      'kill glusterfsd there with SIGKILL: the agent starts it again, unless the node is drained or paused',
    );
  }
  if (cause.kind === 'link') {
    const [what, remedy] = linkTexts[cause.loses];
    return fault('link-fails', `${names} ${what}`, remedy);
  }
  if (cause.kind === 'flapping') {
    return fault(
      'node-flaps',
      `${names} drops off the network again and again`,
      'check its link, its switch port, and "journalctl -k" there',
    );
  }
  return fault(
    'node-unresponsive',
    `${names} is up, but its GlusterFS and its agent answer late or not at all`,
    'look for a stalled disk, swapping, CPU steal or a runaway process there, e.g. with vmstat',
  );
}

const linkTexts = {
  all: [
    'do not reach each other, although both are up',
    'check the routes and firewalls between them',
  ],
  large: [
    'lose full-size packets between them, although small ones pass',
    'compare the MTU of both servers with that of the network between them',
  ],
  some: [
    'lose many packets between them',
    'look for errors and congestion on that path, e.g. with mtr',
  ],
} as const;

function describeDisk({ strain, waitsMs, usualMs }: DiskHealth): string {
  if (waitsMs >= 5000) return `has not finished a write for ${durationText(waitsMs)}`;
  return strain >= failingScore
    ? 'stalls again and again'
    : `takes ${Math.round(usualMs ?? 0)} ms for a synced write`;
}
