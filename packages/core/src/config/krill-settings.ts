import { hourMs } from '../base/units.ts';
import { limits } from './limits.ts';
import type { ClusterSettings, ServiceSettings } from './settings.ts';

type OfKrill = Pick<ClusterSettings, 'krill'>;

/** What the operator adds to Krill's configuration and container; null if nothing. */
export function ownKrillSettings({ krill }: Pick<ServiceSettings, 'krill'>) {
  const { settings, secretsFile, files, environment } = krill;
  const own = { settings, secretsFile, files, environment };
  return Object.values(own).some((each) => each !== undefined) ? own : null;
}

/** A number from `krill.settings` on which our own code depends, or else `usual`. Krill refuses other types. */
export function krillNumber({ krill }: OfKrill, key: string, usual: number): number {
  const value = krill.settings?.[key];
  return typeof value === 'number' ? value : usual;
}

/** Krill renews a manifest this long before it expires. */
export const manifestRenewalMs = (settings: OfKrill): number =>
  krillNumber(settings, 'timing_publish_hours_before_next', 8) * hourMs;

/**
 * Manifest lifetimes that leave 72 hours or more when an outage begins. The two values differ by 16 hours, as Krill's
 * defaults do, so the alert about silent publishers stays right.
 */
export const weekendLifetimes = {
  timing_publish_next_hours: 88,
  timing_publish_hours_before_next: 72,
} as const;

/** If a manifest has less time left, Krill has missed many chances to renew it. */
export const manifestWarningMs = (settings: OfKrill): number => manifestRenewalMs(settings) / 2;

/** The largest requests, in bytes. NGINX and Krill have the same limits. */
export const messageBytes = (settings: OfKrill) => ({
  publication: krillNumber(settings, 'post_limit_rfc8181', limits.messageBytes.publication),
  provisioning: krillNumber(settings, 'post_limit_rfc6492', limits.messageBytes.provisioning),
  api: krillNumber(settings, 'post_limit_api', limits.messageBytes.api),
});

/** The names of the signers whose keys are not among Krill's files. */
export function hardwareSigners({ krill }: Pick<ServiceSettings, 'krill'>): readonly string[] {
  const signers: unknown = krill.settings?.['signers'];
  return (Array.isArray(signers) ? signers : [])
    .filter(({ type }) => !/^openssl$/i.test(type))
    .map(({ name }) => String(name));
}
