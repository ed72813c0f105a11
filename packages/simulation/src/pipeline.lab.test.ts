import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { eventually } from '@krillmanager/testkit/until';
import {
  type ClientStage,
  ca,
  ci,
  github,
  gitlab,
  page,
  startClientStage,
} from './client-stage.ts';

jest.setTimeout(5 * minuteMs);

const office = `${ca},64512,10.0.0.0/24,24,`;
const host = (n: number) => `${ca},64496,10.0.0.${n}/32,32,`;
const dumpRelease = Promise.withResolvers<void>();
const dumps = createServer(async ({ url }, answer) => {
  await dumpRelease.promise;
  answer.end(gzipSync(url === '/4' ? '64512 10.0.0.0/24 300\n' : ''));
});
let stage: ClientStage;

const passwords = { CHECK_PASSWORD: 'password of ci-check', APPLY_PASSWORD: ci.KRILL_CLI_PASSWORD };
const bob = Object.fromEntries(
  ['AUTHOR', 'COMMITTER'].flatMap((role) => [
    [`GIT_${role}_NAME`, 'Bob'],
    [`GIT_${role}_EMAIL`, 'bob@example.net'],
  ]),
);

/** Runs lines in the operator's clone. */
async function inClone(lines: string): Promise<string> {
  const { code, stdout, stderr } = await stage.shell(`cd clone; ${lines}`, { ...ci, ...bob });
  if (code !== 0) throw new Error(`${lines}: ${stderr}`);
  return stdout.trim();
}

/** Changes the files, and pushes that. @returns the commit */
const commit = (lines: string, { branch = 'main', message = 'Change' } = {}) =>
  inClone(
    `${lines}; git add -A; git commit -qm '${message}'; git push -qf origin HEAD:${branch}; git rev-parse HEAD`,
  );

/** A job of the manual, in a shallow clone as a runner makes it. */
async function job(
  name: string,
  revision = 'main',
  script: readonly string[] = gitlab[name].script,
  variables = {},
) {
  const { code, stdout } = await stage.shell(
    `exec 2>&1; cd "$(mktemp -dp .)"; git init -q; git remote add origin "file://$OLDPWD/origin.git"
     git fetch -q --depth=1 origin ${revision}; git checkout -q FETCH_HEAD; ${script.join('\n')}`,
    { ...passwords, ...variables },
  );
  return { code, log: stdout };
}
const ending = (code: number, log: RegExp) => ({ code, log: expect.stringMatching(log) });
const krillc = (line: string, ...more: string[]) =>
  stage.real.krill.krillc(...line.split(' '), ...more);
const inKrill = (noun = 'roas') => inClone(`krillmanager ${noun} export`);

beforeAll(async () => {
  await once(dumps.listen(0, '127.0.0.1'), 'listening');
  const dumpUrl = `http://127.0.0.1:${(dumps.address() as AddressInfo).port}`;
  stage = await startClientStage({
    bgp_riswhois_enabled: true,
    bgp_riswhois_v4_uri: `${dumpUrl}/4`,
    bgp_riswhois_v6_uri: `${dumpUrl}/6`,
  });
  await stage.shell('git init -q --bare -b main origin.git; git clone -q origin.git clone');
  await commit((page.match(/^krillmanager \w+ export .*/gm) ?? []).join(';'));
});
afterAll(async () => {
  dumps.close().closeAllConnections();
  await stage?.stop();
});

test('a typo fails both jobs, also while Krill is still loading its BGP data', async () => {
  await commit('sed -i s/64512/64521/ roas.csv');
  const applying = job('apply');
  await eventually(
    async () => stage.front.requests.filter((line) => line.includes('analysis/loading')),
    ({ length }) => length > 1,
    minuteMs,
  );
  dumpRelease.resolve();
  const consent = /^# allow-invalid 10.0.0.0\/24 from AS64512$/m;
  expect(await applying).toEqual(ending(3, consent));
  expect(await job('check')).toEqual(ending(3, consent));
  expect(await inKrill()).toContain(office);
  await commit('git revert -n HEAD');
  expect(await job('drift')).toEqual(ending(0, /✓ roas.csv has passed. aspas.csv has passed.\n$/));
});

