import { agentUnit, paths, volumeName } from '@krillmanager/core';
import type { Argv } from '@krillmanager/host';
import { logSources } from '@krillmanager/logs/log-entry';

/** This program, in a command of a part. */
export const program = 'krillmanager';

/** One file of a report: the output of these commands, one after another. */
export interface ReportPart {
  readonly file: string;
  readonly commands: readonly Argv[];
}

const logLines = 1000;
const krillService = 'krillmanager-krill';
/** The last run of `init` that changed something here, if there was one. */
const lastInit = `last=$(ls -t ${paths.logs}/init-*.jsonl 2>/dev/null | head -n 1)
test -z "$last" || tail --lines=${logLines} "$last"`;
const units = [
  agentUnit,
  'var-lib-krillmanager-volume.mount',
  'glusterd.service',
  'docker.service',
];

const own = (...argv: readonly string[]): Argv => [program, ...argv];
const gluster = (...argv: readonly string[]): Argv => [
  'gluster',
  '--mode=script',
  '--timeout=10',
  ...argv,
];

const machine = (shown: readonly string[]): ReportPart => ({
  file: 'machine.txt',
  commands: [
    ['uptime'],
    ['free', '--mebi'],
    // A volume that hangs would stop df.
    ['df', '--human-readable', '--exclude-type=fuse.glusterfs'],
    ['timedatectl'],
    ['systemctl', 'list-units', '--failed', '--no-pager'],
    ['systemctl', 'status', '--no-pager', '--full', '--lines=20', ...shown],
  ],
});

const docker: readonly Argv[] = [
  ['docker', 'info'],
  ['docker', 'ps', '--all'],
];

/** Daemons that may hang come last. */
export const reportParts: readonly ReportPart[] = [
  { file: 'status.json', commands: [own('status', '--json')] },
  { file: 'events.txt', commands: [own('events', '--since=90d')] },
  {
    file: 'versions.txt',
    commands: [
      own('version'),
      ['docker', '--version'],
      ['glusterd', '--version'],
      ['uname', '-a'],
      ['cat', '/etc/debian_version'],
    ],
  },
  {
    file: 'configuration.txt',
    // What was applied, as this server remembers it; then the values of its file.
    commands: [['cat', `${paths.local}/settings.json`], own('config', 'show')],
  },
  { file: 'plan.txt', commands: [own('init', '--dry-run', '--no-input')] },
  {
    file: 'gluster.txt',
    commands: [
      gluster('peer', 'status'),
      gluster('volume', 'info'),
      gluster('volume', 'status'),
      gluster('volume', 'heal', volumeName, 'info'),
    ],
  },
  {
    file: 'swarm.txt',
    commands: [
      ...docker,
      ['docker', 'node', 'ls'],
      ['docker', 'service', 'ls'],
      ['docker', 'service', 'ps', '--no-trunc', krillService],
    ],
  },
  machine(units),
  {
    file: 'log-glusterfs.txt',
    commands: ['glusterd', 'var-lib-krillmanager-volume'].map((name) => [
      'tail',
      `--lines=${logLines}`,
      `/var/log/glusterfs/${name}.log`,
    ]),
  },
  { file: 'log-init.txt', commands: [['sh', '-c', lastInit]] },
  ...logSources.map((source) => ({
    file: `log-${source}.txt`,
    commands: [own('logs', source, `--tail=${logLines}`)],
  })),
];

/** A mirror has no volume, Swarm or Krill. */
export const mirrorsReportParts: readonly ReportPart[] = [
  ...reportParts.filter(({ file }) => !/gluster|swarm|machine|log-krill\./.test(file)),
  machine([agentUnit, 'docker.service']),
  { file: 'docker.txt', commands: docker },
];
