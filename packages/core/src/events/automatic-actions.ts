/**
 * All that the cluster does by itself, except routine work: renewals, rotation, and rewriting files
 * that have drifted. The table in docs/reference.md is made from this one.
 *
 * A pause must not stop what keeps Krill single, its data sound, or its manifests valid.
 */
import { dayMs, hourMs, minuteMs } from '../base/units.ts';

export interface AutomaticAction {
  readonly does: string;
  readonly trigger: string;
  /** A limit that the action's own code enforces, in words for the manual. */
  readonly limit?: string;
  /** How often one node may take the action. Further attempts wait. */
  readonly budget?: { readonly count: number; readonly perMs: number };
  readonly isPausable?: true;
}

const table = {
  'krill-fence': {
    does: 'Kills Krill',
    trigger: 'its locks may be lost',
    limit: 'at once',
  },
  'krill-kill': {
    does: 'Kills Krill',
    trigger: 'it hangs',
    limit: 'after 20 s without progress',
  },
  'krill-exit': {
    does: "Releases Krill's locks for the next one",
    trigger: 'Krill has exited. The event has the reason',
  },
  'krill-calls-end': {
    does: 'Ends the open calls to Krill',
    trigger: 'Krill was killed, or its node is lost or shut out',
  },
  'krill-evict': {
    does: 'Takes the label `krill=ok` from a node',
    trigger:
      'the node lacks the volume or the quorum, is degraded, has a wrong clock or a damaged image, or port 3000 is taken',
    limit: 'never from the last node',
  },
  'krill-admit': {
    does: 'Gives the label `krill=ok` back to a node',
    trigger: 'the node can run Krill again',
  },
  'krill-stop': {
    does: "Stops Krill's container",
    trigger: 'its node is degraded, and another Krill waits for the locks',
  },
  'krill-block': {
    does: 'Keeps Krill from starting on a node, or allows it again',
    trigger: 'another server claims that this node is no longer in the cluster',
    limit: 'until 10 min after the last claim',
  },
  'krill-freeze': {
    does: 'Freezes Krill for a moment',
    trigger: 'a backup reads its data',
    limit: '10 s at most',
  },
  'krill-repair': {
    does: "Repairs Krill's files before its start",
    trigger:
      'an interrupted Krill has left tasks or empty files, or Krill has registered a second signer',
    limit: 'once for each start',
  },
  'object-remove': {
    does: "Removes a publisher's objects, and keeps a copy. The patched Krill then refuses its next such objects, even in a pause or past the budget",
    trigger: 'validators would refuse the repository',
    budget: { count: 30, perMs: 10 * minuteMs },
    isPausable: true,
  },
  'session-reset': {
    does: 'Begins a new RRDP session',
    trigger:
      'all nodes were down or may be reverted, the clock was ahead, deltas have refused objects, or the RRDP files are missing',
    budget: { count: 3, perMs: 10 * minuteMs },
  },
  reissue: {
    does: 'Reissues all manifests',
    trigger: 'all nodes were down or may be reverted, or the clock was ahead',
    limit: '100 CAs in 5 min',
  },
  republish: {
    does: 'Lets Krill publish again',
    trigger: 'it has recorded a serial without writing its files',
    limit: 'every 12 min',
  },
  'task-postpone': {
    does: "Postpones an unpatched Krill's further requests to a server",
    trigger: 'Krill waits for that server, and other tasks are due',
    limit: 'for up to 45 s after the waiting request has ended',
  },
  'child-repair': {
    does: 'Imports or unsuspends a child again',
    trigger: 'a former suspension endangers its certificate',
    limit: '10 imports in 20 s',
    isPausable: true,
  },
  hold: {
    does: 'Holds an update',
    trigger: 'it removes many payloads',
    limit: '`hold.*`',
  },
  'hold-interim': {
    does: 'Serves an interim session',
    trigger: 'a manifest would expire during a hold',
    limit: 'several renewals share one session',
  },
  'hold-end': {
    does: 'Publishes a held update',
    trigger:
      'a review finds it harmless, the other nodes have published it, or its deadline has passed',
  },
  'shut-out': {
    does: 'Shuts out a node, a brick or a link',
    trigger: 'it is degraded',
    limit: 'one at a time',
    isPausable: true,
  },
  readmit: {
    does: 'Ends a shut-out',
    trigger: 'the part is healthy again, or the cluster needs it',
    limit: 'after 20 s of health; twice as long after each relapse, up to 30 min',
  },
  'address-close': {
    does: "Refuses GlusterFS's new connections with an address. It is an event only if another server answers there",
    trigger: 'its node has no heartbeat, and its glusterd does not prove its key',
    limit: 'until it proves its key',
  },
  'brick-bar': {
    does: 'Keeps a brick offline',
    trigger: '`compare-copies --from` has given up its changes, or another disk has replaced it',
    limit: 'until that brick is gone',
  },
  'volume-mount': {
    does: 'Mounts the volume',
    trigger: 'it is not mounted, does not answer, or blocks a killed process',
  },
  'volume-remount': {
    does: 'Mounts the volume again. If Krill runs there, it gets a planned stop first',
    trigger: "GlusterFS's client has reached 70 % of its memory limit",
    limit: 'one node at a time',
    budget: { count: 6, perMs: dayMs },
    isPausable: true,
  },
  'volume-client-kill': {
    does: "Kills the volume's client",
    trigger: 'Krill was fenced, and the volume does not answer',
    limit: 'once for each fence',
  },
  'glusterd-restart': {
    does: 'Restarts glusterd',
    trigger: 'it has failed, or its brick has exited',
    limit: 'back-off from 10 s to 10 min',
    isPausable: true,
  },
  'heal-restart': {
    does: 'Starts a self-heal daemon',
    trigger: 'it has exited, and files wait',
    limit: 'every 15 s',
    isPausable: true,
  },
  'file-replace': {
    does: 'Replaces files of a brick, and keeps the former ones',
    trigger: 'they are corrupt, or in split-brain',
    limit: '100 files each time',
    budget: { count: 5, perMs: hourMs },
    isPausable: true,
  },
  'survivor-repair': {
    does: 'Repairs the running bricks from one of them, gives that one back what its disk has lost, and keeps what it replaces. Stops Krill meanwhile, if its files differ',
    trigger: 'a brick is absent, the others differ, and one of them has all accepted changes',
    budget: { count: 20, perMs: hourMs },
    isPausable: true,
  },
  'key-restore': {
    does: 'Puts a private key back on the volume, from a key store',
    trigger: 'a brick with all changes lacks a key that Krill uses, or has a damaged one',
    limit: 'every 2 min',
  },
  'key-restart': {
    does: 'Restarts Krill',
    trigger:
      "its signer's own key was put back, and Krill has registered a second signer meanwhile",
    limit: 'not while Krill is stopped, the Swarm has no leader, or a command changes the cluster',
    budget: { count: 3, perMs: hourMs },
    isPausable: true,
  },
  'orphan-remove': {
    does: 'Removes directories of a brick, and keeps a copy',
    trigger: 'all other bricks lack them, complete ones have deleted them, and a heal does not end',
    budget: { count: 5, perMs: hourMs },
    isPausable: true,
  },
  'entry-delete': {
    does: 'Deletes empty entries of a brick',
    trigger: 'they lack a GFID or its link, and block a heal',
    budget: { count: 5, perMs: hourMs },
    isPausable: true,
  },
  'brick-overwrite': {
    does: 'Heals a brick from the newer ones',
    trigger: 'it was reverted to a snapshot',
    limit: 'once for each revert',
  },
  'permissions-repair': {
    does: 'Repairs the owners and modes of our own files',
    trigger:
      'another program has changed them, so that a service lacks access or a key is readable',
    budget: { count: 5, perMs: hourMs },
    isPausable: true,
  },
  'service-start': {
    does: 'Starts NGINX, rsyncd or krillsync',
    trigger: 'its container does not run, or still uses an earlier mount of the volume',
  },
  'service-restart': {
    does: 'Restarts NGINX, rsyncd or krillsync',
    trigger: 'it is unhealthy',
    limit: 'every 10 min',
    isPausable: true,
  },
  'image-reload': {
    does: 'Removes the images with their containers, and loads them again',
    trigger: 'an image is damaged',
    limit:
      'hourly if that does not help; stops no service of a node that serves, unless it is drained',
    budget: { count: 4, perMs: hourMs },
    isPausable: true,
  },
  'catch-up': {
    does: 'Restarts krillsync. If the node still lags, remounts the volume',
    trigger: 'the node keeps serving an older serial than the others',
    limit: 'every 10 min; hourly if that does not help',
    isPausable: true,
  },
  'follow-peers': {
    does: 'Copies the repository from the other nodes',
    trigger: 'the node cannot read the volume',
    limit: 'after 8 s',
  },
  'step-aside': {
    does: 'Refuses clients',
    trigger: 'the node cannot stay current',
    limit: 'only while another node is ready',
    isPausable: true,
  },
  'step-back': {
    does: 'Admits clients again',
    trigger: 'the node is current, or no other one is ready',
  },
  'docker-restart': {
    does: 'Restarts dockerd',
    trigger:
      'it has failed, or has crashed on its Raft log while the other managers have no quorum',
    limit: 'back-off from 10 s to 10 min; every 5 s after such a crash',
    isPausable: true,
  },
  'swarm-reset': {
    does: "Deletes the node's Swarm state. If dockerd runs, a Krill there gets a planned stop first",
    trigger:
      'dockerd has crashed on its Raft log, or only this node has no leader or does not replicate',
    limit: 'only while the others have a quorum',
    budget: { count: 3, perMs: hourMs },
    isPausable: true,
  },
  'swarm-rejoin': {
    does: 'Asks to join the Swarm again',
    trigger: 'the node is not in the Swarm',
  },
  'node-suspend': {
    does: 'Stops all services of a node. Its brick stays, with the keys',
    trigger: 'it is no longer in the cluster, for example after a `recover` without it',
  },
  'node-resume': {
    does: 'Starts the services of a suspended node again',
    trigger: 'the cluster lists the node after all',
  },
  'node-leave': {
    does: 'Leaves the cluster, and deletes its brick',
    trigger: '`init` has removed the node',
    limit: 'once',
  },
  'release-rollback': {
    does: 'Installs the former release',
    trigger: 'the node is unhealthy after an upgrade',
    limit: 'once for each upgrade',
  },
} satisfies Record<string, AutomaticAction>;

export type ActionName = keyof typeof table;

export const automaticActions: Readonly<Record<ActionName, AutomaticAction>> = table;

export const isActionName = (name: string): name is ActionName => Object.hasOwn(table, name);
