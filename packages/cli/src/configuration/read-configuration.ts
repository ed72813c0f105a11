import {
  type ClusterSettings,
  type Configuration,
  type ConfigurationSources,
  decodeText,
  type Ip,
  type NamedText,
  parseConfiguration,
  paths,
  servicesOf,
  type UserError,
  usageError,
} from '@krillmanager/core';
import { errorCode, whyUnreadable } from '@krillmanager/host';
import type { Options } from '../given-options.ts';
import type { CommandMachine } from '../run/machine.ts';

export interface Surroundings {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly readFile: (path: string) => Promise<Uint8Array>;
  /** `hostname -f`. Null: this server's name does not stand in for the domains. */
  readonly hostName: (() => Promise<string>) | null;
  /** The applied settings if a cluster exists. They apply if there is no file. */
  readonly currentSettings?: () => Promise<ClusterSettings | null>;
  /** A text that replaces the file. */
  readonly draft?: NamedText;
  /** All nodes, if --slave-ips is given. */
  readonly nodes?: readonly Ip[];
}

export interface FoundConfiguration {
  readonly configuration: Configuration;
  /** Null: it comes from the cluster's settings or from this server's own name. */
  readonly text: string | null;
  /** This server's name, if it stands in for a domain that no source names. */
  readonly ownName?: string;
}

/**
 * Combines flags, environment, file and defaults. Without a file, the defaults are the cluster's
 * settings. Without a cluster, this server's own name is the domain.
 * @returns null if there is no file and no other source asks for a configuration
 * @throws UserError if a named file does not exist, or if the configuration is not valid
 */
export async function readConfiguration(
  options: Options,
  surroundings: Surroundings,
): Promise<FoundConfiguration | null> {
  const { environment, hostName, draft, currentSettings = async () => null } = surroundings;
  const name = draft?.name ?? options.config ?? paths.configuration;
  if (name === '') {
    const hint = `name it, as in --config=${paths.configuration}, or omit the option`;
    throw usageError('--config= names no file', hint);
  }
  const text = draft?.text ?? (await read(name, surroundings));
  const flags = flagsOf(options, surroundings);
  if (text !== null) {
    const file = { name, text };
    return { configuration: parseConfiguration({ file, environment, flags }), text };
  }
  if (options.config !== undefined) throw noConfiguration(name);
  const withDefaults = (defaults: Readonly<Record<string, unknown>>) => ({
    configuration: parseConfiguration({ file: null, environment, flags, defaults }),
    text: null,
  });
  const applied = await currentSettings();
  if (applied !== null) return withDefaults(servicesOf(applied));
  if (options.private !== true && environment['KRILLMANAGER_TLS_MODE'] === undefined) return null;
  if (namesAllDomains(environment)) return withDefaults({});
  if (hostName === null) return null;
  const ownName = await publicName(hostName);
  return { ...withDefaults({ domains: ownName }), ownName };
}

/** KRILLMANAGER_DOMAINS is set, or all three of its variants. */
const namesAllDomains = (environment: Surroundings['environment']): boolean =>
  [[''], ['_KRILL', '_RRDP', '_RSYNC']].some((names) =>
    names.every((name) => environment[`KRILLMANAGER_DOMAINS${name}`] !== undefined),
  );

/** Krill publishes this name permanently, so it must be one that others can look up. */
async function publicName(hostName: () => Promise<string>): Promise<string> {
  const name = await hostName().catch(() => '');
  if (isPublicName(name)) return name;
  const output = name === '' ? 'has no answer' : `is "${name}", which is not a public name`;
  throw usageError(
    `\`hostname -f\` ${output}`,
    `add --wizard to be asked for the names, or write ${paths.configuration}; ${minimalConfiguration}`,
  );
}

export const stagingDirectory = 'https://acme-staging-v02.api.letsencrypt.org/directory';

type Flags = NonNullable<ConfigurationSources['flags']>;

const flagsOf = (options: Options, { nodes }: Surroundings): Flags => [
  ...(options.private === true
    ? [{ path: ['tls'], value: { mode: 'private' }, from: '--private' }]
    : []),
  ...(options.useLetsEncryptStaging === true
    ? [{ path: ['tls', 'directory'], value: stagingDirectory, from: '--use-lets-encrypt-staging' }]
    : []),
  ...(nodes === undefined ? [] : [{ path: ['nodes'], value: nodes, from: '--slave-ips' }]),
];

const minimalConfiguration = [
  'the smallest that is valid:',
  '',
  'domains: rpki.example.net',
  'tls:',
  '  mode: private',
].join('\n  ');

export const noConfiguration = (name: string = paths.configuration): UserError =>
  usageError(
    `there is no configuration ${name}`,
    [
      `write it; ${minimalConfiguration}`,
      '',
      'or let "krillmanager init --wizard" ask for everything',
      "or give --private --yes, to use this server's name and certificates from the cluster's own TLS CA",
    ].join('\n  '),
  );

async function read(file: string, { readFile }: Surroundings): Promise<string | null> {
  try {
    return decodeText(await readFile(file));
  } catch (error) {
    const code = errorCode(error);
    // ENOTDIR: a part of the path is a file, so the configuration does not exist.
    if (code === 'ENOENT' || code === 'ENOTDIR') return null;
    if (code === 'EISDIR') {
      throw usageError(
        `the configuration ${file} is a directory`,
        `name the file itself: --config=${file.replace(/\/*$/, '')}/krillmanager.yaml`,
      );
    }
    const isDenied = code === 'EACCES';
    const hint = isDenied ? 'give root the right to read it' : 'see whether it is the right file';
    throw usageError(`cannot read the configuration ${file}: ${whyUnreadable(error)}`, hint);
  }
}

export const surroundingsOf = ({
  environment,
  readFile,
  network,
}: CommandMachine): Surroundings => ({
  environment,
  readFile,
  hostName: network.hostName,
});

/**
 * Endings of names that are valid in one network only. They are reserved (RFC 2606, 6761, 6762,
 * 8375; ICANN for "internal"), never delegated, or assigned by routers and cloud providers.
 */
const internalSuffixes = [
  'arpa corp example fritz.box home internal internal.cloudapp.net intra intranet invalid',
  'lab lan local localdomain localhost private test',
].flatMap((names) => names.split(' '));

export function isPublicName(name: string): boolean {
  const labels = name.toLowerCase().replace(/\.$/, '').split('.');
  const isIp = /^\d+$/.test(labels.at(-1) ?? '');
  const isQualified = labels.length > 1 && labels[0] !== 'localhost' && !labels.includes('');
  const suffixes = labels.map((_label, at) => labels.slice(at).join('.'));
  return isQualified && !isIp && !suffixes.some((suffix) => internalSuffixes.includes(suffix));
}
