import type { ServiceSettings } from '../config/settings.ts';

export type ProxySettings = ServiceSettings['proxy'];

/** The variables by which programs find a proxy. Some read only one of the two spellings. */
export function proxyEnvironment({ url, except }: ProxySettings): Readonly<Record<string, string>> {
  if (url === undefined) return {};
  // Without the dot, Node matches only the name itself.
  const direct = except.flatMap((name) => (/^[\d.]+$|:/.test(name) ? [name] : [name, `.${name}`]));
  const variables = {
    http_proxy: url,
    https_proxy: url,
    no_proxy: ['localhost', '127.0.0.1', '::1', ...direct].join(),
  };
  const capitals = Object.entries(variables).map(([name, value]) => [name.toUpperCase(), value]);
  return { ...variables, ...Object.fromEntries(capitals) };
}
