/**
 * Turns the commands of Krill's history into the changes that `roas history` shows.
 *
 * A command says only what was ordered. Whether it added a ROA or changed its comment, and which
 * providers an ASPA had before, follows from the earlier commands.
 */
import { prefixBits, printable, typedWord, usageError } from '@krillmanager/core';
import { type Actor, type PayloadOrder, parseActor } from '@krillmanager/krill-api';
import { type AspaChange, asnsText, describeAspaChange, missingFrom, sortAsns } from './aspa.ts';
import type { PayloadCommand } from './ports.ts';
import { describeRoa, listedRoa, type Roa, roaText } from './roa.ts';
import { parseRoa } from './roa-file.ts';
import { csvOf, markText } from './spreadsheet-text.ts';
import { parseAsn } from './table.ts';

export interface Change extends Actor {
  /** ISO 8601, by Krill's clock. */
  readonly at: string;
  readonly ca: string;
  /** The command's number, for `krillc history details`. */
  readonly version: number;
  readonly added: readonly Roa[];
  readonly removed: readonly Roa[];
  readonly commented: readonly Roa[];
  readonly aspas: readonly AspaChange[];
}

export interface Subject {
  readonly hasRoa: (roa: Pick<Roa, 'asn' | 'prefix'>) => boolean;
  readonly hasAspa: (change: AspaChange) => boolean;
}

/** The filter for the history. @param word a prefix, an address or an ASN; undefined for all @throws UserError */
export function parseSubject(word: string | undefined): Subject {
  if (word === undefined) return { hasRoa: () => true, hasAspa: () => true };
  const asn = parseAsn(word);
  if (asn !== null) {
    return {
      hasRoa: (roa) => roa.asn === asn,
      hasAspa: ({ customer, before, after }) =>
        [customer, ...missingFrom(before, after), ...missingFrom(after, before)].includes(asn),
    };
  }
  const typedText = typedWord(word);
  const prefix = typedText.includes('/')
    ? typedText
    : `${typedText}/${typedText.includes(':') ? 128 : 32}`;
  const row = parseRoa({ asn: '0', prefix });
  if (typeof row === 'string') {
    throw usageError(
      row.endsWith('bits set') ? row : `"${printable(word)}" is neither a prefix nor an ASN`,
      'write it as 192.0.2.0/24, 2001:db8::/32 or AS64496',
    );
  }
  const bits = prefixBits(row.prefix);
  return {
    hasRoa: (roa) => {
      const other = prefixBits(roa.prefix);
      return other.startsWith(bits) || bits.startsWith(other);
    },
    hasAspa: () => false,
  };
}

/** @returns the changes that concern the subject, and the ROAs of it that the CA has in the end */
export function replayCommands(ca: string, commands: readonly PayloadCommand[], subject: Subject) {
  const roas = new Map<string, Roa>();
  const aspas = new Map<number, readonly number[]>();
  const changes: Change[] = [];
  for (const { actor, atMs, version, order } of commands) {
    const effect = {
      ...applyToRoas(ca, roas, order, subject),
      aspas: applyToAspas(aspas, order).filter(subject.hasAspa),
    };
    if (Object.values(effect).every(({ length }) => length === 0)) continue;
    changes.push({
      at: new Date(atMs).toISOString(),
      ca,
      version,
      ...parseActor(actor),
      ...effect,
    });
  }
  return { changes, roas: [...roas.values()] };
}

/** Updates `roas` as Krill does: it removes first, and adds then. To add an existing ROA changes its comment. */
function applyToRoas(ca: string, roas: Map<string, Roa>, order: PayloadOrder, subject: Subject) {
  const [added, removed, commented]: [Roa[], Roa[], Roa[]] = [[], [], []];
  if (order.type !== 'roa_definition_updates') return { added, removed, commented };
  for (const listed of order.updates.removed.filter(subject.hasRoa)) {
    const roa = listedRoa(ca, listed);
    removed.push(roas.get(roaText(roa)) ?? roa);
    roas.delete(roaText(roa));
  }
  for (const listed of order.updates.added.filter(subject.hasRoa)) {
    const roa = listedRoa(ca, listed);
    (roas.has(roaText(roa)) ? commented : added).push(roa);
    roas.set(roaText(roa), roa);
  }
  return { added, removed, commented };
}

function applyToAspas(aspas: Map<number, readonly number[]>, order: PayloadOrder) {
  const changes: AspaChange[] = [];
  const set = (customer: number, providers: readonly number[]): void => {
    const before = aspas.get(customer) ?? null;
    const after = providers.length > 0 ? sortAsns(new Set(providers)) : null;
    if (after === null) aspas.delete(customer);
    else aspas.set(customer, after);
    if (before?.join() !== after?.join()) changes.push({ customer, before, after });
  };
  if (order.type === 'aspa_remove') set(order.customer, []);
  if (order.type === 'aspas_update_existing') {
    const { customer, update } = order;
    set(customer, [...missingFrom(update.removed, aspas.get(customer) ?? []), ...update.added]);
  }
  if (order.type === 'aspas_update') {
    for (const customer of order.updates.remove) set(customer, []);
    for (const { customer, providers } of order.updates.add_or_replace) set(customer, providers);
  }
  return changes;
}

export function describeChange(change: Change): string {
  const { at, ca, login, author, message } = change;
  const person = author === login ? login : `${author ?? 'author not known'} (${login})`;
  const title = `${at.slice(0, 19)}Z  CA ${ca}  ${person}${message === null ? '' : `: ${message}`}`;
  const lines = [
    ...change.added.map((roa) => `+ ${describeRoa(roa)}`),
    ...change.removed.map((roa) => `- ${describeRoa(roa)}`),
    ...change.commented.map((roa) => `~ ${describeRoa(roa)}`),
    ...change.aspas.map(describeAspaChange),
  ];
  return `${[title, ...lines].map(printable).join('\n  ')}\n`;
}

const csvColumns = [
  ...['time', 'ca', 'version', 'login', 'author', 'message', 'kind', 'change'],
  ...['asn', 'prefix', 'max_length', 'comment', 'providers_before', 'providers_after'],
];

/** One row for each ROA or ASPA of a change. An ASPA's `asn` is its customer. */
export const formatHistoryCsv = (changes: readonly Change[]): string =>
  csvOf(csvColumns, changes.flatMap(recordsOf));

function recordsOf(change: Change): readonly object[] {
  const command = {
    time: `${change.at.slice(0, 19)}Z`,
    ca: markText(change.ca),
    version: change.version,
    login: markText(change.login),
    author: markText(change.author ?? ''),
    message: markText(change.message ?? ''),
  };
  const roaRecords = (['added', 'removed', 'commented'] as const).flatMap((how) =>
    change[how].map((roa) => ({
      ...roa,
      kind: 'ROA',
      change: how,
      comment: markText(roa.comment),
    })),
  );
  const aspaRecords = change.aspas.map(({ customer, before, after }) => ({
    kind: 'ASPA',
    change: (before === null && 'added') || (after === null ? 'removed' : 'changed'),
    asn: customer,
    providers_before: asnsText(before ?? []),
    providers_after: asnsText(after ?? []),
  }));
  return [...roaRecords, ...aspaRecords].map((record) => ({ ...record, ...command }));
}
