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
    'enrol 10.55.0.2 with its join secret, and open its internal ports to the nodes',
  ],
  'trust.set': [
    {
      kind: 'trust.set',
      certificates: { [h1]: [], [h2]: [] },
      awaited: [h2],
      isOn: true,
    },
    'restrict GlusterFS to the TLS certificates of 2 nodes',
  ],
  'trust.renew': [{ kind: 'trust.renew', nodes }, 'replace the TLS keys of GlusterFS on 3 nodes'],
  'tls.waive': [{ kind: 'tls.waive', nodes: [h2] }, 'turn off TLS for GlusterFS on 10.55.0.2'],
  'tls.switch': [
    { kind: 'tls.switch', nodes, krill: null, destructive: true },
    'switch GlusterFS to TLS: Krill is down for up to two minutes, and RRDP and rsync continue',
  ],
  'tls.await': [
    { kind: 'tls.await', nodes: [h2] },
    'wait until GlusterFS on 10.55.0.2 has switched to TLS',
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
    'end all login sessions in Krill: users have to log in again',
  ],
  'krill.certify': [
    { kind: 'krill.certify' },
    'replace the TLS certificate between NGINX and Krill',
  ],
  'mirror.prepare': [
    { kind: 'mirror.prepare' },
    'make this server a mirror, with its settings in /var/lib/krillmanager/mirror',
  ],
  'names.assign': [{ kind: 'names.assign', nodes }, 'list 3 nodes in /etc/hosts'],
  'glusterd.speak': [
    { kind: 'glusterd.speak', node: h2, family: 'ipv6' },
    'set GlusterFS on 10.55.0.2 to IPv6',
  ],
  'peers.await': [
    { kind: 'peers.await', node: h2, nodes },
    'wait until GlusterFS on 10.55.0.2 is connected to its peers',
  ],
  'node.drain': [
    { kind: 'node.drain', node: h2 },
    'drain 10.55.0.2: its /ready check fails, and it closes each connection after one response',
  ],
  'node.readmit': [{ kind: 'node.readmit', node: h2 }, 'end the shut-out of 10.55.0.2'],
  'node.undrain': [
    { kind: 'node.undrain', node: h2 },
    'undrain 10.55.0.2: load balancers may send it clients again',
  ],
  'swarm.init': [
    { kind: 'swarm.init', advertise: h1, addressPool: '10.255.0.0/16' },
    'create a Docker Swarm with manager 10.55.0.1',
  ],
  'swarm.promote': [{ kind: 'swarm.promote', node: h2 }, 'make 10.55.0.2 a Swarm manager'],
  'swarm.label': [
    { kind: 'swarm.label', node: h2, label: 'krill', value: 'ok' },
    'allow Krill to run on 10.55.0.2',
  ],
  'pool.probe': [{ kind: 'pool.probe', peer: h2 }, 'add 10.55.0.2 to the GlusterFS pool'],
  'pool.readmit': [
    { kind: 'pool.readmit', node: h2, pool: { opVersion: 100_000, members: [] } },
    'add the new server 10.55.0.2 to the GlusterFS pool, in place of the old one',
  ],
  'volume.create': [
    { kind: 'volume.create', volume: desired.volume },
    'create volume krillmanager with 3 replicas on km-10-55-0-1:/srv/krillmanager/brick, km-10-55-0-2:/srv/krillmanager/brick, km-10-55-0-3:/srv/krillmanager/brick',
  ],
  'volume.set': [
    { kind: 'volume.set', volume: 'krillmanager', options: { a: 'on', b: 'off' } },
    'set a, b on volume krillmanager',
  ],
  'volume.start': [
    { kind: 'volume.start', volume: 'krillmanager', bricks: 3 },
    'start volume krillmanager',
  ],
  'volume.restartBricks': [
    { kind: 'volume.restartBricks', volume: 'v', bricks: [{ host: 'a', path: '/b' }] },
    'start the stopped bricks of volume v: a:/b',
  ],
  'volume.resetBrick': [
    {
      kind: 'volume.resetBrick',
      volume: 'v',
      brick: { host: 'a', path: '/b' },
      destructive: true,
    },
    'rebuild the empty brick a:/b of volume v from the other bricks. If the old disk is intact but not mounted, mount it instead',
  ],
  'volume.replaceBrick': [
    {
      kind: 'volume.replaceBrick',
      volume: 'v',
      lost: { host: 'a', path: '/b' },
      brick: { host: 'c', path: '/b' },
    },
    'replace the lost brick a:/b of volume v with c:/b',
  ],
  'volume.mount': [{ kind: 'volume.mount', volume: 'krillmanager' }, 'mount volume krillmanager'],
  'cluster.found': [{ kind: 'cluster.found', cluster }, 'record the new id c1'],
  'cluster.renew': [
    { kind: 'cluster.renew', cluster: { ...cluster, epoch: 2 } },
    'begin epoch 2 of the cluster: its nodes leave the old Swarm',
  ],
  'settings.publish': [{ kind: 'settings.publish', settings }, 'save the settings for 3 nodes'],
  'certificate.issue': [
    { kind: 'certificate.issue', names: ['a.lab', 'b.lab'] },
    'issue a TLS certificate for a.lab, b.lab from the private TLS CA',
  ],
  'join.open': [
    { kind: 'join.open', managers: [h1], nodes },
    "share the Swarm's join token with 3 nodes over the volume",
  ],
  'member.await': [
    { kind: 'member.await', node: h2, deadlineSeconds: 600 },
    'wait for 10.55.0.2 to join the Swarm',
  ],
  'join.close': [{ kind: 'join.close' }, "revoke the Swarm's join token"],
  'krill.prepare': [
    { kind: 'krill.prepare', cluster },
    "prepare Krill's directories, admin token and TLS certificate on the volume",
  ],
  'krill.startOver': [
    { kind: 'krill.startOver', destructive: true },
    "restart Krill's interrupted initialisation from scratch: its keys, CAs and trust anchor are moved aside on the volume",
  ],
  'krill.token': [{ kind: 'krill.token' }, "replace Krill's admin token"],
  'service.remove': [{ kind: 'service.remove', name: 'krill' }, 'stop Krill'],
  'certificate.copy': [
    { kind: 'certificate.copy', names: ['a.lab'] },
    'install your TLS certificate for a.lab',
  ],
  'acme.prepare': [
    { kind: 'acme.prepare', directory: 'https://acme.example/directory' },
    'prepare the ACME account at acme.example',
  ],
  'acme.order': [{ kind: 'acme.order' }, 'order the TLS certificate by ACME'],
  'configuration.keep': [
    { kind: 'configuration.keep' },
    'store the configuration file for "krillmanager edit"',
  ],
  'recovery.end': [{ kind: 'recovery.end' }, 'record that the interrupted recovery is complete'],
  'brick.repair': [
    { kind: 'brick.repair', node: h2, path: 'a', right: '', source: h2, wrong: null },
    'replace a on 10.55.0.2 from the other bricks, and keep the corrupt file',
  ],
  'krill.permit': [{ kind: 'krill.permit' }, 'allow Krill to create new keys at its first start'],
  'service.apply': [
    { kind: 'service.apply', spec: krillSpec(release, 'c1', settings) },
    'start Krill',
  ],
  'krill.await': [{ kind: 'krill.await', mode: 'testbed' }, 'wait until Krill answers'],
  'volume.addBrick': [
    { kind: 'volume.addBrick', volume: 'v', brick: { host: 'a', path: '/b' }, replica: 4 },
    'add brick 4 of volume v on a:/b',
  ],
  'volume.heal': [
    { kind: 'volume.heal', volume: 'v', bricks: 4, nodes },
    'wait until every brick of volume v is connected and healed',
  ],
  'volume.enableGranularHeal': [
    { kind: 'volume.enableGranularHeal', volume: 'v', bricks: 3, nodes },
    'enable granular heal of volume v, once all bricks are healed',
  ],
  'volume.removeBrick': [
    { kind: 'volume.removeBrick', volume: 'v', brick: { host: 'a', path: '/b' }, replica: 3 },
    'reduce volume v to 3 replicas: remove the brick a:/b',
  ],
  'node.replace': [
    { kind: 'node.replace', node: h2, destructive: true },
    'replace 10.55.0.2 by the new server there: what only the old one had is lost, and it must not be switched on again',
  ],
  'serving.try': [
    { kind: 'serving.try', service: 'nginx' },
    'test nginx.http and nginx.server in a temporary container',
  ],
  'krill.try': [
    { kind: 'krill.try', nodes: [h2], hash: 'h' },
    "test Krill's settings in a temporary container on 10.55.0.2",
  ],
  'krill.keepFormer': [
    { kind: 'krill.keepFormer' },
    "save Krill's current settings, for a rollback if it does not start",
  ],
  'krill.secrets': [{ kind: 'krill.secrets' }, "update Krill's secrets from krill.secretsFile"],
  'krill.vacate': [{ kind: 'krill.vacate', node: h2 }, "exclude 10.55.0.2 from Krill's failover"],
  'krill.keepOff': [
    { kind: 'krill.keepOff', node: h2 },
    "exclude 10.55.0.2 from Krill's failover until it has this release",
  ],
  'swarm.demote': [{ kind: 'swarm.demote', node: h2 }, 'make 10.55.0.2 a Swarm worker'],
  'node.evict': [
    { kind: 'node.evict', node: h2, destructive: true },
    'remove 10.55.0.2 from the cluster: it stops serving',
  ],
  'swarm.remove': [
    { kind: 'swarm.remove', node: h2, nodeId: 'n2', destructive: true },
    'remove 10.55.0.2 from the Swarm',
  ],
  'pool.detach': [
    { kind: 'pool.detach', node: h2, host: 'km-10-55-0-2', silent: 'down', destructive: true },
    "remove 10.55.0.2 from the GlusterFS pool by force: it does not answer, so its disk keeps Krill's keys and any backups",
  ],
  'member.forget': [
    { kind: 'member.forget', node: h2 },
    'delete the records of 10.55.0.2 from the volume',
  ],
  'swarm.activate': [
    { kind: 'swarm.activate', node: h2 },
    'set the Swarm availability of 10.55.0.2 to "active", so that Krill can run there',
  ],
  'backup.make': [{ kind: 'backup.make', directory: '/b' }, 'make a backup in /b'],
  'roas.save': [{ kind: 'roas.save', restored: '/d' }, 'export the current ROAs to a file'],
  'configuration.save': [
    { kind: 'configuration.save', id: 'r' },
    "write the settings of the krill.conf to this server's configuration",
  ],
  'data.stage': [
    { kind: 'data.stage', id: 'r', from },
    'copy the restored data to the volume, while Krill keeps its current data',
  ],
  'data.replace': [
    { kind: 'data.replace', id: 'r', from, destructive: true },
    'stop Krill and replace its data; the old data stays on the volume',
  ],
  'session.await': [
    { kind: 'session.await', id: 'r' },
    'wait until all nodes serve the restored repository',
  ],
  'parents.rejoin': [
    { kind: 'parents.rejoin', id: 'r', cas: ['ca'], destructive: true },
    "remove and re-add each parent that knows a newer key of its CA; that parent revokes the CA's certificates",
  ],
  'objects.reissue': [{ kind: 'objects.reissue', id: 'r' }, 'reissue the manifests of all CAs'],
  'data.return': [
    { kind: 'data.return', id: 'r' },
    'stop Krill and roll back to its data from before the restore',
  ],
  'release.stage': [{ kind: 'release.stage', file: '/r', name: 'x' }, 'copy /r to the volume'],
  'release.clear': [{ kind: 'release.clear' }, 'remove the release archive from the volume'],
  'release.change': [
    { kind: 'release.change', node: h2, order: { id: 'o', from: '1', to: '2', sha256: null } },
    'install release 2 on 10.55.0.2, in place of 1',
  ],
  'serving.leaveWord': [
    { kind: 'serving.leaveWord', nodes: [h2, h3], hash: 'x' },
    'queue the change for 10.55.0.2, 10.55.0.3: unavailable now, so it applies after recovery',
  ],
  'serving.assign': [
    { kind: 'serving.assign', nodes: [h2, h3], hash: 'x' },
    'start the serving containers on 10.55.0.2, 10.55.0.3',
  ],
  'serving.await': [
    { kind: 'serving.await', node: h2, hash: 'x', stopped: true },
    'stop serving on 10.55.0.2',
  ],
  'serving.roll': [
    { kind: 'serving.roll', node: h2, hash: 'x' },
    'update the serving containers on 10.55.0.2',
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
