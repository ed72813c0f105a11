import { describe, expect, test } from '@jest/globals';
import { type Ip, parseIp } from '@krillmanager/core';
import { addressTowards } from '@krillmanager/host';
import {
  ownAddressIn,
  ownClusterAddress,
  ownListed,
  refuseServiceAddress,
} from './parse-options.ts';

const [a, b, c] = ['192.0.2.1', 'fd55::1', '192.0.2.3'].map(parseIp) as [Ip, Ip, Ip];

describe('the address of this server in the cluster', () => {
  test.each([
    ['192.0.2.1', a],
    ['FD55:0::1', b],
  ])('is the one of --advertise=%s', async (told, ip) => {
    expect(await ownClusterAddress(told, c, [a, b], { addressTowards })).toBe(ip);
  });

  test.each(['192.0.2.3', 'server', ''])(
    'must be an address of this server: "%s"',
    async (told) => {
      await expect(ownClusterAddress(told, c, [a, b], { addressTowards })).rejects.toMatchObject({
        message: `--advertise=${told} is not an address of this server`,
        hint: 'give the address at which the other nodes reach it: --advertise=192.0.2.1 or fd55::1',
        exitCode: 2,
      });
    },
  );

  test('is never a service address', () => {
    expect(() => refuseServiceAddress([a, 'FD55:0::1'], [b])).toThrow('is a service address');
    expect(() => refuseServiceAddress([a, 'server'], [b])).not.toThrow();
  });

  test('is an error if no route leads to the others', async () => {
    // The kernel refuses a socket to the broadcast address, as it does without a route.
    const everybody = parseIp('255.255.255.255');
    await expect(
      ownClusterAddress(undefined, everybody, [a, b], { addressTowards }),
    ).rejects.toMatchObject({
      message: 'this server has no route to 255.255.255.255',
      exitCode: 2,
    });
  });

  test('is the first one, if there is no other server', async () => {
    expect(await ownClusterAddress(undefined, undefined, [b, a], { addressTowards })).toBe(b);
  });

  test('is a loopback address, if the other server has one too', async () => {
    const loopback = parseIp('127.0.0.1');
    expect(await ownClusterAddress(undefined, loopback, [a, loopback], { addressTowards })).toBe(
      loopback,
    );
  });

  test('is the one in the configuration, or else the one in the cluster', () => {
    expect(ownListed([[c, b], [a]], [a, b])).toBe(b);
    expect(ownListed([[], [c, b]], [a, b])).toBe(b);
    expect(ownListed([[c], []], [a, b])).toBeUndefined();
  });

  test('is in the list of nodes while this server is a node', () => {
    expect(ownAddressIn([c, a], [a, b])).toBe(a);
    expect(() => ownAddressIn([c], [a, b])).toThrow('not a node of its cluster any more');
  });
});