test('a change is checked, applied and recorded, and its revert removes a first ASPA', async () => {
  // Another team's CA, which only the check can read.
  krillc('roas update --ca benchmark-1 --add', '10.0.1.0/25 => 1');
  await commit(`echo ${host(1)} >>roas.csv; echo testbed,64496,64500 >>aspas.csv`, {
    message: 'CHG-4711 Add a host',
  });
  expect(await job('drift')).toMatchObject({ code: 6 });
  expect(await job('check')).toEqual(ending(0, /1 to add, 0 to remove.*\+ AS64496 => AS64500/s));
  expect(await job('apply')).toEqual(ending(0, /RRDP serves these ROAs.*RRDP serves these ASPAs/s));
  expect(await job('drift')).toMatchObject({ code: 0 });
  expect(await inClone('krillmanager roas history AS64496')).toMatch(
    /ci: Bob <bob@example.net>, \w{8}, CHG-4711 Add a host\n {2}\+ 10.0.0.1\/32/,
  );
  await commit('git revert -n HEAD');
  expect(await job('apply')).toEqual(ending(0, /- 10.0.0.1\/32.*- AS64496 => AS64500/s));
});

test("GitHub's workflow runs the same jobs", async () => {
  await commit(`echo ${host(2)} >>roas.csv`);
  for (const [name, code] of [
    ['drift', 6],
    ['check', 0],
    ['apply', 0],
    ['drift', 0],
  ] as const) {
    const { env, steps } = github.jobs[name];
    expect(steps.at(-2).run).toBe(gitlab.default.before_script[0]);
    const login = { ...env, KRILL_CLI_PASSWORD: `password of ${env.KRILL_CLI_USER}` };
    expect(await job(name, 'main', [steps.at(-1).run], login)).toMatchObject({ code });
  }
});

test('a consent travels with its change, past a skipped job, and allows no later one', async () => {
  await commit(
    'sed -i s/64512/64513/ roas.csv; echo "# allow-invalid 10.0.0.0/24 from AS64512" >>roas.csv',
  );
  await commit(`echo ${host(3)} >>roas.csv`, { message: 'Later' });
  expect(await job('apply')).toMatchObject({ code: 0 });
  expect(await inClone('krillmanager roas history AS64513')).toMatch(/, Later Bob .*, Change\n/);
  await commit('sed -i s/,64513,/,64512,/ roas.csv');
  expect(await job('apply')).toMatchObject({ code: 0 });
  await commit('sed -i s/,64512,/,64521,/ roas.csv');
  expect(await job('apply')).toMatchObject({ code: 3 });
  await commit('git revert -n HEAD');
});

test('routes.csv protects a route that RIS has not seen', async () => {
  await commit(
    "printf 'asn,prefix\\n64496,10.0.0.3/32\\n' >routes.csv; sed -i /10.0.0.3/d roas.csv",
  );
  expect(await job('check')).toEqual(ending(3, /Your routes: 10.0.0.3\/32 from AS64496 would/));
  await commit('git revert -n HEAD');
});

test('a change cannot switch off the check of its own routes', async () => {
  await commit("printf 'asn,prefix\\n64496,10.0.0.3/32\\n' >routes.csv");
  const consent = /^# allow-invalid 10.0.0.3\/32 from AS64496$/m;
  await commit("git checkout -q --detach; sed -i 's/64496,10.0.0.3/64469,10.0.0.3/' ro*.csv", {
    branch: 'refs/heads/typo',
  });
  expect(await job('check', 'typo')).toEqual(ending(3, consent));
  await commit('git checkout -q main; git merge -q origin/typo; git rm -q routes.csv');
  expect(await job('apply')).toEqual(ending(3, consent));
  await commit('git checkout -q HEAD~2 roas.csv');
});

