import { paths } from '@krillmanager/core';
import type { Cluster } from '../../harness/cluster.ts';
import { brickHosts, type Layout, type Targets, withBrick, withData } from '../layout.ts';
import { type DrillFault, run, type Scene } from './faults.ts';

const data = `${paths.brick}/krill/data`;
const caDirectory = 'cas/benchmark-0';
const oldCommand = `${caDirectory}/command-1.json`;
/** As if the bricks were last compared a day ago, and the share with command-1.json were next. */
const dayPasses = `echo '{"atMs":0,"nextShare":1}' >${paths.local}/compared.json`;

async function startComparison(scene: Scene): Promise<void> {
  await Promise.all(scene.hosts.map((each) => run(scene, each, dayPasses)));
  // This agent compares. It also remembers its last run by the monotonic clock.
  await run(scene, 'h1', 'systemctl restart krillmanager-agent');
}

/** Damages one copy of a file, which `script` gets as $file. */
const damage = (name: string, path: string, script: string): DrillFault => ({
  name,
  needs: 3,
  destroys: true,
  targets: withBrick,
  strike: async (scene) => {
    await run(scene, scene.hosts[0], `file=${data}/${path}; ${script}`);
    return () => startComparison(scene);
  },
  remains: copiesDiffer(path, {
    'sha256sum $file': withData,
    'getfattr -e hex -n trusted.gfid $file': withBrick,
  }),
});

/** @param scripts each gets the path in a brick as $file, and has to print the same on its hosts */
const copiesDiffer =
  (path: string, scripts: Readonly<Record<string, Targets>>) =>
  async ({ lab }: Cluster, layout: Layout): Promise<readonly string[]> => {
    for (const [script, hosts] of Object.entries(scripts)) {
      const argv = ['sh', '-c', `file=${data}/${path}; ${script}`];
      const current = hosts(layout).filter((host) => host !== layout.absent);
      const results = await Promise.all(current.map((host) => lab.tryExec(host, argv)));
      if (new Set(results.map(({ stdout }) => stdout)).size > 1)
        return [`the copies differ in ${path}`];
    }
    return [];
  };

const writeZeros = 'dd if=/dev/zero of=$file bs=64 count=1 conv=notrunc,fsync';

/** A lone data brick has no other to compare with, so the key store is the judge. */
async function keysDiffer({ lab }: Cluster, layout: Layout): Promise<readonly string[]> {
  const script = `cd ${paths.keyStore}/*; for key in ${data}/keys/*; do cmp $key $(basename $key); done 2>&1`;
  const hosts = withData(layout).filter((host) => host !== layout.absent);
  const results = await Promise.all(hosts.map((host) => lab.tryExec(host, ['sh', '-c', script])));
  return results.flatMap(({ stdout }) => stdout.match(/.*differ.*/) ?? []);
}

const loneFile = (mark: string, index: string): string =>
  `id=$(cat /proc/sys/kernel/random/uuid); file=${data}/.tmp/.tmp$id; cd ${paths.brick}/.glusterfs
  link=$(echo $id | sed -E 's,(..)(..).*,\\1/\\2/&,'); mkdir -p $(dirname $link); touch $file
  setfattr -n trusted.gfid -v 0x$(echo $id | tr -d -) $file; ln $file $link
  setfattr -n trusted.afr.${mark} -v 0x000000010000000000000000 $file; touch indices/${index}/$id`;

