import { describe, expect, test } from '@jest/globals';
import { paths } from '../config/paths.ts';
import { release, serving, settings } from '../testing/three-nodes.ts';
import type { BindMount, ContainerSpec } from './container-spec.ts';
import { krillSpec } from './krill.ts';
import { krillsyncSpec, nginxSpec, rsyncdSpec } from './serving-containers.ts';

const krill = krillSpec(release, 'c1', settings);
const krillsync = krillsyncSpec(release, settings);
const [nginx, rsyncd] = [nginxSpec(release, settings), rsyncdSpec(release, settings)];
const all = [krill, ...serving.containers];

const binds = ({ mounts }: ContainerSpec): readonly BindMount[] =>
  mounts.filter((mount) => mount.type === 'bind');
const sources = (spec: ContainerSpec, readOnly: boolean): readonly string[] =>
  binds(spec)
    .filter((bind) => bind.readOnly === readOnly)
    .map(({ source }) => source);

const installed = '/opt/krillmanager/1.0.0-0123456789ab';

describe('least privilege', () => {
  test.each([
    [krill, '1012:1012', []],
    [krillsync, '1013:1013', []],
    [nginx, null, ['NET_BIND_SERVICE', 'SETUID', 'SETGID', 'CHOWN']],
    [rsyncd, null, ['NET_BIND_SERVICE', 'SETUID', 'SETGID', 'SYS_CHROOT']],
  ])('$name runs as $user with $capabilities and no other', (spec, user, capabilities) => {
    expect(spec.user).toBe(user);
    expect(spec.capabilities).toEqual(capabilities);
  });

  test.each([
    [krill, [`${paths.volume}/krill`, paths.supervisor], [installed, paths.heartbeats]],
    [
      krillsync,
      [`${paths.volume}/barrier`, paths.publish],
      [
        `${paths.volume}/krill`,
        `${paths.brick}/krill`,
        paths.heartbeats,
        `${paths.serving}/peers`,
        installed,
      ],
    ],
    [nginx, [paths.accessLogs], [paths.serving, paths.publish]],
    [rsyncd, [paths.accessLogs], [paths.serving, paths.publish]],
  ])('$name writes only where it must', (spec, writable, readable) => {
    expect(sources(spec, false)).toEqual(writable);
    expect(sources(spec, true)).toEqual(readable);
  });

  test('Krill writes its messages to the node if they are copied elsewhere', () => {
    const log = { ...settings.log, remote: 's3:bucket' };
    const spec = krillSpec(release, 'c1', { ...settings, log });
    expect(sources(spec, false)).toContain(paths.messages);
    expect(spec.env).not.toEqual(krill.env);
  });

  test('NGINX and rsyncd have no access to the volume', () => {
    for (const spec of [nginx, rsyncd]) {
      expect(binds(spec).filter(({ source }) => source.startsWith(paths.volume))).toEqual([]);
    }
  });

  test.each(all)('$name has limits and a health check', (spec) => {
    expect(spec.memoryBytes).toBeLessThanOrEqual(2 * 2 ** 30);
    expect(spec.pids).toBeLessThanOrEqual(4096);
    expect(spec.nofile).toBeLessThanOrEqual(16_384);
    expect(spec.health?.argv.length).toBeGreaterThan(0);
    // Swarm starts the next task after a minute, even if the old one has not ended.
    expect(spec.stopGraceSeconds).toBeLessThan(60);
  });

  test.each(all)('the temporary files of $name fit into its memory', ({ mounts, memoryBytes }) => {
    const sizes = mounts.map((mount) => (mount.type === 'tmpfs' ? mount.sizeBytes : 0));
    expect(sizes.reduce((sum, size) => sum + size, 0)).toBeLessThan(memoryBytes);
  });

  test.each(all)('$name gets no secret, and no path of one', ({ argv, env, health }) => {
    const told = [...argv, ...Object.entries(env).flat(), ...(health?.argv ?? [])].join(' ');
    expect(told).not.toMatch(/token|secret|passw|\.key\b|BEGIN/i);
  });

  test.each(all)('the environment of $name is known', ({ env }) => {
    const known = {
      HOME: '/tmp',
      KRILL_CLI_SERVER: 'unix:///tmp/krill.sock',
      KRILLMANAGER_SETTINGS: krill.env['KRILLMANAGER_SETTINGS'],
    };
    expect({ ...known, ...env }).toEqual(known);
  });

  test('images come from the package and from no registry', () => {
    expect(all.map(({ image }) => image)).toEqual(all.map(({ name }) => `${name}:1`));
  });
});

describe('krill', () => {
  test('is started by its supervisor, for this cluster only', () => {
    const supervisor = [`${installed}/krillmanager`, 'krill-supervisor', 'c1'];
    expect(krill.argv).toEqual(['setpriv', '--no-new-privs', ...supervisor]);
  });

  test('runs only on permitted nodes, and restarts soon', () => {
    expect(krill).toMatchObject({ requireLabels: { krill: 'ok' }, restartDelaySeconds: 1 });
  });

  test('finds its data where it always was', () => {
    expect(binds(krill)[0]).toMatchObject({ target: '/var/krill', readOnly: false });
  });

  test.each(['repo/rsync', '.locks'])(
    'keeps %s off the volume, because only Krill reads it',
    (path) => {
      const tmpfs = krill.mounts.filter(({ type }) => type === 'tmpfs').map(({ target }) => target);
      expect(tmpfs).toContain(`/var/krill/data/${path}`);
    },
  );
});

