import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CommandMachine } from '@krillmanager/cli';
import { type ClusterSettings, minuteMs, onVolume, repositoryUris } from '@krillmanager/core';
import { orWhenMissing, readText, servedBelow, systemClock } from '@krillmanager/host';
import { krillApi, overSocket } from '@krillmanager/krill-api';
import { exportAtQuietMoment, openKrillData } from '@krillmanager/krill-data';
import { krillsync } from '@krillmanager/krillsync/testing/run-command';
import {
  settingsWith,
  startLocalKrill,
  useRealKrill,
} from '@krillmanager/supervisor/testing/local-krill';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';

/**
 * A real Krill and a real krillsync with its hold, for commands on a simulated server.
 * @param keys of krill.conf
 */
export async function withRealKrill(
  cas: number,
  roas: number,
  names: Partial<Pick<ClusterSettings, 'domains' | 'uris'>> = {},
  keys: object = {},
) {
  useRealKrill();
  const [volume, publish] = [temporaryDirectory(), temporaryDirectory()];
  const settings = { ...settingsWith({ cas, roas }), ...names };
  const krill = await startLocalKrill(settings, join(volume, 'krill'), keys);
  const api = krillApi(overSocket(krill.socket, 5 * minuteMs));
  const served = servedBelow(publish);
  const sync = () =>
    krillsync(
      `${repositoryUris(settings).rrdp}notification.xml`,
      `--source-uri-base=${krill.data}/repo/rrdp/`,
      ...['state', 'rrdp', 'rsync'].map((name) => `--${name}-dir=${publish}/${name}`),
      ...['--max-removal=20', '--max-removal-least=10', '--hold-emptied'],
    );
  const review = { isHarmless: false, losses: [], points: [], example: null, waiting: 0 };
  const isKrills = (path: string) => path.startsWith(onVolume.krillData);

  const replace = (machine: CommandMachine): Partial<CommandMachine> => {
    const files: CommandMachine['files'] = {
      ...machine.files,
      read: (path) =>
        isKrills(path)
          ? orWhenMissing(null, readText(join(volume, path)))
          : machine.files.read(path),
      list: (path) =>
        isKrills(path) ? orWhenMissing([], readdir(join(volume, path))) : machine.files.list(path),
      write: (path, text, access) =>
        path === onVolume.accepted
          ? writeFile(join(publish, 'state/accepted.json'), text)
          : machine.files.write(path, text, access),
    };
    const status: CommandMachine['agents']['status'] = async (...asked) => {
      await sync();
      const [simulated, held] = [await machine.agents.status(...asked), await served.held()];
      const real = { ...(await served.rrdp()), rsync: await served.rsync() };
      return simulated && { ...simulated, ...real, ...(held && { held: { ...held, review } }) };
    };
    return {
      files,
      clock: systemClock,
      agents: { ...machine.agents, status },
      krillData: openKrillData(volume, files),
      roaSources: () => ({
        api,
        data: async () => krill.data,
        copy: async () => krill.data,
        served: async () => join(publish, 'rrdp'),
      }),
      localBackupSource: async () => ({
        ...(await machine.localBackupSource()),
        krill: exportAtQuietMoment(krill.data),
      }),
    };
  };
  return { krill, api, publish, served, sync, replace };
}
