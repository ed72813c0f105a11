import { isQuick } from '../counts.ts';
import type { LabHost } from '../lab.ts';
import type { RelyingPartyName, Transport } from './relying-party.ts';

export interface WantedValidation {
  readonly host: LabHost;
  readonly name: RelyingPartyName;
  readonly transport: Transport;
}

/** Routinator has to be compiled. */
const validators: readonly RelyingPartyName[] = isQuick
  ? ['rpki-client', 'fort']
  : ['rpki-client', 'fort', 'routinator'];

/** All combinations of validator, transport and host. */
export const everyValidation = (hosts: readonly LabHost[]): readonly WantedValidation[] =>
  hosts.flatMap((host) =>
    validators.flatMap((name) =>
      (['rrdp', 'rsync'] as const).map((transport) => ({ host, name, transport })),
    ),
  );
