import { resourceRange } from '../base/prefixes.ts';
import type { ServiceSettings } from '../config/settings.ts';

export type ProxySettings = ServiceSettings['proxy'];

/** The variables by which programs find a proxy. Some read only one of the two spellings. */
export function proxyEnvironment({ url, except }: ProxySettings): Readonly<Record<string, string>> {
  if (url === undefined) return {};
  const direct = except.flatMap(spellingsOf);
  const variables = {
    http_proxy: url,
    https_proxy: url,
    no_proxy: ['localhost', '127.0.0.1', '::1', ...direct].join(),
  };
  const capitals = Object.entries(variables).map(([name, value]) => [name.toUpperCase(), value]);
  return { ...variables, ...Object.fromEntries(capitals) };
}

/** Krill and rclone understand a prefix or "example.net". Node needs a range of addresses or ".example.net". */
function spellingsOf(exception: string): readonly string[] {
  // An IPv4 address, and anything in IPv6, has one spelling.
  if (/^[\d.]+$|:/.test(exception)) return [exception];
  if (exception.includes('/')) {
    const { first, last } = resourceRange(exception);
    return [exception, `${ipv4Text(first)}-${ipv4Text(last)}`];
  }
  const name = exception.replace(/^\*?\./, '');
  return [name, `.${name}`];
}

const ipv4Text = (address: bigint): string =>
  [24n, 16n, 8n, 0n].map((shift) => (address >> shift) & 255n).join('.');
