import type { Certificates } from '@krillmanager/core';
import type { NamedLock } from '@krillmanager/host';
import type { TaskPorts } from '@krillmanager/tasks';
import type { Obtained, ObtainOptions } from '../acme/public-certificate.ts';
import type { isPair } from '../certificates/compare-certificates.ts';
import type { judgeServer } from '../certificates/judge-pair.ts';

export interface TlsTaskPorts extends TaskPorts {
  readonly certificates: Certificates;
  /** The lock that `init` takes. @param command names the holder to others */
  readonly volumeLock: (command: string) => NamedLock;
  readonly tls: {
    readonly obtainCertificate: (options: ObtainOptions) => Promise<Obtained>;
    readonly judgeServer: typeof judgeServer;
    readonly isPair: typeof isPair;
  };
  readonly network: {
    readonly resolve: (name: string) => Promise<readonly string[]>;
  };
}
