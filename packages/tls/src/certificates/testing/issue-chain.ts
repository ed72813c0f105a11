import type { KeyPair } from '@krillmanager/core';
import { dayMs } from '@krillmanager/core';
import {
  type CertificateRequest,
  caExtensions,
  inScratch,
  issue,
  serverExtensions,
} from '../openssl-certificates.ts';

interface Times {
  readonly days?: number;
  readonly agoDays?: number;
}

interface Wanted extends Times {
  readonly names?: readonly string[];
  /** Lines of openssl's configuration. */
  readonly extensions?: readonly string[];
}

/** The chain of an authority that signs servers through an intermediate one. */
export interface Chain {
  readonly root: KeyPair;
  readonly intermediate: KeyPair;
  /** Signed by the intermediate authority. */
  readonly server: (wanted?: Wanted) => Promise<KeyPair>;
  /** Signed by the given authority, or by its own key if there is none. */
  readonly issue: (
    signer: KeyPair | null,
    request: CertificateRequest,
    times?: Times,
  ) => Promise<KeyPair>;
}

/** Certificates of public authorities have such a policy. This one means validation by domain. */
export const publicPolicy = 'certificatePolicies = 2.23.140.1.2.1';

export async function issueChain(scratch: string, domains: readonly string[]): Promise<Chain> {
  const make: Chain['issue'] = (signer, request, { days = 90, agoDays = 0 } = {}) =>
    inScratch(scratch, Date.now() - agoDays * dayMs, (at) => issue(at, signer, request, days));
  const ofRoot = ['basicConstraints = critical, CA:TRUE', ...caExtensions.slice(1)];
  const root = await make(null, { commonName: 'Try Root', extensions: ofRoot }, { days: 3650 });
  const below = { commonName: 'Try Intermediate', extensions: caExtensions };
  const intermediate = await make(root, below, { days: 1800 });
  const server: Chain['server'] = ({ names = domains, extensions = [], ...times } = {}) => {
    const all = [...serverExtensions(names), ...extensions];
    return make(intermediate, { commonName: 'server', extensions: all }, times);
  };
  return { root, intermediate, server, issue: make };
}
