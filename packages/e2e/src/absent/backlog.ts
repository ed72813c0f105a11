/** Gives the running bricks what they would record for an absent one in days, within seconds. */
import { randomUUID } from 'node:crypto';
import { hostName, minuteMs, onVolume, parseIp, paths, volumeName } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import type { Cluster } from '../harness/cluster.ts';

const glusterdDir = `/var/lib/glusterd/vols/${volumeName}`;
/** Each write uses a new name in one of these. */
const busyDirectories = [`${onVolume.krillData}/.tmp`, `${onVolume.krillData}/tasks`, 'barrier'];
const filesPerDirectory = 150;

const prelude = `import os, uuid
os.chdir('${paths.brick}')
def names_index(directory):
    gfid = uuid.UUID(bytes=os.getxattr(directory, 'trusted.gfid'))
    return f'.glusterfs/indices/entry-changes/{gfid}'
`;

export function backlogOf(cluster: Cluster, absent: LabHost, survivors: readonly LabHost[]) {
  const { lab } = cluster;
  const [writer = 'h1'] = survivors;
  const patient = { timeoutMs: 10 * minuteMs };
  const onBricks = (script: string) =>
    Promise.all(
      survivors.map((host) => lab.exec(host, ['python3', '-c', prelude + script], patient)),
    );
  /** A change through the volume, so that GlusterFS itself marks these directories. */
  const change = (directories: readonly string[]) =>
    lab.sh(
      writer,
      `cd ${paths.volume}; for d in ${directories.join(' ')}; do mkdir -p $d $d/.x; rmdir $d/.x; done`,
      patient,
    );

  /** Names of files that were created and removed again. */
  async function addNames(count: number): Promise<void> {
    await change(busyDirectories);
    await onBricks(`for directory in ${JSON.stringify(busyDirectories)}:
    index = names_index(directory)
    for number in range(${Math.ceil(count / busyDirectories.length)}):
        name = f'{index}/.gone-${randomUUID().slice(0, 8)}-{number}'
        # GlusterFS uses hard links, too.
        if number % 50000 == 0: base = name; open(base, 'w').close()
        else: os.link(base, name)`);
  }

  /** Files of 2 kB that the absent brick lacks. */
  async function addFiles(count: number): Promise<void> {
    const run = randomUUID();
    const directories = Array.from(
      { length: Math.ceil(count / filesPerDirectory) },
      (_, at) => `${onVolume.krill}/backlog-${run}/${at}`,
    );
    await change(directories);
    const definition = `${glusterdDir}/bricks/${hostName(parseIp(cluster.ip(absent)))}:*`;
    const brickId = (await lab.sh(writer, `sed -n 's/^brick-id=//p' ${definition}`)).trim();
    await onBricks(`for number in range(${count}):
    directory = f'${onVolume.krill}/backlog-${run}/{number // ${filesPerDirectory}}'
    path, gfid = f'{directory}/{number}', uuid.uuid5(uuid.UUID('${run}'), str(number))
    with open(path, 'wb') as file: file.write(gfid.bytes * 128)
    os.setxattr(path, 'trusted.gfid', gfid.bytes)
    os.setxattr(path, 'trusted.afr.${brickId}', bytes.fromhex('000000020000000100000000'))
    links = f'.glusterfs/{gfid.hex[:2]}/{gfid.hex[2:4]}'
    os.makedirs(links, 0o700, exist_ok=True)
    os.link(path, f'{links}/{gfid}')
    for entry in f'.glusterfs/indices/xattrop/{gfid}', f'{names_index(directory)}/{number}':
        open(entry, 'w').close()`);
  }

  /** The agents react to the first files, as they would in a real absence. The others follow. */
  async function add({ files, names }: { files: number; names: number }): Promise<void> {
    await addNames(names);
    await addFiles(filesPerDirectory);
    const marks = `cd ${paths.brick}; getfattr -d -e hex -m trusted.afr ${busyDirectories.join(' ')}`;
    const areFull = (dump: string) => dump.match(/=0x(?!0{8})/g)?.length === busyDirectories.length;
    for (const host of survivors)
      await eventually(() => lab.sh(host, marks), areFull, 3 * minuteMs);
    await addFiles(files - filesPerDirectory);
  }
  return { add };
}
