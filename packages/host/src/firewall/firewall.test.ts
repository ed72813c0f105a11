import { describe, expect, test } from '@jest/globals';
import { parseIp, usualSettings } from '@krillmanager/core';
import { nftRuleset } from './nft-ruleset.ts';
import { closingChains, firewalldCommands, ufwCommands, ufwEnabled } from './open-cluster-ports.ts';

const peers = ['10.0.0.2', 'fd55::3'].map(parseIp);
const gone = [parseIp('10.0.0.8')];
const request = { ports: usualSettings.ports, gone };
const lines = (text: string) => text.split('\n').map((line) => line.trim());

describe('the ruleset', () => {
  test('for the world drops nothing', () => {
    const ruleset = nftRuleset('world');
    expect(lines(ruleset)).toContain(
      'tcp dport { 80, 443, 873, 9655, 2377, 7946, 24007-24008, 49152-49251, 3000, 9654 } accept',
    );
    expect(lines(ruleset)).toContain('udp dport { 7946, 4789 } accept');
    expect(ruleset).not.toContain('drop');
  });

  test('opens the ports that NGINX and rsyncd have', () => {
    const ports = { ...usualSettings.ports, http: 8080, https: 8443, rsync: 8873 };
    expect(lines(nftRuleset(peers, ports))).toContain(
      'tcp dport { 8080, 8443, 8873, 9655 } accept',
    );
  });

  test('for peers accepts them by family and drops the others, new connections only', () => {
    const servers = 'tcp dport { 2377, 7946, 24007-24008, 49152-49251, 3000, 9654 }';
    expect(lines(nftRuleset(peers))).toEqual(
      expect.arrayContaining([
        'tcp dport { 80, 443, 873, 9655 } accept',
        `ip saddr { 10.0.0.2 } ${servers} accept`,
        `ip6 saddr { fd55::3 } ${servers} accept`,
        `${servers} tcp flags & (fin | syn | rst | ack) == syn drop`,
        'udp dport { 7946, 4789 } drop',
      ]),
    );
    expect(nftRuleset(peers.slice(0, 1))).not.toContain('ip6 saddr');
  });
});

test('the port for PROXY protocol is open to nodes, balancers and monitoring only', () => {
  const ports = { ...usualSettings.ports, balancers: 9444 };
  const ruleset = lines(nftRuleset(peers, ports, ['192.0.2.0/24', '2001:db8::1']));
  const [last] = ruleset.filter((line) => line.includes('9444') && line.endsWith('drop'));
  const open = ruleset.filter((line) => line.includes('9444') && line.endsWith('accept'));
  expect(open).toEqual([
    'ip saddr 10.0.0.2 tcp dport { 9444 } accept',
    'ip6 saddr fd55::3 tcp dport { 9444 } accept',
    'ip saddr 192.0.2.0/24 tcp dport { 9444 } accept',
    'ip6 saddr 2001:db8::1 tcp dport { 9444 } accept',
  ]);
  expect(ruleset.indexOf(last ?? '')).toBeGreaterThan(ruleset.indexOf(open.at(-1) ?? ''));
});

describe('ufw', () => {
  test('opens by its own commands', () => {
    expect(ufwCommands('world', request)).toContainEqual(['ufw', 'allow', '49152:49251/tcp']);
    const narrowed = ufwCommands(peers, request).map((argv) => argv.join(' '));
    expect(narrowed).toContain('ufw allow 873/tcp');
    expect(narrowed).toContain('ufw allow proto udp from fd55::3 to any port 7946');
    expect(narrowed).toContain('ufw --force delete allow 24007:24008/tcp');
    expect(narrowed).not.toContain('ufw allow 3000/tcp');
    expect(narrowed).toContain(
      'ufw --force delete allow proto tcp from 10.0.0.8 to any port 24007:24008',
    );
  });

  const confs: [conf: string, enabled: boolean][] = [
    ['', false],
    ['# ENABLED=yes\nENABLED=no\n', false],
    ['LOGLEVEL=low\nENABLED=yes\n', true],
  ];
  test.each(confs)('by %j it is on: %p', (conf, enabled) => {
    expect(ufwEnabled(conf)).toBe(enabled);
  });
});

test('firewalld opens by its own commands, and is reloaded at the end', () => {
  const world = firewalldCommands('world', request).map((argv) => argv.join(' '));
  expect(world).toContain('firewall-cmd --permanent --quiet --add-port=49152-49251/tcp');
  expect(world.at(-1)).toBe('firewall-cmd --reload');
  const narrowed = firewalldCommands(peers, request).map((argv) => argv.at(-1));
  expect(narrowed).toContain(
    '--add-rich-rule=rule family="ipv6" source address="fd55::3" port port="4789" protocol="udp" accept',
  );
  expect(narrowed).toContain('--remove-port=3000/tcp');
  expect(narrowed).toContain(
    '--remove-rich-rule=rule family="ipv4" source address="10.0.0.8" port port="9654" protocol="tcp" accept',
  );
});

test('chains of other firewalls with the policy "drop" are found', () => {
  const chain = (table: string, hook: string, policy: string) => ({
    chain: { family: 'ip', table, name: 'INPUT', hook, policy },
  });
  const json = JSON.stringify({
    nftables: [
      { metainfo: { version: '1.0.6' } },
      chain('filter', 'input', 'drop'),
      chain('nat', 'prerouting', 'drop'),
      chain('open', 'input', 'accept'),
      chain('krillmanager', 'input', 'drop'),
      { chain: { family: 'ip', table: 'filter', name: 'regular' } },
    ],
  });
  expect(closingChains(json)).toEqual(['ip filter INPUT']);
});
