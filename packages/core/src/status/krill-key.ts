import { count } from '../base/count.ts';

/** A private key that Krill uses. */
export interface KrillKey {
  /** The name of its file. */
  readonly id: string;
  readonly owner: 'ca' | 'repository' | 'signer' | 'trust-anchor';
  /** The handle, if the owner is a CA. */
  readonly ca?: string;
}

const ownerNames = {
  ca: 'CA',
  repository: 'the publication server',
  signer: "Krill's signer",
  'trust-anchor': 'the trust anchor',
} as const;

/** "the key 71C1… of CA example, and 2 more keys" */
export function describeKeys([first, ...others]: readonly KrillKey[]): string {
  if (first === undefined) return 'no key';
  const owner = `${ownerNames[first.owner]}${first.ca === undefined ? '' : ` ${first.ca}`}`;
  const rest = others.length > 0 ? `, and ${count(others.length, 'more key')}` : '';
  return `the key ${first.id} of ${owner}${rest}`;
}

export const missingKeyRemedy =
  'if a node has an intact copy, the agents put it back within five minutes. Otherwise see "krillmanager explain key-lost"';
