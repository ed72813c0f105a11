import { describe as about, expect, test } from '@jest/globals';
import { krillSpec } from '@krillmanager/core';
import {
  cluster,
  h1,
  h2,
  h3,
  nodes,
  release,
  settings,
} from '@krillmanager/core/testing/three-nodes';
import { desired } from '../testing/observations.ts';
import { describe } from './handlers.ts';
import type { Step } from './step.ts';

const from = { data: '/d', trustAnchor: '/t', madeAtMs: 0 };

/** One step of each kind. A missing kind is a compile error. */
const lines: { readonly [K in Step['kind']]: readonly [Extract<Step, { kind: K }>, string] } = {
  'agent.enable': [
    { kind: 'agent.enable', node: h1 },
    'start the agent on 10.55.0.1, now and at every boot',
  ],
  'firewall.open': [
    { kind: 'firewall.open', node: h1 },
    'restrict the internal ports of 10.55.0.1 to the nodes',
  ],
  'node.enrol': [
    { kind: 'node.enrol', node: h2 },
    'enrol 10.55.0.2 with its join secret: it admits the other nodes',
  ],
  'trust.set': [
    {
      kind: 'trust.set',
      certificates: { [h1]: [], [h2]: [] },
      awaited: [h2],
      isOn: true,
    },
    'let GlusterFS trust the keys of 2 nodes, and no others',
  ],
  'trust.renew': [{ kind: 'trust.renew', nodes }, 'give GlusterFS a new key on each of 3 nodes'],
  'tls.waive': [{ kind: 'tls.waive', nodes: [h2] }, 'let GlusterFS on 10.55.0.2 work without TLS'],
  'tls.switch': [
    { kind: 'tls.switch', nodes, krill: null, destructive: true },
    'change GlusterFS to TLS: Krill is away for up to two minutes, and RRDP and rsync go on',
  ],
  'tls.await': [
    { kind: 'tls.await', nodes: [h2] },
    'wait until GlusterFS on 10.55.0.2 has changed to TLS',
  ],
  'authority.replace': [
    { kind: 'authority.replace', destructive: true },
    "replace the cluster's TLS CA: clients that trust it need the new one, and the agents make new keys",
  ],
  'krill.users': [{ kind: 'krill.users', change: 'remove the user joe' }, 'remove the user joe'],
  'krill.revokePasswords': [
    { kind: 'krill.revokePasswords', names: ['ann', 'joe'] },
    'revoke the configured password of ann, joe, so that no older file brings it back',
  ],
  'krill.endLogins': [
    { kind: 'krill.endLogins' },
    "remove the key of Krill's logins: users have to log in again",
  ],
  'krill.certify': [
    { kind: 'krill.certify' },
    'issue another certificate for the connections between NGINX and Krill',
  ],
  'mirror.prepare': [
    { kind: 'mirror.prepare' },
    'make this server a mirror, with its settings in /var/lib/krillmanager/mirror',
  ],
  'names.assign': [{ kind: 'names.assign', nodes }, 'name 3 nodes in /etc/hosts'],
  'glusterd.speak': [
    { kind: 'glusterd.speak', node: h2, family: 'ipv6' },
    'set GlusterFS on 10.55.0.2 to IPv6',
  ],
  'peers.await': [
    { kind: 'peers.await', node: h2, nodes },
    'wait until 10.55.0.2 is connected to its peers by name',
  ],
  'node.drain': [
    { kind: 'node.drain', node: h2 },
    'drain 10.55.0.2: its /ready fails, and it ends each connection after one answer',
  ],
  'node.readmit': [{ kind: 'node.readmit', node: h2 }, 'end the shut-out of 10.55.0.2'],
  'node.undrain': [
    { kind: 'node.undrain', node: h2 },
    'let load balancers send clients to 10.55.0.2 again',
  ],
  'swarm.init': [
    { kind: 'swarm.init', advertise: h1, addressPool: '10.255.0.0/16' },
    'start a Swarm with manager 10.55.0.1',
  ],
  'swarm.promote': [{ kind: 'swarm.promote', node: h2 }, 'make 10.55.0.2 a Swarm manager'],
  'swarm.label': [
    { kind: 'swarm.label', node: h2, label: 'krill', value: 'ok' },
    'label 10.55.0.2 with krill=ok',
  ],
  'pool.probe': [{ kind: 'pool.probe', peer: h2 }, 'add 10.55.0.2 to the storage pool'],
  'pool.readmit': [
    { kind: 'pool.readmit', node: h2, pool: { opVersion: 100_000, members: [] } },
    'give the new server 10.55.0.2 its place in the storage pool',
  ],
  'volume.create': [
    { kind: 'volume.create', volume: desired.volume },
    'create volume krillmanager with 3 replicas on km-10-55-0-1:/srv/krillmanager/brick, km-10-55-0-2:/srv/krillmanager/brick, km-10-55-0-3:/srv/krillmanager/brick',
  ],
  'volume.set': [
    { kind: 'volume.set', volume: 'krillmanager', options: { a: 'on', b: 'off' } },
    'set 2 options of volume krillmanager',
  ],
  'volume.start': [
    { kind: 'volume.start', volume: 'krillmanager', bricks: 3 },
    'start volume krillmanager',
  ],
  'volume.restartBricks': [
    { kind: 'volume.restartBricks', volume: 'v', bricks: [{ host: 'a', path: '/b' }] },
    'start the bricks of volume v that do not run: a:/b',
  ],
  'volume.resetBrick': [
    {
      kind: 'volume.resetBrick',
      volume: 'v',
      brick: { host: 'a', path: '/b' },
      destructive: true,
    },
    'fill the brick of volume v on a:/b again, because it is empty. If the old disk is intact but not mounted, mount it instead',
  ],
  'volume.replaceBrick': [
    {
      kind: 'volume.replaceBrick',
      volume: 'v',
      lost: { host: 'a', path: '/b' },
      brick: { host: 'c', path: '/b' },
    },
    'create a brick of volume v on c:/b instead of the lost one on a:/b',
  ],
  'volume.mount': [{ kind: 'volume.mount', volume: 'krillmanager' }, 'mount volume krillmanager'],
  'cluster.found': [{ kind: 'cluster.found', cluster }, 'record the new id c1'],
  'cluster.renew': [
    { kind: 'cluster.renew', cluster: { ...cluster, epoch: 2 } },
    'begin epoch 2 of the cluster: its servers leave the old Swarm',
  ],
  'settings.publish': [{ kind: 'settings.publish', settings }, 'publish the settings for 3 nodes'],
  'certificate.issue': [
    { kind: 'certificate.issue', names: ['a.lab', 'b.lab'] },
    'issue a certificate for a.lab, b.lab',
  ],
  'join.open': [
    { kind: 'join.open', managers: [h1], nodes },
    'share the join token with 3 nodes over the volume',
  ],
  'member.await': [
    { kind: 'member.await', node: h2, deadlineSeconds: 600 },
    'wait for 10.55.0.2 to join the Swarm',
  ],
  'join.close': [
    { kind: 'join.close' },
    'make the join token invalid and remove it from the volume',
  ],
  'krill.prepare': [
    { kind: 'krill.prepare', cluster },
    "create Krill's directories and its administrator's token on the volume",
  ],
  'krill.startOver': [
    { kind: 'krill.startOver', destructive: true },
    'start Krill over: its initialisation was interrupted, and the keys, CAs and trust anchor that it made are moved aside on the volume',
  ],
  'krill.token': [{ kind: 'krill.token' }, "give Krill's administrator another token"],
  'service.remove': [
    { kind: 'service.remove', name: 'krill' },
    'stop krill and take it out of the Swarm',
  ],
  'certificate.copy': [
    { kind: 'certificate.copy', names: ['a.lab'] },
    'use your certificate for a.lab',
  ],
  'acme.prepare': [
    { kind: 'acme.prepare', directory: 'https://acme.example/directory' },
    'prepare the account at acme.example',
  ],
  'acme.order': [{ kind: 'acme.order' }, 'try to get the certificate by ACME'],
  'configuration.keep': [
    { kind: 'configuration.keep' },
    'keep the applied configuration for "krillmanager edit"',
  ],
  'recovery.end': [{ kind: 'recovery.end' }, 'record that the interrupted recovery is complete'],
  'brick.repair': [
    { kind: 'brick.repair', node: h2, path: 'a', right: '', source: h2, wrong: null },
    'replace a on 10.55.0.2 from the other bricks, and keep the corrupt file',
  ],
  'krill.permit': [{ kind: 'krill.permit' }, 'permit the one initialisation of Krill'],
  'service.apply': [
    { kind: 'service.apply', spec: krillSpec(release, 'c1', settings) },
    'run krill once in the Swarm',
  ],
  'krill.await': [
    { kind: 'krill.await', mode: 'testbed' },
    'wait for Krill (mode testbed) to be initialised and to run',
  ],
  'volume.addBrick': [
    { kind: 'volume.addBrick', volume: 'v', brick: { host: 'a', path: '/b' }, replica: 4 },
    'add brick 4 of volume v on a:/b',
  ],
  'volume.heal': [
    { kind: 'volume.heal', volume: 'v', bricks: 4, nodes },
    'wait until every brick of volume v is in use and healed',
  ],
  'volume.enableGranularHeal': [
    { kind: 'volume.enableGranularHeal', volume: 'v', bricks: 3, nodes },
    'enable granular heal of volume v, once all bricks are healed',
  ],
  'volume.removeBrick': [
    { kind: 'volume.removeBrick', volume: 'v', brick: { host: 'a', path: '/b' }, replica: 3 },
    'reduce volume v to 3 replicas: remove the one on a:/b',
  ],
  'node.replace': [
    { kind: 'node.replace', node: h2, destructive: true },
    'replace 10.55.0.2 by the new server there: what only the old one had is lost, and it must not be switched on again',
  ],
  'serving.try': [{ kind: 'serving.try', service: 'nginx' }, 'let nginx check your lines'],
  'krill.try': [
    { kind: 'krill.try', nodes: [h2], hash: 'h' },
    'let a second Krill try your settings on 10.55.0.2',
  ],
  'krill.keepFormer': [
    { kind: 'krill.keepFormer' },
    "keep Krill's present settings, until it has started with the new ones",
  ],
  'krill.secrets': [
    { kind: 'krill.secrets' },
    "bring Krill's secret settings on the volume up to date",
  ],
  'krill.vacate': [{ kind: 'krill.vacate', node: h2 }, 'move Krill from 10.55.0.2 to another node'],
  'krill.keepOff': [
    { kind: 'krill.keepOff', node: h2 },
    'keep Krill off 10.55.0.2 until it has this release',
  ],
  'swarm.demote': [{ kind: 'swarm.demote', node: h2 }, 'make 10.55.0.2 a Swarm worker'],
  'node.evict': [
    { kind: 'node.evict', node: h2, destructive: true },
    'evict 10.55.0.2: it stops serving and forgets the cluster',
  ],
  'swarm.remove': [
    { kind: 'swarm.remove', node: h2, nodeId: 'n2', destructive: true },
    'remove 10.55.0.2 from the Swarm',
  ],
  'pool.detach': [
    { kind: 'pool.detach', node: h2, host: 'km-10-55-0-2', silent: 'down', destructive: true },
    "take 10.55.0.2 out of the storage pool by force: it does not answer, so its disk keeps Krill's keys and any backups",
  ],
  'member.forget': [{ kind: 'member.forget', node: h2 }, 'forget 10.55.0.2 on the volume'],
  'swarm.activate': [
    { kind: 'swarm.activate', node: h2 },
    'let the Swarm start Krill on 10.55.0.2 again: its availability is not "active"',
  ],
  'backup.make': [{ kind: 'backup.make', directory: '/b' }, 'make a backup in /b'],
  'roas.save': [{ kind: 'roas.save', restored: '/d' }, 'save the present ROAs in a file'],
  'configuration.save': [
    { kind: 'configuration.save', id: 'r' },
    "write the settings of the krill.conf to this server's configuration",
  ],
  'data.stage': [
    { kind: 'data.stage', id: 'r', from },
    "copy the data to the volume, beside Krill's own",
  ],
  'data.replace': [
    { kind: 'data.replace', id: 'r', from, destructive: true },
    'stop Krill and replace its data; the present data stays on the volume',
  ],
  'session.await': [
    { kind: 'session.await', id: 'r' },
    'wait until all nodes serve the restored repository',
  ],
  'parents.rejoin': [
    { kind: 'parents.rejoin', id: 'r', cas: ['ca'], destructive: true },
    'if a parent has a newer key, leave it and join it again; it revokes its certificates',
  ],
  'objects.reissue': [{ kind: 'objects.reissue', id: 'r' }, 'let all CAs reissue their manifests'],
  'data.return': [{ kind: 'data.return', id: 'r' }, 'stop Krill and give it its former data'],
  'release.stage': [{ kind: 'release.stage', file: '/r', name: 'x' }, 'copy /r to the volume'],
  'release.clear': [{ kind: 'release.clear' }, 'remove the archive from the volume'],
  'release.change': [
    { kind: 'release.change', node: h2, order: { id: 'o', from: '1', to: '2', sha256: null } },
    'install release 2 on 10.55.0.2, in place of 1',
  ],
  'serving.leaveWord': [
    { kind: 'serving.leaveWord', nodes: [h2, h3], hash: 'x' },
    'record the change on the volume for 10.55.0.2, 10.55.0.3: no answer now, the change is applied after recovery',
  ],
  'serving.assign': [
    { kind: 'serving.assign', nodes: [h2, h3], hash: 'x' },
    'let 10.55.0.2, 10.55.0.3 begin to serve RRDP and rsync',
  ],
  'serving.await': [
    { kind: 'serving.await', node: h2, hash: 'x', stopped: true },
    'stop serving on 10.55.0.2',
  ],
  'serving.roll': [
    { kind: 'serving.roll', node: h2, hash: 'x' },
    'serve RRDP and rsync on 10.55.0.2',
  ],
};

about('a step says what it does, in one line', () => {
  test.each(Object.values<readonly [Step, string]>(lines))('$kind', (step, line) => {
    expect(describe(step)).toBe(line);
  });

  test('for one node', () => {
    const alone = { ...settings, nodes: [h1] };
    expect(describe({ kind: 'settings.publish', settings: alone })).toMatch(/for one node$/);
  });
});
