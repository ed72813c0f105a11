/*
 * One CA goes through the whole guide to leaving, on one host, which also plays the plain Krill's server.
 * rpki-client runs again and again meanwhile, with its cache.
 */
import { appendFileSync, chmodSync, copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import { krillBuild } from '@krillmanager/supervisor/testing/krill-build';
import { RelyingParty } from '@krillmanager/testkit/relying-party';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually, waitUntil } from '@krillmanager/testkit/until';
import { Cluster } from '../harness/cluster.ts';
import { blocksOf, sectionOf } from '../harness/manual.ts';
import { startRir } from './rir.ts';

const place = { dir: '/var/tmp/krillmanager-lab-leaving', net: '10.40.0', net6: 'fd40::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const dir = temporaryDirectory();
const tlsCas = join(dir, 'tls-cas.pem');
const cleanup = new AsyncDisposableStack();
const [oldName, newName] = ['rrdp.lab', 'rpki.example.org'];

jest.setTimeout(15 * minuteMs);

/** Enough for a hold. The first covers the others, so any of them is invalid while only it is left. */
const roas = [
  '10.0.0.0/16 => 64496',
  ...Array.from({ length: 11 }, (_, at) => `10.0.${at}.0/24 => 64497`),
];
const allVrps = roas.map((roa) => roa.replace('=> ', '=> AS')).sort();

let rir: Awaited<ReturnType<typeof startRir>>;
/** The result of each run, from the first complete one on. */
const validations: (readonly string[])[] = [];

/** Stands in for the operator, who confirms each question. */
const operator = `cd /root
krillmanager() {
  case $1 in accept | stop | restore | leave) set -- "$@" --yes ;; esac
  command krillmanager "$@"
}
gluster() { command gluster --mode=script "$@"; }
`;

/** Without "set -e", as in an operator's shell. */
const run = (script = 'false', stdin = '') =>
  lab.exec('h1', ['bash', '-c', operator + script], { stdin, timeoutMs: 10 * minuteMs });
const onPlainKrill = (script = 'false') => run(`PATH=/opt/krill:$PATH\n${script}`);
const guide = (section: string) => blocksOf('leaving.md', 'sh', section);
const awaitOutput = (script: string, wanted: RegExp, where = run) =>
  eventually(
    () => where(script),
    (text) => wanted.test(text),
    4 * minuteMs,
  );

/** @returns the result of a run that begins from now on */
async function nextValidation(): Promise<readonly string[] | undefined> {
  const wanted = validations.length + 2;
  await waitUntil(
    async () => validations.length >= wanted,
    'two runs of rpki-client',
    5 * minuteMs,
  );
  return validations.at(-1);
}

const awaitVrp = (vrp: string) =>
  eventually(nextValidation, (vrps = []) => vrps.includes(vrp), 4 * minuteMs);

async function expectNoRoaWasMissing(): Promise<void> {
  await nextValidation();
  expect(validations.filter((vrps) => !allVrps.every((vrp) => vrps.includes(vrp)))).toEqual([]);
}

async function formCluster(name: string): Promise<void> {
  await cluster.install('h1');
  // Ten minutes would be the wait for a third party's repository.
  const configuration = `domains: ${name}
krill: { mode: own, ca: example, bgp: false, environment: { KRILL_REVOCATION_WAIT_SECONDS: "15" } }
tls: { mode: private }
backup: { remote: "vault:" }
`;
  await run(
    `mkdir -p /etc/krillmanager; cat >${paths.configuration}; open-cluster-ports`,
    configuration,
  );
  await cluster.initWith([]);
  appendFileSync(tlsCas, await run(`cat ${paths.serving}/tls/authority.pem`));
}

/** As NLnet Labs' package does, but beside our own krillc. */
async function installPlainKrill(): Promise<void> {
  await lab.push('h1', krillBuild('unpatched').programs, '/opt/krill');
  await run(`set -e; chmod -R a+rX /opt/krill; useradd --system --user-group krill
    printf '%s\\n' 'log_type = "stderr"' 'storage_uri = "/var/lib/krill/data/"' 'admin_token = "token"' \\
      'bgp_riswhois_enabled = false' >/etc/krill.conf
    printf '%s\\n' [Service] 'ExecStart=/opt/krill/krill --config=/etc/krill.conf' User=krill StateDirectory=krill \\
      RuntimeDirectory=krill [Install] WantedBy=multi-user.target >/etc/systemd/system/krill.service
    systemctl daemon-reload`);
}

async function watch(): Promise<void> {
  const validator = new RelyingParty('rpki-client', 'rrdp', {
    ip: cluster.ip('h1'),
    names: [oldName, newName],
    authority: tlsCas,
    tal: rir.tal,
    hasRsync: false,
  });
  const isComplete = ({ vrps }: { vrps: readonly string[] }) => vrps.length === allVrps.length;
  await eventually(() => validator.run(), isComplete, 3 * minuteMs);
  const stop = new AbortController();
  const watching = (async () => {
    while (!stop.signal.aborted) {
      validations.push((await validator.run()).vrps);
      await sleep(1000);
    }
  })();
  cleanup.defer(async () => {
    stop.abort();
    await watching;
    validator.remove();
  });
}

beforeAll(async () => {
  // Started by root, rpki-client changes to another user.
  chmodSync(dir, 0o755);
  await lab.down();
  await lab.up(1);
  cleanup.defer(() => lab.down());
  rir = await startRir(join(dir, 'rir'), cluster.outside, cleanup);
  copyFileSync(rir.tlsCa, tlsCas);
  await run(`printf '%s\\n' '${cluster.outside} rir.lab' '${cluster.ip('h1')} ${newName}' >>/etc/hosts
    printf '%s\\n' [vault] 'type = alias' 'remote = /srv/vault' | install -D -m 600 /dev/stdin .config/rclone/rclone.conf`);
  await formCluster(oldName);
  const child = 'children add --ca testbed --child example --ipv4 10.0.0.0/8';
  const response = rir.answer(child, await run('krillc parents request --ca example'));
  await run(
    'cat >parent.xml; krillc parents add --ca example --parent registry --response parent.xml',
    response,
  );
  await awaitOutput('krillc show --ca example', /State: active/);
  await run(`krillc roas update --ca example ${roas.map((roa) => `--add '${roa}'`).join(' ')}`);
  await watch();
});
afterAll(() => cleanup.disposeAsync(), 5 * minuteMs);

/** From the response in repository.xml to the backup. */
async function changeRepository(): Promise<void> {
  const [, configure, activate, finish] = guide('Publish at your RIR');
  await run(configure);
  await awaitOutput('krillc show --ca example', /State: roll phase 2/);
  // In place of 24 hours.
  await nextValidation();
  await run(activate);
  await awaitOutput('krillc show --ca example', /State: active/);
  expect(await awaitOutput(finish ?? '', /It contains private keys/)).toMatch(
    /✓ (\d+) of \1 ROAs valid/,
  );
}

async function deleteKeysAndServer(): Promise<void> {
  await run(guide('Delete the keys and the servers')[0]);
  const steps = sectionOf('leaving.md', 'Removing it all').match(/^[1-3]\. .*/gm) ?? [];
  for (const command of steps.join().match(/(?<=`)(krillmanager|gluster) [^`]+/g) ?? [])
    await run(command);
  // In the lab, one directory is a mount point.
  await expect(run(removal())).rejects.toThrow(
    /'\/var\/lib\/krillmanager': Device or resource busy/,
  );
  expect(await run('find /srv /var/{backups,lib}/krillmanager -type f 2>/dev/null; true')).toBe('');
}

const removal = () => blocksOf('leaving.md', '', 'Removing it all')[0];

test('the last lines of a removal delete nothing on a node', async () => {
  await expect(run(removal())).rejects.toThrow('is a member of a cluster');
  await run(`test -d ${paths.brick}/krill/data/keys && nft list table inet krillmanager`);
});

test("a CA moves to its RIR's repository", async () => {
  await run(guide('Publish at your RIR')[0]);
  const response = rir.answer('pubserver publishers add', await run('cat publisher.xml'));
  await run('cat >repository.xml', response);
  await changeRepository();
  expect(rir.run('pubserver publishers show --publisher example')).toContain('.roa');
  await awaitOutput(
    'krillc pubserver publishers show --publisher example | grep -c rsync.*mft; true',
    /^0/,
  );
  await expectNoRoaWasMissing();
  await cluster.awaitHealthy();
});

test('it goes back to a plain Krill, and the cluster is removed', async () => {
  await installPlainKrill();
  const [stop, start, check] = guide('Go back to a plain Krill');
  await run(stop);
  await onPlainKrill(start);
  await awaitOutput('krillc list', /example/, onPlainKrill);
  expect((await onPlainKrill(check)).match(/status: success/gi)).toHaveLength(2);
  await deleteKeysAndServer();
  await onPlainKrill("krillc roas update --ca example --add '10.1.0.0/16 => 64496'");
  await awaitVrp('10.1.0.0/16 => AS64496');
  await expectNoRoaWasMissing();
});

test('it moves to a cluster with other names', async () => {
  const [rename, restore, enrol] = guide('Move to other domain names');
  // Both Krills need port 3000 of this host.
  await onPlainKrill(rename);
  await formCluster(newName);
  await run(restore);
  await run(enrol);
  await changeRepository();
  await run("krillc roas update --ca example --add '10.2.0.0/16 => 64496'");
  await awaitVrp('10.2.0.0/16 => AS64496');
  expect(await run('krillc repo show --ca example')).toContain(`rsync://${newName}/`);
  await expectNoRoaWasMissing();
});

test('its delegation ends, and no route is ever invalid', async () => {
  const [removeRoas, accept, removeParent] = guide('End the delegation');
  await run(removeRoas);
  await awaitOutput(accept ?? '', /Accepted/);
  await eventually(nextValidation, (vrps) => vrps?.length === 0, 4 * minuteMs);
  await run(removeParent);
  await eventually(
    async () => rir.run('pubserver publishers show --publisher testbed'),
    (objects) => !objects.includes('.cer'),
    minuteMs,
  );
  await deleteKeysAndServer();
  await nextValidation();
  const isPartial = (vrps: readonly string[]) =>
    vrps.length > 0 && !allVrps.every((vrp) => vrps.includes(vrp));
  expect(validations.filter(isPartial)).toEqual([]);
  expect(await run('cat roas.csv')).toContain('10.0.10.0/24');
});
