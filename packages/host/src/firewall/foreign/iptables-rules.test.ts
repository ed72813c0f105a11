import { expect, test } from '@jest/globals';
import { parseIp } from '@krillmanager/core';
import * as fc from 'fast-check';
import { clientAccess } from './client-access.ts';
import { iptablesChains } from './iptables-rules.ts';

const runs = { seed: Number(process.env['KRILLMANAGER_SEED'] ?? 1), numRuns: 2000 };
const nodes = ['10.0.0.1', '10.0.0.2'].map(parseIp);
const server = { addresses: nodes.slice(0, 1), interfaces: ['eth0'] };

function stateOf(policy: string, rules: readonly string[]) {
  const saved = [`:INPUT ${policy} [0:0]`, ':web - [0:0]', ...rules].join('\n');
  const names = { title: 'INPUT', family: 'ip', name: 'INPUT' };
  const chain = {
    ...names,
    ...iptablesChains(saved, 'ip'),
    sets: new Map(),
    hasDnat: false,
    hasNotrack: false,
  };
  return clientAccess({ chains: [chain], server }, 443, nodes).state;
}

const condition = fc.constantFrom(
  ...['-s 10.0.0.2/32', '! -s 10.0.0.0/30', '-s 198.51.100.0/24', '-d 10.0.0.1/32', '-i lo'],
  ...['-i eth+', '-p tcp -m tcp --dport 443', '-p tcp -m multiport ! --dports 22,80:90', '-p udp'],
  ...['-m conntrack --ctstate NEW', '-p tcp -m tcp --tcp-flags SYN,ACK SYN', '-m limit'],
  ...['-m set --match-set clients src', '-m comment --comment "-j DROP \\" -s"'],
);
/** Only INPUT leads to the other chain, because the kernel refuses a loop. */
const ends = ['ACCEPT', 'DROP', 'REJECT', 'RETURN', 'LOG'].map((target) => `-j ${target}`);
const place = fc.oneof(
  fc.tuple(fc.constant('INPUT'), fc.constantFrom(...ends, '-j web', '-g web')),
  fc.tuple(fc.constant('web'), fc.constantFrom(...ends)),
);
const rulesOf = (conditions: fc.Arbitrary<string>) =>
  fc.array(
    fc
      .tuple(place, fc.array(conditions, { maxLength: 3 }))
      .map(([[chain, end], all]) => ['-A', chain, ...all, end].join(' ')),
    { maxLength: 6 },
  );
const policy = fc.constantFrom('ACCEPT', 'DROP');

test('an unknown option never closes a port that is open with or without its rule', async () => {
  const property = fc.property(policy, rulesOf(condition), fc.nat(), (policy, rules, number) => {
    const at = number % rules.length;
    fc.pre(rules.length > 0);
    const unknown = rules.with(
      at,
      rules[at]?.replace(/^-A \S+/, '$& -m time --weekdays Mon') ?? '',
    );
    if (stateOf(policy, unknown) !== 'closed') return;
    expect([stateOf(policy, rules), stateOf(policy, rules.toSpliced(at, 1))]).not.toContain('open');
  });
  await fc.assert(property, runs);
});

test('any text as the value of an option gives a verdict', async () => {
  const word = fc.stringMatching(/^[\da-f.:/,+"\\!-]{0,20}$/);
  const damaged = fc.tuple(condition, word).map(([text, value]) => text.replace(/\S+$/, value));
  const property = fc.property(policy, rulesOf(damaged), (policy, rules) => {
    expect(['open', 'unclear', 'closed']).toContain(stateOf(policy, rules));
  });
  await fc.assert(property, runs);
});
