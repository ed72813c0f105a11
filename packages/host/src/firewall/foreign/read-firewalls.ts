/** Reads the firewalls of others on this server. It changes nothing, and loads no kernel module. */
import { readFile } from 'node:fs/promises';
import { networkInterfaces } from 'node:os';
import { isNodeAddress, mebibyte, parseIp } from '@krillmanager/core';
import { orWhenMissing } from '../../files/read-text.ts';
import type { Argv } from '../../programs/start-program.ts';
import { runCommand } from '../../run.ts';
import { iptablesChains } from './iptables-rules.ts';
import { innerInterface, type Packet } from './match-packet.ts';
import {
  type InputChain,
  type Json,
  type JsonObject,
  listOf,
  objectOf,
  type Rule,
} from './rules.ts';

export interface ForeignFirewalls {
  readonly chains: readonly InputChain[];
  readonly server: Packet['to'];
}

/** @returns the program's output */
type Run = (argv: Argv) => Promise<string>;

/** Several thousand rules. More would delay the agent's heartbeats. */
const largestBytes = 2 * mebibyte;

const runHere: Run = async (argv) => {
  const { stdout } = await runCommand(argv);
  if (stdout.length > largestBytes) throw new Error('it has too many rules');
  return stdout;
};

export const readForeignFirewalls = async (): Promise<ForeignFirewalls> => ({
  chains: await readInputChains(runHere),
  server: thisServer(),
});

function thisServer(): Packet['to'] {
  const all = Object.entries(networkInterfaces());
  return {
    // An anycast address is on "lo".
    addresses: all
      .filter(([name]) => name === 'lo' || !innerInterface.test(name))
      .flatMap(([, addresses = []]) => addresses.map(({ address }) => address))
      .filter(isNodeAddress)
      .map(parseIp),
    interfaces: all
      .map(([label]) => label.replace(/:.*/, ''))
      .filter((name) => !innerInterface.test(name)),
  };
}

/** @param proc where iptables-legacy lists its tables */
export async function readInputChains(
  run: Run,
  proc = '/proc/net',
): Promise<readonly InputChain[]> {
  // Without the elements of sets, of which a block list may have a million.
  const text = await run(['nft', '--json', '--terse', 'list', 'ruleset']);
  const hasDnat = /"(dnat|redirect)": |"(DNAT|REDIRECT)"/.test(text);
  const legacyTables = (family: string) =>
    orWhenMissing('', readFile(`${proc}/${family}_tables_names`, 'utf8'));
  const hasNotrack =
    /"notrack": |"(NOTRACK|CT)"/.test(text) ||
    (await Promise.all(['ip', 'ip6'].map(legacyTables))).join().includes('raw');
  const earlierRules = { hasDnat, hasNotrack };
  const chains: InputChain[] = [];
  for (const table of foreignTables(JSON.parse(text))) {
    const content = await contentOf(table, run);
    for (const { name, policy } of table.inputs) {
      const title = `${table.family} ${table.name} ${name}`;
      const names = { title, family: table.family, name: String(name) };
      chains.push({ ...names, policy: String(policy), ...content, ...earlierRules });
    }
  }
  for (const family of ['ip', 'ip6']) {
    if (!(await legacyTables(family)).includes('filter')) continue;
    const saved = await run([`${family}tables-legacy-save`, '-t', 'filter']);
    const names = { title: `${family}tables-legacy INPUT`, family, name: 'INPUT' };
    chains.push({ ...names, ...iptablesChains(saved, family), sets: new Map(), ...earlierRules });
  }
  return chains;
}

const objectsIn = (output: Json, kind: string): readonly JsonObject[] =>
  listOf(objectOf(output)['nftables']).flatMap((each) =>
    kind in objectOf(each) ? [objectOf(objectOf(each)[kind])] : [],
  );

/** The active tables of other programs that filter incoming packets. */
function foreignTables(json: Json) {
  const [chains, rules] = [objectsIn(json, 'chain'), objectsIn(json, 'rule')];
  return objectsIn(json, 'table').flatMap(({ family, name, flags }) => {
    // nft 1.0.6 prints garbage for the flag "dormant".
    const isActive = listOf(flags).every((flag) => flag === 'owner' || flag === 'persist');
    if (!isActive || !/^(ip6?|inet)$/.test(String(family))) return [];
    if (String(name).startsWith('krillmanager')) return [];
    const isInside = (each: JsonObject) => each['family'] === family && each['table'] === name;
    const ownRules = rules.filter(isInside);
    const inputs = chains.filter(isInside).filter((chain) => {
      const hasRules = ownRules.some((rule) => rule['chain'] === chain['name']);
      const { type, hook, policy } = chain;
      return type === 'filter' && hook === 'input' && (policy === 'drop' || hasRules);
    });
    if (inputs.length === 0) return [];
    return [{ family: String(family), name: String(name), inputs, rules: ownRules }];
  });
}

async function contentOf(
  { family, name, rules }: ReturnType<typeof foreignTables>[number],
  run: Run,
): Promise<Pick<InputChain, 'chains' | 'sets'>> {
  if (name === 'filter' && family !== 'inet' && JSON.stringify(rules).includes('"xt":')) {
    // iptables-nft-save shows the extensions ("xt"). It fails on a table that nft has changed: they then stay unclear.
    const saved = await run([`${family}tables-nft-save`, '-t', 'filter']).catch(() => '');
    if (/^:INPUT/m.test(saved))
      return { chains: iptablesChains(saved, family).chains, sets: new Map() };
  }
  const statementsOf = ({ expr }: JsonObject): Rule => listOf(expr).map(objectOf);
  const byChain = Map.groupBy(rules, ({ chain }) => String(chain));
  const sets = new Map<string, ReturnType<typeof listOf>>();
  for (const [reference, kind] of new Map(rules.map(statementsOf).flatMap(neededSets))) {
    const listed = await run(['nft', '--json', 'list', kind, family, name, reference.slice(1)]);
    sets.set(reference, listOf(objectsIn(JSON.parse(listed), kind)[0]?.['elem']));
  }
  return {
    chains: new Map([...byChain].map(([chain, all]) => [chain, all.map(statementsOf)])),
    sets,
  };
}

/** The named sets and maps that a rule needs. A block list is skipped: it keeps out some clients, never all. */
function neededSets(rule: Rule): readonly (readonly [reference: string, kind: string])[] {
  const drops = rule.some((statement) => 'drop' in statement || 'reject' in statement);
  return rule.flatMap(({ match, vmap }) => {
    const { op, left, right, data } = objectOf(match ?? vmap);
    const reference = right ?? data;
    const isBlockList = drops && op !== '!=' && /"[sd]addr"/.test(JSON.stringify(left ?? null));
    if (typeof reference !== 'string' || !reference.startsWith('@') || isBlockList) return [];
    return [[reference, vmap ? 'map' : 'set'] as const];
  });
}
