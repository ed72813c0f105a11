import { expect, test } from '@jest/globals';
import { translateUsers, userRisks } from './krill-users.ts';

const withUser = (attributes: object, more = {}) => ({
  auth_users: { jo: { attributes } },
  ...more,
});

test.each([
  ['a,b', ['a', 'b']],
  ['a, b', ['a']],
  ['', []],
])('inc_cas = %j allows %j, as in Krill 0.14', (inc_cas, cas) => {
  const { keys, translated } = translateUsers(withUser({ role: 'admin', inc_cas }));
  const role = String(translated.get('jo'));
  expect(keys['auth_roles']).toMatchObject({ [role]: { permissions: ['any'], cas } });
  expect(userRisks(keys)).toEqual([]);
});

test.each([
  withUser({ role: 'admin', inc_cas: 'a', exc_cas: 'b' }),
  withUser({ role: 'admin', inc_cas: ['a'] }),
  withUser({ role: 'one', inc_cas: 'a' }, { auth_roles: { one: { cas: ['b'] } } }),
  withUser({ role: 'one', inc_cas: 'a' }, { auth_roles: { one: {}, 'one:a': {} } }),
  withUser({ role: 'constructor' }),
  { auth_users: { jo: { role: 'admin', inc_cas: 'a' } } },
  { auth_users: { jo: { role: 'readonly', attributes: { role: 'admin' } } } },
])('%j is not guessed at, and names its user', (given) => {
  expect(translateUsers(given).keys).toEqual(given);
  expect(userRisks(given)[0]?.what).toContain('the user jo');
});
