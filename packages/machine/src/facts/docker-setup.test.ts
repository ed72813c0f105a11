import { expect, test } from '@jest/globals';
import { dockerFaults } from '@krillmanager/core';
import { dockerSetup } from './node-facts.ts';

const usual = { version: '29.1.3', rootDir: '/var/lib/docker' };
const running = { ...usual, nftablesWithoutSwarm: true };
const nftables = { 'firewall-backend': 'nftables' };

test.each([
  ['an option of dockerd', {}, running, true],
  ['a file that dockerd has not read yet', nftables, usual, true],
  ['a file with which dockerd does not start', nftables, null, true],
  ['a dockerd that makes no rules', { ...nftables, iptables: false }, running, false],
  [
    "Docker's experiment for Swarm",
    { ...nftables, features: { 'swarm-nftables': true } },
    running,
    false,
  ],
  ['iptables', { 'firewall-backend': 'iptables' }, usual, false],
])("Docker's firewall back end, with %s", async (_, file, info, isRefused) => {
  const ports = {
    local: { read: async () => JSON.stringify(file, null, 2) },
    containers: { info: async () => info ?? Promise.reject(new Error('no answer')) },
  };
  const setup = await dockerSetup(ports as never);
  expect(dockerFaults('h1', setup, 'member').map(({ what }) => what)).toEqual(
    isRefused ? ['Docker on h1 is set to its nftables back end'] : [],
  );
  expect(dockerFaults('h1', setup, 'mirror')).toEqual([]);
});
