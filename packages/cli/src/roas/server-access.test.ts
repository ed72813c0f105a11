import { expect, test } from '@jest/globals';
import type { Options } from '../given-options.ts';
import { readServerAccess } from './server-access.ts';

const server = 'https://krill.example.net';
const variables = { KRILL_CLI_SERVER: `${server}/`, KRILL_CLI_TOKEN: 'token' };

function read(options: Options, environment: Record<string, string> = variables, isNode = false) {
  const open = (): never => {
    throw new Error('not used');
  };
  return readServerAccess({ options, environment, node: { isUsable: async () => isNode, open } });
}

test("krillc's variables count, except for root on a node", async () => {
  expect(await read({})).toMatchObject({ url: server, user: undefined });
  expect(await read({}, variables, true)).toBeNull();
  expect(await read({ server }, variables, true)).toMatchObject({ url: server });
});

test('a user without a password does not fall back to the token', async () => {
  await expect(read({ user: 'ci' })).rejects.toThrow('no password for ci');
});

test.each([
  ['http://krill.example.net', 'without TLS'],
  ['https://ci:secret@krill.example.net', "the server's URL has a login"],
  ['krill.example.net', 'not given as the URL'],
  ['', 'not given as the URL'],
])('the server %j is refused', async (given, message) => {
  await expect(read({ server: given })).rejects.toThrow(message);
});

test('a login without a server is refused, because the admin token would be used instead', async () => {
  await expect(read({ user: 'ci' }, {}, true)).rejects.toThrow('--user needs --server');
});
