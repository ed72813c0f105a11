import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from '@jest/globals';
import {
  describeFault,
  minuteMs,
  type RepositoryVersion,
  repositoryUris,
  sessionAndSerial,
} from '@krillmanager/core';
import { krillApi, overSocket } from '@krillmanager/krill-api';
import { openSnapshot, prepareData, readNotification } from '@krillmanager/krill-data';
import { eventually } from '@krillmanager/testkit/until';
import { oldKeyRevoker } from '../exchanges/revoke-old-keys.ts';
import { krillCapabilities } from '../krill/krill-capabilities.ts';
import { serviceUriOf } from '../krill/krill-configuration.ts';
import { krillPathsBelow } from '../paths.ts';
import { lateChecks } from '../policy.ts';
import { checkup } from '../watch/checkup.ts';
import { awaitIdle, settingsWith, startLocalKrill, useRealKrill } from './local-krill.ts';
import { startRelay } from './relay.ts';

export const passesSoon = (check: () => Promise<void>) =>
  eventually(check, () => true, 6 * minuteMs);

export type RelayedKrill = Awaited<ReturnType<typeof startRelayedKrill>>;

interface Options {
  readonly which?: 'unpatched';
  /** Of krill.conf. By default, requests never time out, so that no test passes by waiting. */
  readonly keys?: object;
  readonly environment?: Record<string, string>;
  readonly cas?: number;
}

/** A real test bed, whose CAs reach their parent and repository through relays. */
export async function startRelayedKrill(ends: AsyncDisposableStack, options: Options = {}) {
  const dir = mkdtempSync('/tmp/silent-');
  ends.defer(() => rmSync(dir, { recursive: true, force: true }));
  const launch = ({ which, keys, environment = {}, cas = 1 }: Options) => {
    useRealKrill(which);
    const more = keys ?? { post_protocol_msg_timeout_seconds: 3600 };
    return startLocalKrill(settingsWith({ environment, cas }), dir, more);
  };
  const settings = settingsWith({});
  let krill = await launch(options);
  ends.defer(async () => void (await krill.stop()));
  const { data, socket } = krill;
  const api = krillApi(overSocket(socket, 2 * minuteMs));
  const xml = join(dir, 'xml');
  const run = async (line: string, host?: string) => {
    const env = { ...process.env, KRILL_CLI_SERVER: `unix://${socket}` };
    const { stdout } = await promisify(execFile)('krillc', line.split(' '), { env });
    const origin = host?.includes('//') ? host : `http://${host}`;
    writeFileSync(xml, host ? stdout.replace('https://krill.lab', origin) : stdout);
    return stdout;
  };
  const publishes = (cas: readonly string[], end: string) =>
    passesSoon(async () => {
      await using snapshot = await openSnapshot(data, (await readNotification(data)) ?? '');
      const uris = snapshot.objects.map(({ uri }) => uri).filter((uri) => uri.endsWith(end));
      expect(cas.filter((ca) => !uris.some((uri) => uri.includes(`/${ca}/`)))).toEqual([]);
    });
  const supervised = {
    api,
    paths: { ...krillPathsBelow(dir), data },
    serviceUri: serviceUriOf(settings),
    log() {},
  };
  const written = async () => sessionAndSerial((await readNotification(data)) ?? '');
  let nowMs = 0;
  const revoke = oldKeyRevoker(
    { ...supervised, repository: repositoryUris(settings).rsync },
    () => nowMs,
  );
  return {
    anchorFile: krill.anchorFile,
    relay: () => startRelay(socket, ends),
    settle: () => awaitIdle(data),
    written,
    /** Two checks of the supervisor, a minute apart. By default, the node serves Krill's files. */
    superviseOldKeys: async (served?: RepositoryVersion): Promise<string> => {
      const nodes = [{ ip: '192.0.2.1', ...(served ?? (await written())) }];
      mkdirSync(dirname(supervised.paths.served), { recursive: true });
      writeFileSync(supervised.paths.served, JSON.stringify({ atMs: Date.now(), nodes }));
      await revoke();
      nowMs += minuteMs;
      return (await revoke()).notes.join();
    },
    /** Without a host, Krill makes no request, and the publisher needs the CA's name. */
    move: async (ca: string, publisher: string, host?: string) => {
      await run(`repo request --ca ${ca}`);
      if (!(await api.publishers()).includes(publisher))
        await run(`pubserver publishers add --publisher ${publisher} --request ${xml}`);
      await run(`pubserver publishers response --publisher ${publisher}`, host);
      await run(`repo configure --ca ${ca} --response ${xml}`);
    },
    api,
    data,
    socket,
    run,
    publishes,
    supervised,
    /** @param suffix of their publishers' names */
    addCas: async (
      cas: readonly string[],
      hosts: { parent?: string; repository?: string },
      suffix = '',
    ) => {
      for (const ca of cas) {
        await run(`add --ca ${ca}`);
        await run(`repo request --ca ${ca}`);
        await run(
          `pubserver publishers add --publisher ${ca}${suffix} --request ${xml}`,
          hosts.repository,
        );
        await run(`repo configure --ca ${ca} --response ${xml}`);
        await run(`parents request --ca ${ca}`);
        await run(
          `children add --ca testbed --child ${ca} --ipv4 10.0.0.0/24 --request ${xml}`,
          hosts.parent,
        );
        await run(`parents add --ca ${ca} --parent testbed --response ${xml}`);
      }
      await publishes(
        cas.map((ca) => ca + suffix),
        '.mft',
      );
    },
    /** @returns the name of their files */
    addRoas: async (cas: readonly string[], asn: number) => {
      for (const ca of cas) await run(`roas update --ca ${ca} --add 10.0.0.0/24-24=>${asn}`);
      return `${Buffer.from(`10.0.0.0/24-24 => ${asn}`).toString('hex')}.roa`;
    },
    keyState: async (ca: string) =>
      /"keys": \{\s*"(\w+)"/.exec(await run(`--format json show --ca ${ca}`))?.[1],
    /** Only a request to the parent brings it. */
    haveAsn: (cas: readonly string[]) =>
      passesSoon(async () => {
        for (const ca of cas) expect((await api.ca(ca)).resources.asn).toBe('AS1');
      }),
    grantAsn: async (cas: readonly string[]) => {
      for (const ca of cas)
        await run(`children update --ca testbed --child ${ca} --ipv4 10.0.0.0/24 --asn AS1`);
    },
    crash: async (next = options) => {
      await krill.stop();
      rmSync(join(data, 'repo/rsync'), { recursive: true, force: true });
      await prepareData(data, { publishes: true, suspends: false }, AbortSignal.timeout(minuteMs));
      krill = await launch(next);
    },
    watch: () => {
      const poll = checkup(
        { ...supervised, can: krillCapabilities(), publishes: true, delayMs: 0 },
        0,
      );
      return async (checks = lateChecks) => {
        for (let count = 1; count < checks; count++) await poll();
        return (await poll())?.map(describeFault).join('\n');
      };
    },
  };
}
