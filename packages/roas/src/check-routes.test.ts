import { expect, jest, test } from '@jest/globals';
import { parseRoaText } from '@krillmanager/audit/roa-text';
import { type KrillApi, KrillApiError } from '@krillmanager/krill-api';
import { checkRoutes, describeUnchecked } from './check-routes.ts';
import { consentOption, findMissingConsent, invalidConsent } from './consent.ts';
import { parseRouteFile } from './route-file.ts';

const roa = (text: string, ca = 'a') => ({ ...parseRoaText(text), ca, comment: '' });
const route = (asn: number, prefix = '10.0.1.0/24') => ({ asn, prefix });
const gone = roa('10.0.1.0/24 => 1');
const typo = { added: [roa('10.0.1.0/24 => 9')], removed: [gone] };

function setUp(announced: readonly ReturnType<typeof route>[] = []) {
  let nowMs = 0;
  const api = {
    isLoadingBgp: jest.fn<KrillApi['isLoadingBgp']>().mockResolvedValue(false),
    analyseRoas: jest
      .fn<KrillApi['analyseRoas']>()
      .mockResolvedValue(announced.map((each) => ({ ...each, state: 'announcement_not_found' }))),
  };
  const clock = {
    now: () => nowMs,
    sleep: async (ms: number) => {
      nowMs += ms;
    },
  };
  const check = (
    change: typeof typo,
    { current = [gone], ownRoutes = null as typeof announced | null, ...settings } = {},
  ) =>
    checkRoutes(
      {
        steps: [{ kind: 'roas.update', ca: 'a', commented: [], ...change }],
        observed: new Map(
          ['a', 'b'].map((ca) => [
            ca,
            {
              current: current.filter((each) => each.ca === ca),
              holds: (prefix) => !prefix.startsWith('9.') && !prefix.endsWith('/8'),
            },
          ]),
        ),
        ownRoutes,
      },
      {
        api: api as unknown as KrillApi,
        clock,
        comparesWithBgp: true,
        ignoredRoutes: [],
        ...settings,
      },
      { log: () => {}, busy: () => {} },
    );
  return { api, clock, check };
}
const noData = [{ ...route(0), state: 'roa_no_announcement_info' }];

test('a route needs a consent if it was valid or not found, and not if it was invalid', async () => {
  const { check } = setUp([route(1), route(2), route(3, '10.0.2.0/24'), route(9)]);
  const effect = await check({ ...typo, added: [...typo.added, roa('10.0.2.0/24 => 0')] });
  expect(effect.endangered).toEqual(['10.0.1.0/24 from AS1', '10.0.2.0/24 from AS3']);
  expect(describeUnchecked(effect)).toBe('');
});

test("the ROAs of the file's other CAs count, unless their prefix is not held", async () => {
  const { check } = setUp([route(1)]);
  const endangeredBeside = async (change: typeof typo, text: string) =>
    (await check(change, { current: [gone, roa(text, 'b')] })).endangered.length;
  expect(await endangeredBeside(typo, '10.0.0.0/16-24 => 1')).toBe(0);
  expect(await endangeredBeside(typo, '10.0.0.0/8-24 => 1')).toBe(1);
  const removal = { added: [], removed: [gone] };
  expect(await endangeredBeside(removal, '10.0.0.0/16 => 1')).toBe(1);
  expect(await endangeredBeside(removal, '10.0.0.0/8 => 1')).toBe(0);
});

test('an ignored route needs no consent, unless the operator lists it as their own', async () => {
  const { check } = setUp([route(1)]);
  const settings = { ignoredRoutes: ['10.0.1.0/24 => 1'] };
  expect((await check(typo, { ownRoutes: null, ...settings })).endangered).toEqual([]);
  expect((await check(typo, { ownRoutes: [route(1)], ...settings })).endangered).toHaveLength(1);
});

