import {
  type Brick,
  familyOf,
  formatBrick,
  hostName,
  type StoragePool,
  UserError,
  type VolumeState,
} from '@krillmanager/core';
import { askGluster, type RunGluster, runGluster, runXml } from './ask-gluster.ts';
import {
  type Element,
  errnos,
  hasDeadHealDaemon,
  parseCliOutput,
  parseHealCount,
  parseHealPending,
  parseOnline,
  parsePeers,
  parseVolume,
} from './parse-answers.ts';
import {
  busyChangeTimeoutMs,
  changeSeconds,
  fewToHeal,
  healQuestionSeconds,
  otherViewSeconds,
  questionSeconds,
} from './policy.ts';

/** The error number of `peer detach` if the host is no peer (gf_deprobe_resp). */
const notAPeer = 2;

/** The pool of the glusterd that `run` reaches. By default it is this machine's. */
export function glusterPool({ run = runGluster }: { run?: RunGluster } = {}): StoragePool {
  const query = (what: string, argv: readonly string[], accept: readonly number[] = []) =>
    askGluster(run, { what, argv, seconds: questionSeconds, accept });
  const change = async (what: string, argv: readonly string[], accept: readonly number[] = []) => {
    const busyMs = busyChangeTimeoutMs;
    await askGluster(run, { what, argv, seconds: changeSeconds, accept, busyMs });
  };

  const volume = async (name: string): Promise<VolumeState | null> => {
    const what = `asking for the volume ${name}`;
    const body = await query(what, ['volume', 'info', name], [errnos.noVolume]);
    return body && parseVolume(body);
  };

  /** Sets all options in one transaction. */
  const setOptions = async (name: string, options: Readonly<Record<string, string>>) => {
    const words = Object.entries(options).flat();
    if (words.length === 0) return;
    await change(`setting options of the volume ${name}`, ['volume', 'set', name, ...words]);
  };

  const status = (name: string) =>
    query(`asking for the bricks of ${name}`, ['volume', 'status', name]);

  const restartBricks = (name: string) =>
    change(`starting the bricks of the volume ${name}`, ['volume', 'start', name, 'force']);

  /** @param replica the new number of bricks */
  const changeBricks =
    (verb: string, command: string, preposition: string) =>
    (name: string, replica: number, bricks: readonly Brick[]): Promise<void> => {
      const words = bricks.map(formatBrick);
      const what = `${verb} ${words.join(', ')} ${preposition} the volume ${name}`;
      return change(what, ['volume', command, name, 'replica', `${replica}`, ...words, 'force']);
    };

  return {
    volume,
    setOptions,
    version: async () => {
      const limits = { timeoutMs: questionSeconds * 1000 };
      // Prints prose even with `--xml`: "glusterfs 10.3" and more lines.
      const { stdout } = await run(['gluster', '--version'], limits);
      const [, version] = (stdout.split('\n')[0] ?? '').split(' ');
      if (version) return version;
      throw new UserError('gluster does not tell its version', {
        hint: 'install the package glusterfs-server',
      });
    },
    peers: async () => {
      const body = await query('asking for the pool', ['peer', 'status']);
      return body ? parsePeers(body) : [];
    },
    peersOf: async (ip) => {
      const family = familyOf(ip) === 'ipv6' ? ['--inet6'] : [];
      const argv = [`--remote-host=${hostName(ip)}`, ...family, 'peer', 'status'];
      const { stdout } = await runXml(run, argv, otherViewSeconds);
      const answer = parseCliOutput(stdout);
      return answer?.opRet === 0 && answer.body ? parsePeers(answer.body) : null;
    },
    probe: (host) => change(`adding ${host} to the pool`, ['peer', 'probe', host]),
    // `force`: glusterd otherwise refuses while any other peer is down. It still refuses if the peer has bricks.
    detach: (host) =>
      change(`taking ${host} out of the pool`, ['peer', 'detach', host, 'force'], [notAPeer]),
    createVolume: async ({ name, bricks, replica, arbiter, options }) => {
      await change(`creating the volume ${name}`, [
        ...['volume', 'create', name],
        ...(replica > 1 ? ['replica', String(replica)] : []),
        ...(arbiter ? ['arbiter', '1'] : []),
        ...bricks.map(formatBrick),
        // glusterd otherwise refuses a brick on the root file system, or one that was used before.
        'force',
      ]);
      await setOptions(name, options);
    },
    enableGranularHeal: async (name) => {
      const argv = ['volume', 'heal', name, 'granular-entry-heal', 'enable'];
      // Prints prose even with `--xml`.
      const { stdout, exitCode } = await runXml(run, argv, changeSeconds);
      if (exitCode === 0) return;
      const reason = stdout.trim() || `gluster has exited with ${exitCode}`;
      throw new UserError(`enabling granular heal of the volume ${name}: ${reason}`);
    },
    startVolume: async (name) => {
      if ((await volume(name))?.status === 'started') return;
      await change(`starting the volume ${name}`, ['volume', 'start', name]);
    },
    addBricks: changeBricks('adding', 'add-brick', 'to'),
    // `force` moves no data: the other bricks have all of it.
    removeBricks: changeBricks('removing', 'remove-brick', 'from'),
    replaceBrick: (name, lost, brick) => {
      const [from, to] = [formatBrick(lost), formatBrick(brick)];
      const argv = ['volume', 'replace-brick', name, from, to, 'commit', 'force'];
      return change(`replacing ${from} by ${to} in the volume ${name}`, argv);
    },
    restartBricks,
    resetBrick: (name, brick) => {
      const path = formatBrick(brick);
      const argv = ['volume', 'reset-brick', name, path, path, 'commit', 'force'];
      return change(`resetting ${path} of the volume ${name}`, argv);
    },
    onlineBricks: async (name) => {
      const [volumeState, answer] = await Promise.all([
        volume(name),
        status(name).catch(() => null),
      ]);
      if (volumeState?.status !== 'started') return [];
      // The first query fails if a peer has just died. The next one leaves that peer out.
      const body = answer ?? (await status(name));
      return body ? onlineOf(volumeState, body) : [];
    },
    startHealing: async (name) => {
      const [volumeState, body] = await Promise.all([volume(name), status(name)]);
      if (volumeState === null || body === null || !hasDeadHealDaemon(body)) return false;
      // GlusterFS has no command for these daemons alone. This one would start an empty brick, too.
      if (onlineOf(volumeState, body).length < volumeState.bricks.length) return false;
      await restartBricks(name);
      return true;
    },
    healPending: async (name) => {
      const heal = ['volume', 'heal', name];
      // The self-heal daemons count the entries of their indexes. Prints prose even with `--xml`.
      const countOutput = await runXml(run, [...heal, 'statistics', 'heal-count'], questionSeconds);
      const entryCount = parseHealCount(countOutput.stdout);
      if (entryCount !== null && entryCount > fewToHeal) return entryCount;
      // GlusterFS refuses the next query for a volume with one brick.
      if (entryCount === null && (await volume(name))?.replica === 1) return 0;
      const body = await askGluster(run, {
        what: `asking for the files of ${name} that need healing`,
        argv: [...heal, 'info', 'summary'],
        seconds: healQuestionSeconds,
      });
      return body ? parseHealPending(body) : null;
    },
  };
}

function onlineOf({ bricks }: VolumeState, status: Element): readonly Brick[] {
  const onlineNames = new Set(parseOnline(status).map(formatBrick));
  return bricks.filter((brick) => onlineNames.has(formatBrick(brick)));
}
