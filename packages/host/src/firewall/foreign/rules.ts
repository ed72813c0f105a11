/** Other firewalls' rules, in the form of `nft --json` (libnftables-json(5)). Those of iptables are translated. */

/** Any expression or statement. What is not known here counts as unclear, so no schema refuses it. */
export type Json = string | number | boolean | null | readonly Json[] | JsonObject;
export type JsonObject = { readonly [key: string]: Json | undefined };

export type Rule = readonly JsonObject[];

/** A chain that the kernel runs for each incoming packet. */
export interface InputChain {
  /** For the operator: "inet filter input". */
  readonly title: string;
  /** "ip", "ip6" or "inet". */
  readonly family: string;
  readonly name: string;
  readonly policy: string;
  /** All chains of its table. */
  readonly chains: ReadonlyMap<string, readonly Rule[]>;
  /** The elements of its table's sets and maps, by "@NAME". */
  readonly sets: ReadonlyMap<string, readonly Json[]>;
  /** Some rule of this server translates destinations. */
  readonly hasDnat: boolean;
  /** Some rule of this server may keep packets out of connection tracking. */
  readonly hasNotrack: boolean;
}

export const objectOf = (value: Json | undefined): JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as JsonObject) : {};

export const listOf = (value: Json | undefined): readonly Json[] =>
  Array.isArray(value) ? value : value == null ? [] : [value];

/** What an expression reads, as nft writes it: "tcp dport", "meta iifname", "ct state". */
export function fieldOf(expression: Json | undefined): string {
  const [kind = '', details] = Object.entries(objectOf(expression))[0] ?? [];
  const { protocol = kind, field, key, flags, result } = objectOf(details);
  return [protocol, field ?? key ?? flags, result].flat().filter(Boolean).join(' ');
}