describe('krillsync', () => {
  test.each([
    [
      { percent: 5, least: 2, marginHours: 1 },
      '--max-removal=5 --max-removal-least=2 --hold-margin=3600',
    ],
    [{ enabled: false }, ''],
  ])('holds updates as the keys %j say', (keys, options) => {
    const { argv } = krillsyncSpec(release, { ...settings, hold: { ...settings.hold, ...keys } });
    expect(argv.filter((word) => /^--(max-removal|hold-margin)/.test(word)).join(' ')).toBe(
      options,
    );
  });

  test.each([
    ['one node', { nodes: settings.nodes.slice(0, 1) }],
    ['no holds', { hold: { ...settings.hold, enabled: false } }],
  ])('waits for no peer with %s', (_what, changes) => {
    expect(krillsyncSpec(release, { ...settings, ...changes }).argv.join()).not.toContain(
      '--hold-peer',
    );
  });

  test('reads what Krill wrote and watches it', () => {
    expect(krillsync.argv).toEqual([
      `${installed}/krillmanager`,
      'krillsync',
      'https://rrdp.lab/rrdp/notification.xml',
      '--source-uri-base=/krill/data/repo/rrdp/',
      '--source-copy=/brick/data/repo/rrdp/',
      '--poll-without-listing',
      '--state-dir=/publish/state',
      '--rrdp-dir=/publish/rrdp',
      '--rsync-dir=/publish/rsync',
      '--rsync-skip-bad',
      '--cleanup-after=7200',
      '--barrier-dir=/barrier',
      '--barrier-peers=/run/krillmanager/heartbeats/barrier-peers',
      '--poll-hints=/run/krillmanager/heartbeats',
      '--max-removal=20',
      '--max-removal-least=10',
      '--hold-margin=14400',
      ...settings.nodes.map((ip) => `--hold-peer=${ip}`),
      '--hold-peer-uri=https://krill.krillmanager.internal:443/rrdp/',
      '--ca-file=/peers/authority.pem',
      '--rrdp-max-deltas=300',
      '--gzip',
      '--watch',
    ]);
  });

  test("finds Krill's data after the directory was replaced", () => {
    const data = `${paths.volume}/krill/data`;
    expect(binds(krillsync).filter(({ source }) => source.startsWith(data))).toEqual([]);
  });
});

describe('the serving containers', () => {
  test.each([2, 200, 10_000])(
    'with %i connections, rsyncd stops accepting before it runs out of processes',
    (places) => {
      const { argv, pids } = rsyncdSpec(release, {
        ...settings,
        rsync: { ...settings.rsync, maxConnections: places },
      });
      const accepted = Number(argv.at(-1));
      expect(accepted).toBeGreaterThan(places);
      expect(pids).toBeGreaterThan(accepted);
    },
  );

  test.each([
    [200, 512, 512],
    [1000, 512, 1500],
    [1000, 700, 700],
  ])('with %i connections and %i MiB set, rsyncd may use %i MiB', (places, given, taken) => {
    const limits = { ...settings.limits, rsyncdMiB: given };
    const changed = { ...settings, limits, rsync: { ...settings.rsync, maxConnections: places } };
    expect(rsyncdSpec(release, changed).memoryBytes / 2 ** 20).toBe(taken);
  });

  test.each([64, 256])(
    'Krill has room for its threads, and for krillc, on a server with %i hardware threads',
    (cores) => {
      // Two for each core, those of Tokio for blocking calls, and two for each core for krillc.
      expect(krill.pids).toBeGreaterThan(2 * cores + 512 + 2 * cores);
    },
  );

  test.each([
    [
      nginx,
      'relay-logs /run/access.log /logs/nginx.log nginx -c /serving/nginx.conf -g daemon off;',
    ],
    [
      rsyncd,
      'relay-logs /run/access.log /logs/rsyncd.log accept-rsync 873 /serving/rsyncd.conf 400',
    ],
  ])('$name stays in the foreground', ({ argv }, line) => {
    expect(argv.join(' ')).toBe(line);
  });

  test('NGINX finishes the answers that it has begun', () => {
    expect(nginx.stopSignal).toBe('SIGQUIT');
  });
});

test('an upgraded cluster lets renewals through a hold only if it is asked to', () => {
  const passes = (defaultsVersion: number, more: object = {}) => {
    const given = { ...settings, defaultsVersion, hold: { ...settings.hold, ...more } };
    return krillsyncSpec(release, given).argv.includes('--hold-pass-renewals');
  };
  expect([passes(3), passes(3, { passRenewals: true })]).toEqual([false, true]);
  expect([passes(4), passes(4, { passRenewals: false })]).toEqual([true, false]);
});

test('an upgraded cluster holds an emptied CA only if it is asked to', () => {
  const holds = (defaultsVersion: number, more: object = {}) => {
    const given = { ...settings, defaultsVersion, hold: { ...settings.hold, ...more } };
    return krillsyncSpec(release, given).argv.includes('--hold-emptied');
  };
  expect([holds(6), holds(6, { emptiedCas: true })]).toEqual([false, true]);
  expect([holds(7), holds(7, { emptiedCas: false })]).toEqual([true, false]);
});
