/** Reads the variables for a proxy as curl does. Node's own reading needs a scheme, and takes "example.net" for one host. */
import { BlockList, isIP } from 'node:net';
import { usageError } from '@krillmanager/core';

type Environment = Readonly<Record<string, string | undefined>>;

const firstSet = (environment: Environment, ...names: string[]) =>
  names.find((name) => environment[name]);

/** @returns the proxy for an HTTPS request, or null @throws UserError (usage), without the value: it may have a password */
export function chooseProxy(url: string, environment: Environment): URL | null {
  const name = firstSet(environment, 'https_proxy', 'HTTPS_PROXY', 'all_proxy', 'ALL_PROXY');
  const exceptions = environment[firstSet(environment, 'no_proxy', 'NO_PROXY') ?? ''] ?? '';
  if (name === undefined || isExcepted(new URL(url).hostname, exceptions)) return null;
  const value = environment[name]?.trim() ?? '';
  const text = value.includes('://') ? value : `http://${value}`;
  const proxy = URL.parse(text);
  const hasPath = proxy !== null && `${proxy.pathname}${proxy.search}${proxy.hash}`.length > 1;
  if (proxy === null || hasPath || !isDecodable(`${proxy.username}:${proxy.password}`)) {
    throw usageError(
      `${name} is not the URL of a proxy`,
      'write it as http://proxy.example.net:3128. In a password, write # as %23, / as %2F and % as %25',
    );
  }
  if (!/^https?:$/.test(proxy.protocol)) {
    throw usageError(
      `${name} names a proxy for ${proxy.protocol.slice(0, -1)}, and only HTTP and HTTPS work`,
      'name another proxy, or list the server in NO_PROXY',
    );
  }
  // curl's default port. The URL hides a port 80, so the text is asked.
  if (proxy.protocol === 'http:' && !/:\d+\/?$/.test(text)) proxy.port = '1080';
  return proxy;
}

function isDecodable(login: string): boolean {
  try {
    return decodeURIComponent(login) !== '';
  } catch {
    return false;
  }
}

function isExcepted(hostname: string, exceptions: string): boolean {
  if (exceptions.trim() === '*') return true;
  const host = hostname.replaceAll(/^\[|\]$|\.$/g, '');
  return exceptions
    .toLowerCase()
    .split(/[\s,]+/)
    .some((entry) => (isIP(host) ? isInNetwork(host, entry) : isInDomain(host, entry)));
}

const isInDomain = (host: string, entry: string): boolean =>
  `.${host}`.endsWith(`.${entry.replaceAll(/^\.|\.$/g, '')}`);

function isInNetwork(address: string, entry: string): boolean {
  const [family, width] = isIP(address) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const [, network = '', length = width] = /^([^/]+)(?:\/(\d+))?$/.exec(entry) ?? [];
  if (isIP(network) !== isIP(address) || Number(length) > width) return false;
  const networks = new BlockList();
  networks.addSubnet(network, Number(length), family);
  return networks.check(address, family);
}
