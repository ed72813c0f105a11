import type { Ip } from '@krillmanager/core';
import type { Answers } from '../answers.ts';
import type { Page } from '../ask-pages.ts';
import type { BackupOrigin } from '../read-origin.ts';

/** What the pages need to know of this server and others. */
export interface Surroundings {
  readonly addresses: readonly Ip[];
  /** Anycast and floating addresses. Names may point to them, but they are no node's own. */
  readonly serviceAddresses: readonly Ip[];
  /** The nodes of this server's cluster. */
  readonly members: readonly Ip[];
  /** This server's name; null if it is not a public one. */
  readonly hostName: string | null;
  /** Krill was initialised: its mode is permanent, and so are the names of its repository. */
  readonly isInitialised: boolean;
  /** Backups on this server, the newest first. */
  readonly backups: readonly string[];
  /** @throws UserError if it is no backup, or damaged */
  readonly readBackup: (file: string) => Promise<BackupOrigin>;
  readonly resolve: (name: string) => Promise<readonly string[]>;
  /** The address from which the operator has logged in; null if that is not known. */
  readonly operator: Ip | null;
  /** --private has chosen the certificates. */
  readonly isPrivate: boolean;
  /** Whether an agent runs there. The checks of `init` decide whether that server can join. */
  readonly isAnswering: (ip: Ip) => Promise<boolean>;
  /** The waiting slaves whose join secret is not known yet. */
  readonly findUnproven: (ips: readonly Ip[]) => Promise<readonly Ip[]>;
  readonly askJoinSecrets: (ips: readonly Ip[]) => Promise<void>;
  /** This server's address, as others reach it. */
  readonly addressTowards: (ip: Ip) => Promise<Ip>;
  /** Why clients or NGINX would refuse this certificate. */
  readonly certificateFault: (answers: Answers) => Promise<string | null>;
}

export type Ask = (server: Surroundings) => Page<Answers>;
