import type { describeCertificate } from '@krillmanager/tls/certificates/chain-expiry';
import type { StepTimes } from './fetch-from-address.ts';

/** What one address answers over one transport. rsync has neither serials nor certificates. */
export interface AddressResult {
  readonly address: string;
  readonly transport: 'rrdp' | 'rsync';
  /** The notification's Last-Modified, in milliseconds since 1970. */
  readonly publishedMs: number | null;
  readonly headers: Readonly<Record<string, string>>;
  readonly certificate: ReturnType<typeof describeCertificate> | null;
  /** Null if there was no answer. */
  readonly ms: (Partial<StepTimes> & Pick<StepTimes, 'total'>) | null;
  readonly problems: readonly string[];
  readonly notes: readonly string[];
}

export const unknownResult = {
  publishedMs: null,
  headers: {},
  certificate: null,
  ms: null,
  problems: [],
  notes: [],
} as const;