test('an emergency ROA stays, while the removal of a skipped job and an addition pass', async () => {
  krillc(`roas update --ca ${ca} --add`, '10.0.0.128/25 => 64499');
  const row = `${ca},64499,10.0.0.128/25,25,`;
  await commit('sed -i /10.0.0.3/d roas.csv');
  await commit(`echo ${host(4)} >>roas.csv; echo testbed,64497,64500 >>aspas.csv`);
  expect(await job('check')).toEqual(ending(0, new RegExp(row)));
  expect(await job('apply')).toEqual(ending(5, /add them to the file.*aspas.csv has passed/s));
  expect((await inKrill()).split('\n').slice(1, -1)).toEqual([host(2), host(4), row, office]);
  expect(await inKrill('aspas')).toContain('testbed,64497,64500');
  expect(await job('drift')).toMatchObject({ code: 6 });
  await commit(`echo ${row} >>roas.csv`);
  expect(await job('apply')).toMatchObject({ code: 0 });
});

test('a late job undoes no newer commit, not even one that is applied while it runs', async () => {
  const older = await commit(`echo ${host(5)} >>roas.csv`);
  stage.front.once(/^GET \/api\/v1\/cas$/, async () => {
    await commit(`sed -i /10.0.0.5/d roas.csv; echo ${host(6)} >>roas.csv`);
    await job('apply');
  });
  expect(await job('apply', older)).toEqual(ending(0, /newer commit/));
  expect(await job('apply', older)).toEqual(ending(0, /Nothing to do/));
  expect(await inClone('krillmanager roas history 10.0.0.5')).not.toContain('10.0.0.5/32');
  expect(await inKrill()).toContain(host(6));
});

test('the check of a branch that is behind shows only its own change, and no job applies it', async () => {
  await commit(`git checkout -q HEAD~3; sed -i '1a ${host(7)}' roas.csv`, {
    branch: 'refs/heads/behind',
  });
  expect(await job('check', 'behind')).toEqual(ending(0, /1 to add, 0 to remove/));
  expect(await job('apply', 'behind')).toEqual(ending(2, /not part of the default branch/));
  await commit(`echo ${host(8)} >>roas.csv`, { branch: 'refs/heads/behind' });
  expect(await job('check', 'behind')).toEqual(ending(2, /conflict .* in roas.csv/));
  await inClone('git checkout -q main');
});

test('a CA without rows loses what was in git, unless it is handed over', async () => {
  await commit('sed -i /^testbed/d roas.csv aspas.csv');
  expect(await job('drift')).toEqual(ending(6, /- AS64497 => AS64500.*# ignore-ca testbed/s));
  await commit('echo "# ignore-ca testbed" >>aspas.csv');
  expect(await job('drift')).toMatchObject({ code: 0 });
  await commit('git revert -n HEAD');
  expect(await job('apply')).toMatchObject({ code: 0 });
  expect(await inKrill('aspas')).toContain('testbed,none,');
});

test('a prefix that the parent has taken back blocks no change, and fails apply and drift', async () => {
  krillc(`children update --ca testbed --child ${ca} --ipv4 10.0.0.0/25`);
  await eventually(
    async () => krillc('bulk refresh') && (await stage.real.api.ca(ca)).resources.ipv4,
    (prefixes) => prefixes === '10.0.0.0/25',
    minuteMs,
  );
  await commit(`echo ${host(9)} >>roas.csv; echo testbed,64498,64500 >>aspas.csv`);
  const lostRow = /no longer holds.*10.0.0.0\/24 => 64512/s;
  expect(await job('check')).toEqual(ending(0, lostRow));
  expect(await job('apply')).toEqual(ending(5, lostRow));
  expect(await job('drift')).toEqual(ending(6, lostRow));
  expect(await inKrill()).toContain(host(9));
  expect(await inKrill('aspas')).toContain('testbed,64498,64500');
});
