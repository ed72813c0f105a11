import { expect, jest, test } from '@jest/globals';
import type { KrillApi } from '@krillmanager/krill-api';
import { checkBgp } from './check-bgp.ts';
import type { Roa } from './roa.ts';

const roa = (prefix: string, asn = 1): Roa => ({
  ca: 'a',
  asn,
  prefix,
  max_length: 24,
  comment: '',
});
const route = (asn: number, state: string) => ({
  asn,
  prefix: '10.0.1.0/24',
  state: `announcement_${state}`,
});
const krill = () => jest.fn<KrillApi['analyseRoas']>().mockResolvedValue([]);
const remove = (removed: Roa[], current: Roa[], analyseRoas: KrillApi['analyseRoas']) =>
  checkBgp({ ca: 'a', added: [], removed }, { current, holds: () => true }, { analyseRoas });
const gone = roa('10.0.1.0/24');

test('only routes that become invalid are listed', async () => {
  const states = (...all: string[]) => all.map((state, asn) => route(asn, state));
  const api = krill()
    .mockResolvedValueOnce(states('valid', 'valid', 'not_found', 'invalid_asn', 'valid'))
    .mockResolvedValueOnce(
      states('invalid_asn', 'invalid_length', 'disallowed', 'invalid_asn', 'not_found'),
    );
  expect(await remove([gone], [gone], api)).toEqual({
    notChecked: null,
    invalid: [0, 1, 2].map((asn) => ({ asn, prefix: gone.prefix })),
  });
});

test('Krill is asked with the covering and more specific ROAs, and no others', async () => {
  const [middle, covering, api] = [roa('10.0.0.0/20'), roa('10.0.0.0/16', 2), krill()];
  await remove([middle], [covering, middle, gone, roa('10.1.0.0/24')], api);
  expect(api.mock.calls.map(([, { added }]) => added.map(({ prefix }) => prefix))).toEqual([
    [covering.prefix, middle.prefix, gone.prefix],
    [covering.prefix, gone.prefix],
  ]);
});

test('a question that would exhaust the memory of Krill is not asked', async () => {
  const many = Array.from({ length: 2000 }, (_, n) => roa(`10.${n >> 8}.${n % 256}.0/24`));
  const api = krill();
  expect((await remove(many, many, api)).notChecked).toContain('too many');
  expect(api).not.toHaveBeenCalled();
  expect((await remove(many.slice(0, 5), many, api)).notChecked).toBeNull();
});

test('a failure is "not checked"', async () => {
  const api = krill().mockRejectedValue(new Error('no answer'));
  expect(await remove([gone], [gone], api)).toEqual({ invalid: [], notChecked: 'no answer' });
});