/** What a disk or a power cut does to the files of GlusterFS on one node. */
export const damages: readonly DrillFault[] = [
  damage('other-bytes', oldCommand, writeZeros),
  damage(
    'other-gfid',
    'repo/rrdp/notification.xml',
    'setfattr -n trusted.gfid -v 0x$(openssl rand -hex 16) $file',
  ),
  {
    // A power cut, after which fsck has removed the oldest key or an old command.
    name: 'lost-file',
    needs: 3,
    needsThreeCopies: true,
    destroys: true,
    endsServing: true,
    isLast: true,
    does: 'boot',
    targets: withData,
    strike: async (scene) => {
      const { cluster, hosts, random } = scene;
      const file = random.pick([`keys/$(ls -tr ${data}/keys | head -1)`, oldCommand]);
      await run(scene, hosts[0], `find ${paths.brick} -samefile ${data}/${file} -delete; sync`);
      await cluster.lab.kill(hosts[0]);
      return async () => {
        await cluster.lab.boot(hosts[0]);
        await startComparison(scene);
      };
    },
    remains: async (cluster, layout) => [
      ...(await copiesDiffer('keys', { 'ls -tr $file | head -1': withData })(cluster, layout)),
      ...(await copiesDiffer(oldCommand, { 'sha256sum $file': withData })(cluster, layout)),
    ],
  },
  {
    // A power cut, after which fsck has removed a command that Krill still needs, and that is not its last one.
    name: 'lost-command',
    needs: 3,
    needsThreeCopies: true,
    destroys: true,
    endsServing: true,
    isLast: true,
    does: 'boot',
    targets: withData,
    strike: async (scene) => {
      const { cluster, hosts } = scene;
      // Two new ones, because Krill no longer needs those before its snapshot.
      for (const option of ['--add', '--remove'])
        await cluster.krillc(
          hosts[0],
          'roas',
          'update',
          '--ca',
          'benchmark-0',
          option,
          '10.0.0.0/24 => 69998',
        );
      const file = `$(ls -v ${data}/${caDirectory}/command-*.json | tail -2 | head -1)`;
      await run(scene, hosts[0], `find ${paths.brick} -samefile ${file} -delete; sync`);
      await cluster.lab.kill(hosts[0]);
      return () => cluster.lab.boot(hosts[0]);
    },
    remains: copiesDiffer(caDirectory, { 'ls $file | grep ^command-': withData }),
  },
  {
    // A power cut, after which a key or an old command has wrong bytes.
    name: 'damaged-file',
    needs: 3,
    destroys: true,
    endsServing: true,
    isLast: true,
    does: 'boot',
    targets: withData,
    strike: async (scene) => {
      const { cluster, hosts, random, layout } = scene;
      const storedKey = (order: string) => `keys/$(ls ${order} ${paths.keyStore}/* | head -1)`;
      const hasOtherCopy = withData(layout).filter((host) => host !== layout.absent).length > 1;
      const file = random.pick([
        storedKey('-t'),
        storedKey('-tr'),
        ...(hasOtherCopy ? [oldCommand] : []),
      ]);
      await run(scene, hosts[0], `file=${data}/${file}; ${writeZeros}`);
      await cluster.lab.kill(hosts[0]);
      return async () => {
        await cluster.lab.boot(hosts[0]);
        await startComparison(scene);
      };
    },
    remains: async (cluster, layout) => [
      ...(await keysDiffer(cluster, layout)),
      ...(await copiesDiffer(oldCommand, { 'sha256sum $file': withData })(cluster, layout)),
    ],
  },
  {
    // One copy alone has two files: one with a write begun, and one that it wants to give to another.
    name: 'lone-file',
    needs: 3,
    destroys: true,
    targets: withBrick,
    strike: (scene) => {
      const [host] = scene.hosts;
      const other = `krillmanager-client-${(brickHosts.indexOf(host) + 1) % brickHosts.length}`;
      return run(scene, host, `${loneFile('dirty', 'dirty')}\n${loneFile(other, 'xattrop')}`);
    },
    remains: copiesDiffer('.tmp', { 'ls $file/.tmp*-*': withBrick }),
  },
  {
    name: 'empty-peer-files',
    needs: 3,
    destroys: true,
    strike: (scene) =>
      run(
        scene,
        scene.hosts[0],
        'systemctl stop glusterd; truncate -s0 /var/lib/glusterd/peers/*; systemctl start glusterd',
      ),
  },
];
