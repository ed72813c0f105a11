/**
 * The other packages that each package may import. `NAME/PATH` allows only that file or folder.
 * A row names only rows above it, so packages form no cycle.
 *
 * Tests and `testing` folders may import every package above their own.
 */
export const allowedImports: Readonly<Record<string, string>> = {
  core: '',
  plan: 'core',
  testkit: 'core',
  rrdp: '',
  krillsync: 'core/decode-text core/sni-name core/validator-limits rrdp',
  docker: 'core',
  host: 'core',
  'krill-api': 'core host',
  'krill-data': 'core rrdp host',
  'krill-locks': 'core host',
  tasks: 'core host',
  supervisor: 'core host krill-api krill-data krill-locks',
  tls: 'core plan host tasks',
  peers: 'core host tls',
  storage: 'core plan host krill-data tasks peers',
  health: 'core plan host krill-locks/majority tasks peers storage',
  logs: 'core docker host tasks peers',
  trial: 'core host krill-data/krill-secrets peers',
  backup: 'core host krill-data krill-locks tasks peers',
  audit: 'core plan rrdp host krill-data tasks backup',
  probe: 'core rrdp host tls audit',
  roas: 'core plan host rrdp krill-api krill-data tasks audit',
  restore: 'core docker host krill-api krill-data trial backup roas',
  machine: `core plan docker host krill-api krill-data krill-locks tasks tls peers storage health logs trial
    backup audit roas restore`,
  agent:
    'core plan docker host tasks tls peers storage health logs trial backup audit roas machine',
  cli: `core plan rrdp docker host krill-api krill-data tasks tls peers storage logs trial backup
    audit probe roas restore machine`,
  simulation: '*',
  e2e: '*',
};

/** The executable's entry point starts these programs. Other product code does not import them. */
export const entryPoint = {
  file: 'packages/cli/src/main.ts',
  imports: 'agent krillsync supervisor',
};

/** The only libraries of the pure packages. They have none of Node's modules either. */
export const pureLibraries: Readonly<Record<string, readonly string[]>> = {
  core: ['yaml', 'zod'],
  plan: [],
};

/** The packages that may use these libraries. All others go through a port. */
export const libraryOwners: Readonly<Record<string, string>> = {
  dockerode: 'docker',
};

/**
 * The files and folders that may start a program themselves, and why. All others use the first one,
 * or `runCommand`, which is built on it.
 */
export const programStarters: Readonly<Record<string, string>> = {
  'host/src/programs/start-program.ts': 'the adapter',
  'host/src/programs/child-sessions.ts': "it passes Ctrl-C on to the adapter's children",
  'host/src/files/without-links.ts': 'it abandons its child, which may hang in the volume',
  'krillsync/': 'it is also published alone, without host and execa',
  'krill-locks/src/lock-holder.ts': 'the fence depends on the exact moment of its exit',
  'supervisor/src/krill/krill-process.ts': 'the fence kills Krill without a delay',
  'storage/src/volume/volume-child.ts': 'it may hang in the volume, and is replaced then',
  'testkit/': 'it is no part of the product, and imports only core',
};

/**
 * In these packages, a folder imports none that comes after it. That includes types.
 * A file in `src` itself comes after all folders, unless it is listed.
 */
export const folderLayers: Readonly<Record<string, readonly string[]>> = {
  core: [
    'base',
    'config',
    'faults',
    'events',
    'status',
    'degraded',
    'services',
    'ports',
    'records',
  ],
  plan: ['state', 'observe', 'drain', 'steps', 'plans', 'checks', 'scopes', 'review', 'execute'],
  storage: [
    'pool',
    'volume',
    'glusterd',
    'brick',
    'admission',
    'compare',
    'survivors',
    'keys',
    'reverts',
    'seed',
    'restore',
    'jobs.ts',
    'routes',
    'tasks',
  ],
  agent: ['events', 'reconcile', 'cluster', 'status', 'tasks', 'api'],
};

/**
 * The files and folders that may remove, rename or overwrite files although they know a brick: they are
 * in `storage`, or name `paths.brick`. So no repair bypasses the first one, which checks the content.
 */
export const brickWriters: Readonly<Record<string, string>> = {
  'storage/src/brick/rewrite/': 'it lets no damaged file replace an intact one',
  'storage/src/brick/change-marks.ts': "it writes GlusterFS's index",
  'storage/src/brick/mark-for-heal.ts': "it writes GlusterFS's index",
  'storage/src/brick/full-heals.ts': "it empties GlusterFS's index",
  'storage/src/reverts/save-outvoted.ts': 'it renames a copy outside the brick',
  'storage/src/seed/': 'it fills a brick that is no part of the volume yet',
  'storage/src/volume/volume-server.ts': 'it works on the mounted volume',
  'agent/src/reconcile/action.ts': 'it deletes the whole brick of a removed node',
};
