import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { minuteMs } from '@krillmanager/core';
import {
  settingsWith,
  startLocalKrill,
  useRealKrill,
} from '@krillmanager/supervisor/testing/local-krill';
import { freePorts } from '@krillmanager/testkit/free-ports';
import { repository, saveAnchor } from './test-bed.ts';

export type TwoKrills = Awaited<ReturnType<typeof startTwoKrills>>;

/**
 * An RIR with the CA "testbed", and our Krill with a repository of its own. They talk over loopback.
 * @param rrdp the beginnings of their RRDP URIs
 */
export async function startTwoKrills(
  dir: string,
  rrdp: { readonly rir: string; readonly ours: string },
  cleanup: AsyncDisposableStack,
) {
  useRealKrill();
  const start = async (name: string, extraConfiguration: object) => {
    // Krill takes URIs with "localhost" only as a test.
    const settings = settingsWith({ mode: 'own', environment: { KRILL_TEST: 'true' } });
    let krill = await startLocalKrill(settings, join(dir, name), extraConfiguration);
    cleanup.defer(async () => void (await krill.stop()));
    const run = (line: string, ...words: string[]) => krill.krillc(...line.split(' '), ...words);
    const json = (line: string) => JSON.parse(run(`--format json ${line}`));
    const restart = async (whileStopped: () => Promise<void>): Promise<void> => {
      await krill.stop();
      await whileStopped();
      krill = await startLocalKrill(settings, join(dir, name), extraConfiguration);
    };
    const { api, data, socket, anchorFile } = krill;
    const tree = join(data, 'repo/rsync/current');
    return { api, data, socket, anchorFile, settings, run, json, restart, tree };
  };
  const [port] = await freePorts(1);
  const rir = await start('rir', {
    port,
    service_uri: `https://localhost:${port}/`,
    testbed: {
      rrdp_base_uri: rrdp.rir,
      rsync_jail: 'rsync://rir.lab/repo/',
      ta_aia: 'rsync://rir.lab/ta/ta.cer',
      ta_uri: 'https://rir.lab/ta/ta.cer',
    },
  });
  const ours = await start('ours', { roa_aggregate_threshold: 12, roa_deaggregate_threshold: 8 });
  ours.run(`pubserver server init --rrdp ${rrdp.ours} --rsync ${repository}`);

  const saved = (text: string): string => {
    writeFileSync(join(dir, 'message'), text);
    return join(dir, 'message');
  };

  /** Waits until neither Krill has a task to do. A task is in neither directory while it moves. */
  const settle = async (): Promise<void> => {
    const endMs = Date.now() + 3 * minuteMs;
    for (let idlePolls = 0; idlePolls < 3; await sleep(50)) {
      const tasks = [rir, ours].flatMap(({ data }) => dueTasks(data));
      idlePolls = tasks.length === 0 ? idlePolls + 1 : 0;
      if (Date.now() > endMs) throw new Error(`Krill does not finish ${tasks}`);
    }
  };

  /** @param resources as options of krillc */
  const addCa = (ca: string, parent: string, resources: string): void => {
    ours.run(`add --ca ${ca}`);
    const publisher = saved(ours.run(`repo request --ca ${ca}`));
    const granted = saved(ours.run(`pubserver publishers add --request ${publisher}`));
    ours.run(`repo configure --ca ${ca} --response ${granted}`);
    const child = `--child ${ca} ${resources} --request ${saved(ours.run(`parents request --ca ${ca}`))}`;
    const response = saved(
      (parent === 'testbed' ? rir : ours).run(`children add --ca ${parent} ${child}`),
    );
    ours.run(`parents add --ca ${ca} --parent ${parent} --response ${response}`);
  };

  await settle();
  return { dir, rir, ours, anchors: saveAnchor(rir, join(dir, 'ta')), saved, settle, addCa };
}

/** The name of a task begins with its time. Krill puts some off by a second. */
const dueTasks = (data: string): string[] =>
  ['pending', 'running']
    .map((state) => join(data, 'tasks', state))
    .flatMap((directory) => (existsSync(directory) ? readdirSync(directory) : []))
    .filter((name) => Number.parseInt(name, 10) < Date.now() + 2000);
