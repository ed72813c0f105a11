import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import { payloadsIn } from '@krillmanager/audit/payload-text';
import { minuteMs } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually } from '@krillmanager/testkit/until';
import { addresses, formedWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { krillmanager } from './run-command.ts';
import { withRealKrill } from './with-real-krill.ts';

jest.setTimeout(3 * minuteMs);

const [ip] = addresses(1);
const [a, b] = ['benchmark-0', 'benchmark-1'];
const header = 'ca,asn,prefix,max_length,comment';
let world: FakeWorld;
let real: Awaited<ReturnType<typeof withRealKrill>>;

const rowsOf = (n: 0 | 1, length = 20, asn = 64_496) =>
  Array.from({ length }, (_, at) => `benchmark-${n},${asn},10.0.${n}.${at}/32,32,host ${at}`);
const usual = [header, ...rowsOf(0), ...rowsOf(1)];
const usualExport = [...usual, 'testbed,none,,,'];
const run = (line: string) => krillmanager(world, ip, line, { replace: real.replace });
const exported = async (options = '') =>
  (await run(`roas export ${options}`.trim())).stdout.trimEnd().split('\n');

function saved(lines: readonly string[]): string {
  const file = join(temporaryDirectory(), 'file');
  writeFileSync(file, lines.join('\n'));
  return file;
}
const apply = (lines: readonly string[], options = '--yes') =>
  run(`roas apply ${saved(lines)} ${options}`);
const reset = () => apply(usual, '--yes --allow-removal');
const vrps = () =>
  globSync(`${real.publish}/rsync/current/*/*/*.roa`).flatMap((file) =>
    payloadsIn(file, readFileSync(file)),
  );
const krillc = (line: string, ...more: string[]) => real.krill.krillc(...line.split(' '), ...more);
const failure = (exitCode: number, message: RegExp) => ({
  exitCode,
  message: expect.stringMatching(message),
});

beforeAll(async () => {
  [world, real] = [await formedWorld(1), await withRealKrill(2, 1)];
  await eventually(
    () => real.sync().then(vrps),
    (all) => all.length === 2,
    minuteMs,
  );
  await reset();
});
afterEach(async () => {
  jest.restoreAllMocks();
  await reset();
});
afterAll(() => real.krill.stop());

test('export prints all CAs or one, as CSV or JSON', async () => {
  expect(await exported()).toEqual(usualExport);
  expect(await exported(`--ca ${b}`)).toEqual([header, ...rowsOf(1)]);
  const [first] = (await run('roas export --json')).json.roas;
  expect(first).toEqual({
    ca: a,
    asn: 64_496,
    prefix: '10.0.0.0/32',
    max_length: 32,
    comment: 'host 0',
  });
  await expect(exported('--ca other')).rejects.toMatchObject(failure(2, /no CA other/));
});

test('export --from has the ROAs of a backup', async () => {
  const { file } = (await run(`backup --json ${temporaryDirectory()}`)).json;
  await apply(usual.slice(0, -1));
  expect(await exported(`--from ${file}`)).toEqual(usualExport);
});

const changed = [
  header,
  `${a},1,10.0.0.0/24,25,"'=1,""x"""`,
  ...rowsOf(0, 18),
  `${a},64496,10.0.0.18/32,32,`,
];

test('apply changes a CA in one call, leaves the others, and ends when that is served', async () => {
  const calls = jest.spyOn(real.api, 'updateRoas');
  await apply(changed);
  expect(vrps()).toContain('10.0.0.0/24-25 => 1');
  expect(vrps()).not.toContain('10.0.0.19/32 => 64496');
  expect(krillc(`roas list --ca ${a}`)).toContain('# =1,"x"');
  expect(await exported()).toEqual([...changed, ...usualExport.slice(21)]);
  expect((await apply(changed, '--json')).json).toMatchObject({ ok: true, steps: [] });
  expect(calls).toHaveBeenCalledTimes(1);
});

test("a ROA for the repository's own address is a note of the audit, and a warning before its change", async () => {
  const replace: typeof real.replace = (machine) => ({
    ...real.replace(machine),
    network: { ...machine.network, resolve: async () => ['10.0.1.19'] },
  });
  const notesOf = async (line: string) =>
    (await krillmanager(world, ip, `${line} --json`, { replace })).json.notes;
  const note = expect.stringMatching(/10.0.1.19\/32 => 64496.* own address 10.0.1.19/);
  expect(await notesOf('audit')).toContainEqual(note);
  expect(await notesOf(`roas apply --dry-run ${saved(usual.toSpliced(-2, 1))}`)).toEqual([]);
  const without = saved(usual.slice(0, -1));
  const asked = krillmanager(world, ip, `roas apply --no-input ${without}`, { replace });
  await expect(asked).rejects.toMatchObject(failure(3, /own address 10.0.1.19/));
  expect(await notesOf(`roas apply --yes ${without}`)).toEqual([note]);
  expect(await notesOf('audit')).not.toContainEqual(note);
});

test('a dry run shows the difference, and nothing changes without a confirmation', async () => {
  expect((await apply(changed, '--dry-run')).stdout.split('\n')).toEqual([
    `CA ${a}: 1 to add, 1 to remove, 1 with another comment`,
    '  + 10.0.0.0/24-25 => 1  # =1,"x"',
    '  - 10.0.0.19/32 => 64496  # host 19',
    '  ~ 10.0.0.18/32 => 64496',
    `BGP, CA ${a}: not checked: Krill has no BGP data`,
    'No route was checked: Krill has no BGP data.',
    '',
  ]);
  await expect(apply(changed, '--no-input')).rejects.toMatchObject(failure(3, /not checked/));
  expect(await exported()).toEqual(usualExport);
});

test('a route of --routes becomes invalid only with the consent that the refusal prints', async () => {
  const routes = `--routes ${saved(['asn,prefix', '64496,10.0.0.19/32', '64496,10.0.0.1/32'])}`;
  const refusal = {
    exitCode: 3,
    hint: expect.stringMatching(/add --allow-invalid '10.0.0.19\/32 from AS64496'$/),
  };
  for (const options of [
    '--yes',
    '--dry-run',
    '--no-input',
    '--yes --allow-invalid=10.0.0.1/32=>64496',
  ])
    await expect(apply(changed, `${routes} ${options}`)).rejects.toMatchObject(refusal);
  expect(await exported()).toEqual(usualExport);
  const { stdout } = await apply(changed, `${routes} --yes --allow-invalid=10.0.0.19/32=>64496`);
  expect(stdout).toMatch(/Only your own routes were checked: Krill has no BGP data.\n$/);
  expect(vrps()).not.toContain('10.0.0.19/32 => 64496');
});

test('--base keeps a ROA that no version has, applies the rest, and then fails', async () => {
  krillc(`roas update --ca ${a} --add`, '10.0.0.128/25 => 7');
  const bases = `--base ${saved([header, ...rowsOf(0, 19)])} --base ${saved(usual.slice(0, 21))}`;
  await expect(apply(changed, `--yes ${bases}`)).rejects.toMatchObject(
    failure(5, /applied, but.*benchmark-0,7,10.0.0.128\/25,25,$/s),
  );
  expect(await exported(`--ca ${a}`)).toEqual(changed.toSpliced(2, 0, `${a},7,10.0.0.128/25,25,`));
});

test('what somebody adds while the question is open stays', async () => {
  const { analyseRoas } = real.api;
  jest.spyOn(real.api, 'analyseRoas').mockImplementationOnce(async (...call) => {
    const entries = await analyseRoas(...call);
    krillc(`roas update --ca ${a} --add`, '10.0.0.128/25 => 7');
    return entries;
  });
  await expect(apply(changed)).rejects.toMatchObject(failure(5, /somebody else/));
  expect(await exported(`--ca ${a}`)).toEqual([header, `${a},7,10.0.0.128/25,25,`, ...rowsOf(0)]);
});

test.each(['x'.repeat(501), 'a\u001b[2K'])(
  'Krill refuses a wrong comment before it stores a command: %#',
  async (comment) => {
    const commandCount = async () => (await real.api.history(a, 1, 0)).total;
    const before = await commandCount();
    const added = [{ asn: 7, prefix: '10.0.0.0/24', max_length: 24, comment }];
    await expect(real.api.updateRoas(a, { added, removed: [] })).rejects.toThrow('at most 500');
    expect(await commandCount()).toBe(before);
  },
);

test('a variable that names another server stops a change of this cluster', async () => {
  const withVariable = (KRILL_CLI_SERVER: string, line: string) =>
    krillmanager(world, ip, line, {
      replace: (machine) => ({ ...real.replace(machine), environment: { KRILL_CLI_SERVER } }),
    });
  for (const line of [`roas apply ${saved(changed)} --yes`, `krillc delete --ca ${a}`])
    for (const server of ['https://staging.example.net', 'https://127.0.0.1:8443'])
      await expect(withVariable(server, line)).rejects.toMatchObject(failure(2, /another server/));
  expect((await withVariable('https://staging.example.net', 'roas export')).stderr).toContain(
    'another server',
  );
  expect(
    (await withVariable('https://krill.lab/', `roas apply ${saved(usual)} --yes`)).stdout,
  ).toBe('Nothing to do.\n');
});

test("a validator's file keeps the comments", async () => {
  const rows = rowsOf(0, 19).map((row) => `AS64496,${row.split(',')[2]},32,ripe`);
  await apply(['ASN,IP Prefix,Max Length,Trust Anchor', ...rows], `--yes --ca ${a}`);
  expect(await exported(`--ca ${a}`)).toEqual([header, ...rowsOf(0, 19)]);
});

test('the JSON of export and of krillc changes nothing', async () => {
  const lists = [
    (await run('roas export --json')).stdout,
    krillc(`--format json roas list --ca ${a}`),
  ];
  for (const list of lists)
    expect((await apply([list], `--ca ${a} --dry-run`)).stdout).toBe('nothing to do\n');
  await expect(apply([krillc(`roas list --ca ${a}`)])).rejects.toThrow('"krillc roas list"');
});

test('the plan counts the lines that it takes for comments', async () => {
  const lines = ['# ours', ...usual.map((row, at) => (at === 1 ? `#${row}` : row))];
  expect((await apply(lines, '--dry-run')).stdout).toMatch(
    /1 to remove.*Skipped as comments: 2 lines \(1, 3\)/s,
  );
  expect((await apply(lines, '--dry-run --json')).json.commentLines).toEqual([1, 3]);
});

test('rows that Krill would refuse are named with the malformed ones, and nothing changes', async () => {
  const rows = [
    `${a},1,10.0.0.0/24,,`,
    `${b},1,10.0.0.0/23,,`,
    `${b},x,10.0.1.0/24,,`,
    'c,1,::/0,,',
  ];
  await expect(apply([header, ...rows])).rejects.toMatchObject({
    exitCode: 2,
    findings: [/^line 3: .*not hold/, /^line 4: .*ASN/, /^line 5: .*no CA c/].map((why) =>
      failure(2, why),
    ),
  });
  await expect(run('roas apply /nowhere.csv')).rejects.toMatchObject(failure(2, /ENOENT/));
  expect(await exported()).toEqual(usualExport);
});

test('a file without rows is refused, unless its CAs have no ROA', async () => {
  await expect(apply([header], `--yes --allow-removal --ca ${a}`)).rejects.toMatchObject(
    failure(2, /no rows, but CA benchmark-0/),
  );
  await expect(apply(usual, '--yes --ca testbed')).rejects.toMatchObject(
    failure(2, /no row of CA testbed/),
  );
  expect((await apply([header], '--dry-run --exit-code --ca testbed')).code).toBe(0);
  expect(await exported()).toEqual(usualExport);
});

const few = [header, ...rowsOf(0, 5)];

test("a removal above the hold's limits needs --allow-removal beside --yes", async () => {
  await expect(apply(few, '--dry-run --json')).rejects.toMatchObject({
    exitCode: 3,
    result: { removal: { lost: 15, aboveLimits: true } },
  });
  await expect(apply(few)).rejects.toMatchObject({
    exitCode: 3,
    hint: expect.stringContaining('--allow-removal'),
  });
  await expect(apply(few, '--allow-removal --no-input')).rejects.toMatchObject({ exitCode: 3 });
  expect(await exported()).toEqual(usualExport);
  await apply(few, '--yes --allow-removal');
  expect(vrps()).toHaveLength(25);
});

test('so does a file that keeps no ROA of a small CA', async () => {
  const large = [header, ...rowsOf(0, 200)];
  const unrelated = `${b},64496,10.0.1.99/32,32,`;
  await apply([...large, ...rowsOf(1)]);
  await expect(apply([header, unrelated])).rejects.toMatchObject(
    failure(3, /all ROAs of benchmark-1/),
  );
  const keepingOne = await apply([header, ...rowsOf(1, 1)], '--dry-run --json');
  expect(keepingOne.json.removal).toMatchObject({ lost: 19, aboveLimits: false });
  await apply([header, unrelated], '--yes --allow-removal');
  expect(vrps()).toHaveLength(201);
});

test('it does not release the loss of another CA', async () => {
  krillc(`roas update --ca ${b} --remove`, '10.0.1.0/32 => 64496');
  await expect(apply(few, '--yes --allow-removal')).rejects.toMatchObject(
    failure(5, /10.0.1.0\/32 => 64496/),
  );
  await real.sync();
  expect(vrps()).toHaveLength(40);
});

test('a new origin AS is no removal', async () => {
  await apply([header, ...rowsOf(0, 20, 7)]);
  expect(vrps().filter((vrp) => vrp.endsWith(' 7'))).toHaveLength(20);
});

test.each(['0,10.0.0.0/24,32', '64496,10.0.0.0/24,24'])(
  'a covering ROA that authorises none of them, %s, is one',
  async (row) => {
    await expect(apply([header, `${a},${row},`])).rejects.toMatchObject(failure(3, /lose 20 of/));
  },
);

test('after a lost answer, the same command finishes the removal', async () => {
  const { updateRoas } = real.api;
  jest.spyOn(real.api, 'updateRoas').mockImplementationOnce(async (...call) => {
    await updateRoas(...call);
    throw new Error('socket hang up');
  });
  await expect(apply(few, '--yes --allow-removal')).rejects.toMatchObject(failure(1, /hang up/));
  await expect(apply(few)).rejects.toMatchObject({ exitCode: 3 });
  // The hold is no failure for a CA that is served as its file says.
  await apply([header, ...rowsOf(1)]);
  expect(vrps()).toHaveLength(40);
  await apply(few, '--yes --allow-removal');
  expect(vrps()).toHaveLength(25);
});

test('the difference is on standard output in both runs, and --exit-code tells it', async () => {
  const dryRun = await apply(changed, '--dry-run --exit-code');
  expect(dryRun.code).toBe(6);
  const withoutLastLine = (text: string) => text.split('\n').slice(0, -2);
  const { stdout } = await apply(changed);
  expect(withoutLastLine(stdout)).toEqual(withoutLastLine(dryRun.stdout));
  expect(stdout).toContain('1 to add');
  expect((await apply(changed, '--dry-run --exit-code')).code).toBe(0);
  await expect(apply(usual, '--yes --exit-code')).rejects.toMatchObject(failure(2, /--dry-run/));
  await expect(apply([])).rejects.toMatchObject(failure(2, /is empty/));
});

const historyOf = async (word: string) =>
  (await run(`roas history ${word}`)).stdout.replaceAll(/^\S+Z {2}/gm, '').split('\n');

test('the history has each change of a prefix, and names only authors that are recorded', async () => {
  await apply([...usual, `${a},7,10.0.0.128/25,,first`], '--yes --message=CHG-4711');
  krillc(`roas update --ca ${a} --add`, '10.0.0.192/26 => 8');
  expect(() => krillc(`roas update --ca ${a} --remove`, '10.0.0.192/26 => 9')).toThrow();
  const update = { added: [{ asn: 7, prefix: '10.0.0.128/25', max_length: 25 }], removed: [] };
  await real.api.updateRoas(a, update, { message: 'Größe\nauthor: mallory' });
  await reset();
  const user = userInfo().username;
  expect((await historyOf('10.0.0.192/26')).slice(-10)).toEqual([
    `CA ${a}  alice (${user}): CHG-4711`,
    '  + 10.0.0.128/25 => 7  # first',
    `CA ${a}  ${user}`,
    '  + 10.0.0.192/26 => 8',
    `CA ${a}  ${user}: Größe author: mallory`,
    '  ~ 10.0.0.128/25 => 7',
    `CA ${a}  alice (${user})`,
    '  - 10.0.0.128/25 => 7',
    '  - 10.0.0.192/26 => 8',
    '',
  ]);
  expect((await historyOf('10.0.0.0/8'))[0]).toMatch(/author not known \(krill\)/);
  const { file } = (await run(`backup --json ${temporaryDirectory()}`)).json;
  const { changes } = (await run(`roas history AS8 --json --from ${file}`)).json;
  expect(changes).toMatchObject([{ added: [{ asn: 8 }] }, { author: 'alice', removed: [{}] }]);
  const csvOf = async (period: string) =>
    (await run(`roas history AS8 --csv ${period}`)).stdout.trimEnd().split('\n').slice(1);
  const [addition, removal] = changes;
  expect(await csvOf(`--since ${addition.at} --until ${removal.at}`)).toEqual([
    `${addition.at.slice(0, 19)}Z,${a},${addition.version},${user},${user},,ROA,added,8,10.0.0.192/26,26,,,`,
  ]);
  expect(await csvOf(`--since ${removal.at}`)).toEqual([
    expect.stringContaining(',alice,,ROA,removed,'),
  ]);
});

test('ASPAs are applied, exported, served and in the history', async () => {
  const applyAspas = (rows: readonly string[], options = '--yes') =>
    run(`aspas apply ${saved(['ca,customer,provider', ...rows])} ${options}`);
  const servedAspas = () =>
    globSync(`${real.publish}/rsync/current/*/*/*.asa`).flatMap((file) =>
      payloadsIn(file, readFileSync(file)),
    );
  await applyAspas(['testbed,64511,2', 'testbed,AS64511,AS1']);
  expect(servedAspas()).toEqual(['AS64511 => AS1, AS2']);
  const csv = (await run('aspas export')).stdout;
  expect(csv).toBe(
    'ca,customer,provider\nbenchmark-0,none,\nbenchmark-1,none,\ntestbed,64511,1\ntestbed,64511,2\n',
  );
  for (const list of [csv, krillc('--format json aspas list --ca testbed')])
    expect((await run(`aspas apply ${saved([list])} --ca testbed`)).stdout).toBe(
      'Nothing to do.\n',
    );
  await expect(applyAspas(['testbed,64511,1 3'], '--no-input')).rejects.toMatchObject(
    failure(3, /loses the provider AS2/),
  );
  await expect(applyAspas([`${a},64511,1`])).rejects.toMatchObject({
    findings: [failure(2, /line 2: .* does not hold AS64511/)],
  });
  await applyAspas(['testbed,64511,1 3'], '--yes --message=new-upstream');
  krillc('aspas update --ca testbed --customer AS64511 --add AS4');
  await expect(applyAspas([])).rejects.toMatchObject(failure(2, /no rows, but CA testbed has/));
  await applyAspas(['testbed,none,']);
  expect(servedAspas()).toEqual([]);
  expect((await historyOf('AS64511')).filter((line) => line.startsWith(' '))).toEqual([
    '  + AS64511 => AS1, AS2',
    '  ~ AS64511 => AS1, AS3  (+AS3 -AS2)',
    '  ~ AS64511 => AS1, AS3, AS4  (+AS4)',
    '  - AS64511 => AS1, AS3, AS4',
  ]);
});

test('a large removal of ASPAs needs --allow-removal, which also accepts its hold', async () => {
  const rows = Array.from({ length: 15 }, (_, at) => `testbed,${65_000 + at},1`);
  const applyAspas = (list: readonly string[], options: string) =>
    run(`aspas apply ${saved(['ca,customer,provider', ...list])} ${options}`);
  await applyAspas(rows, '--yes');
  await expect(applyAspas(['testbed,none,'], '--yes')).rejects.toMatchObject(failure(3, /15 of/));
  await applyAspas(['testbed,none,'], '--yes --allow-removal');
  expect(globSync(`${real.publish}/rsync/current/*/*/*.asa`)).toEqual([]);
});

// From here on, CA testbed keeps its ROAs.
test.each([
  ['Routinator', { customer: 'AS64496', providers: ['AS64500', 'AS64501'] }, 'AS64500, AS64501'],
  ['rpki-client', { customer_asid: 64_496, providers: [64_502] }, 'AS64502'],
  ['an AS without providers', { customer_asid: 64_496, providers: [] }, 'AS0'],
])('an own ASPA is a warning until its command has run: %s', async (_, aspa, providers) => {
  const roas = [{ asn: 1, prefix: '2001:db8::/32', maxLength: 32 }];
  const file = [
    JSON.stringify({ roas, aspas: [null, { customer: '$(id)', providers: [] }, aspa] }),
  ];
  const definition = `AS64496 => ${providers}`;
  const command = `krillc aspas add --ca testbed --aspa "${definition}"`;
  expect((await apply(file, '--ca testbed --yes --json')).json.notes).toEqual([
    expect.stringContaining(command),
  ]);
  // Without a change, it warns, and asks nothing.
  expect((await apply(file, '--ca testbed --no-input')).stderr).toContain(command);
  krillc('aspas add --ca testbed --aspa', definition);
  expect((await apply(file, '--ca testbed --json')).json.notes).toEqual([]);
  const ofOthers = [JSON.stringify({ ...(await run('roas export --json')).json, aspas: [aspa] })];
  expect((await apply(ofOthers, `--ca ${a} --json`)).json.notes).toEqual([]);
});

test('10,000 rows work, and their dry run takes seconds', async () => {
  const rows = Array.from(
    { length: 10_000 },
    (_, n) => `testbed,1,2001:db8:${(2 * n + 1).toString(16)}::/48,48,`,
  );
  const beganMs = performance.now();
  const { json } = await apply([header, ...rows], '--dry-run --json');
  expect(performance.now() - beganMs).toBeLessThan(minuteMs);
  expect(json.steps[0].added).toHaveLength(10_000);
  await apply([header, ...rows]);
  expect(await exported('--ca testbed')).toEqual([header, ...rows]);
});
