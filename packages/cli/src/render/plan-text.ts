import { removeSecrets } from '@krillmanager/core';
import { type ChangedKey, describe, type Plan, type PlanReview } from '@krillmanager/plan';
import { fitItem } from './fit-terminal.ts';

type Screen = Parameters<typeof fitItem>[2];

/** The changed keys, the impact, and the numbered steps. An empty plan has no review. */
export function planText(plan: Plan, review: PlanReview | null, screen: Screen): string {
  if (review === null) return 'nothing to do\n';
  const changes = (review.changes ?? []).flatMap(changeLines).map((line) => `  ${line}\n`);
  return [
    ...(changes.length > 0 ? ['Changes:\n', ...changes] : []),
    `${fitItem('Impact: ', review.impact.join('; '), screen)}\n`,
    stepsText(plan, screen),
  ].join('');
}

export const stepsText = ({ steps }: Plan, screen: Screen): string =>
  steps.map((step, at) => `${fitItem(`${at + 1}. `, describe(step), screen)}\n`).join('');

/** The operator's lines for NGINX and rsyncd should have no secret, but may. */
export function withoutSecrets(review: PlanReview): PlanReview {
  const clean = (value: unknown) => (typeof value === 'string' ? removeSecrets(value, []) : value);
  const changes = review.changes?.map(({ key, ...values }) => ({
    key,
    old: clean(values.old),
    new: clean(values.new),
  }));
  return { ...review, changes: changes ?? null };
}

/** In a longer list or text, nobody would find the difference. */
const longestLine = 100;

export function changeLines({ key, old: oldValue, new: newValue }: ChangedKey): readonly string[] {
  const line = `${key}: ${valueText(oldValue)} → ${valueText(newValue)}`;
  const [oldItems, newItems] = [itemsOf(oldValue), itemsOf(newValue)];
  const hasItems = oldItems.length > 1 || newItems.length > 1;
  if (!line.includes('\n') && !(hasItems && line.length > longestLine)) return [line];
  const differences = [
    ...without(oldItems, newItems).map((item) => `  - ${item}`),
    ...without(newItems, oldItems).map((item) => `  + ${item}`),
  ];
  return differences.length > 0
    ? [`${key}:`, ...differences]
    : [`${key}: only the order, the spacing or a hidden value changes`];
}

function valueText(value: unknown): string {
  if (value === null) return '(not set)';
  return Array.isArray(value) ? `[${value.join(', ')}]` : String(value).trim() || '""';
}

function itemsOf(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.map(String);
  return String(value ?? '')
    .split('\n')
    .flatMap((line) => line.trim() || []);
}

/** Each of `others` takes away one equal item, so a second "}" still shows. */
function without(items: readonly string[], others: readonly string[]): readonly string[] {
  const unmatched = Map.groupBy(others, (item) => item);
  return items.filter((item) => unmatched.get(item)?.pop() === undefined);
}