test('own routes are checked in a CA that is too large for Krill', async () => {
  const { check, api } = setUp();
  const many = Array.from({ length: 20_000 }, (_, n) => roa(`11.${n >> 8}.${n % 256}.0/24 => 1`));
  const effect = await check(typo, {
    current: [gone, ...many],
    ownRoutes: [route(1), route(2, '11.0.0.0/24')],
  });
  expect(api.analyseRoas).not.toHaveBeenCalled();
  expect(effect.routes).toEqual({
    checked: 2,
    invalid: [route(1)],
    stillInvalid: [route(2, '11.0.0.0/24')],
  });
  expect(describeUnchecked(effect)).toMatch(/^Only your own routes were checked: too many/);
});

test('it waits while Krill loads its data, also if Krill restarts between two questions', async () => {
  const { check, api } = setUp([route(1)]);
  for (const isLoading of [true, false, true, true])
    api.isLoadingBgp.mockResolvedValueOnce(isLoading);
  api.analyseRoas.mockResolvedValueOnce(noData);
  expect((await check(typo)).endangered).toHaveLength(1);
});

test('without data it goes on at once, and says so', async () => {
  const { check, api, clock } = setUp();
  api.analyseRoas.mockResolvedValue(noData);
  expect(describeUnchecked(await check(typo))).toBe('No route was checked: Krill has no BGP data.');
  const settings = { comparesWithBgp: false };
  expect(describeUnchecked(await check(typo, { ownRoutes: null, ...settings }))).toContain(
    'krill.bgp is off',
  );
  expect(clock.now()).toBe(0);
});

test.each([
  new Error('socket hang up'),
  new KrillApiError(502, 'the outcome is unknown'),
  new KrillApiError(400, 'no such ROA', 'ca-roa-delta-error'),
])('"%s" does not pass for "not checked"', async (error) => {
  const { check, api } = setUp();
  api.analyseRoas.mockRejectedValue(error);
  await expect(check(typo)).rejects.toBe(error);
});

test('a role without the permission for the analysis does', async () => {
  const { check, api } = setUp();
  api.isLoadingBgp.mockRejectedValue(
    new KrillApiError(403, 'not allowed', 'api-insufficient-rights'),
  );
  expect(describeUnchecked(await check(typo))).toBe('No route was checked: not allowed.');
});

test.each([2, 21])('the printed consent allows exactly these %d routes', (length) => {
  const endangered = Array.from({ length }, (_, n) => `2001:db8::/32 from AS${n + 1}`);
  const risks = { endangered, isLargeRemoval: false };
  const given = findMissingConsent(risks, [])
    .map(consentOption)
    .flatMap((option) => invalidConsent(option.split("'")[1] ?? '') ?? []);
  expect(given).toHaveLength(length === 2 ? 2 : 1);
  expect(findMissingConsent(risks, given)).toEqual([]);
  const others = endangered.with(0, '2001:db8::/32 from AS99');
  expect(findMissingConsent({ ...risks, endangered: others }, given)).toHaveLength(1);
  expect(findMissingConsent({ ...risks, isLargeRemoval: true }, given)).toEqual([
    { name: 'allow-removal' },
  ]);
});

test('a consent may have any spelling of its route', () => {
  expect(invalidConsent('2001:DB8:0::/32 => 1')).toEqual(invalidConsent('2001:db8::/32 from AS1'));
  expect(invalidConsent('10.0.0.1/8 from AS1')).toBeNull();
});

test.each([
  'Prefix;Origin\n10.0.1.0/24;AS1',
  'ca,asn,prefix,max_length,comment\na,1,10.0.1.0/24,28,\na,0,10.0.0.0/8,8,\nb,none,,,',
  '[{"asn": 1, "prefix": "10.0.1.0/24"}]',
])('the file of routes %j is read', (text) => {
  expect(parseRouteFile(Buffer.from(text))).toEqual([route(1)]);
});

test.each([
  ['asn,prefix\n1,10.0.1.0/24\n1,10.0.2.0/2x', 'correct these rows'],
  ['asn,prefix\n', 'no route'],
])('the file of routes %j would protect too little', (text, why) => {
  expect(() => parseRouteFile(Buffer.from(text))).toThrow(why);
});
