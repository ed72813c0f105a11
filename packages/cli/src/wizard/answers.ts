import {
  type Configuration,
  configurationText,
  type Ip,
  letsEncrypt,
  parseConfiguration,
  type Secret,
  type TlsSettings,
} from '@krillmanager/core';
import { withNewServers } from '@krillmanager/restore/server-addresses';
import type { BackupOrigin } from './read-origin.ts';

type Krill = Configuration['krill'];

export interface Answers {
  /** The service runs on this server only. */
  readonly isAlone: boolean;
  readonly others: readonly Ip[];
  /** What Krill gets its data from; null for a new Krill. */
  readonly backup: BackupOrigin | null;
  /** The new arbiter, if the cluster is formed from a backup. */
  readonly arbiter: Ip | null;
  readonly krill: Krill;
  readonly domains: Partial<Configuration['domains']>;
  readonly tls: TlsSettings;
  /** Clients of Krill's interface. */
  readonly clients: readonly string[];
  /** `publishers.own`; undefined if it is not set and was not asked. */
  readonly ownPublishers?: readonly string[] | undefined;
}

/** Initial TLS answers for each mode. */
export const emptyTls = {
  private: { mode: 'private' },
  own: { mode: 'own', certificate: '', key: '' },
  acme: { mode: 'acme', email: '', directory: letsEncrypt },
} as const;

/** What is known before the first question: the current configuration, if there is one. */
export function firstAnswers(current: Configuration | null, others: readonly Ip[]): Answers {
  const { krill } = current ?? minimalConfiguration();
  const tls = current?.tls ?? emptyTls.acme;
  const domains = current?.domains ?? {};
  return {
    isAlone: others.length === 0,
    others,
    backup: null,
    arbiter: null,
    krill,
    domains,
    tls,
    clients: current?.access.krill ?? [],
    ownPublishers: current?.publishers?.own,
  };
}

export const serverCount = ({ isAlone, others }: Answers): number =>
  isAlone ? 1 : others.length + 1;

/** The backup's copies of the files that the answers still name. */
export function filesOf({ backup, krill, tls }: Answers): ReadonlyMap<string, Secret> {
  const namedPaths: readonly unknown[] = [krill.secretsFile, ...Object.values(tls)];
  return new Map([...(backup?.files ?? [])].filter(([path]) => namedPaths.includes(path)));
}

const minimalConfiguration = (): Configuration =>
  parseConfiguration({
    file: null,
    defaults: { domains: 'example.net', tls: { mode: 'private' } },
  });

/**
 * The configuration file that says what was answered.
 * @param current the existing configuration, whose other keys stay
 * @param formerText the existing file, whose comments stay
 * @throws UserError if the answers do not go together
 */
export function fileOf(
  answers: Answers,
  current: Configuration | null,
  formerText: string | null,
): string {
  const { backup, arbiter, krill, domains, tls, clients, ownPublishers: own } = answers;
  const restored =
    backup && withNewServers(backup.configuration, { count: serverCount(answers), arbiter });
  // The command line names the nodes, and the cluster keeps them.
  const { nodes: _, ...base } = restored ?? current ?? minimalConfiguration();
  const access = { ...base.access, krill: clients };
  const usesAnswer = own !== undefined && backup?.text == null;
  const publishers = usesAnswer ? { ...base.publishers, own } : base.publishers;
  const defaults = { ...base, krill, domains, tls, access, publishers };
  return configurationText(
    parseConfiguration({ file: null, defaults }),
    backup?.text ?? formerText,
  );
}
