import {
  type Answers,
  exitCodes,
  type Ip,
  plainStatusOfAll,
  type ServedCertificate,
  table,
  timeText,
} from '@krillmanager/core';
import type { Context } from '../run/context.ts';
import { ownStatus } from '../status/cluster-status.ts';

/** Exits with 1 if a node presents no certificate, or does not answer. */
export async function certsCommand({ machine: { agents }, print }: Context): Promise<number> {
  const status = await ownStatus(agents);
  const certs = certificatesOf(status.nodes, (await plainStatusOfAll(status, agents)).unverified);
  print(certs, certificatesText(certs));
  return certs.every(({ notAfter }) => notAfter !== null) ? exitCodes.ok : exitCodes.failed;
}

type UnknownCertificate = { readonly [Key in keyof ServedCertificate]: null };

/** What each node presents; null for a node of which it is not known. */
export const certificatesOf = (nodes: readonly Ip[], answers: Answers) =>
  nodes.map((node): { readonly node: Ip } & (ServedCertificate | UnknownCertificate) => ({
    node,
    ...(answers.get(node)?.certificate ?? unknown),
  }));

const unknown: UnknownCertificate = { names: null, issuer: null, notAfter: null, renewAt: null };

export const certificatesText = (certs: ReturnType<typeof certificatesOf>): string =>
  [
    ...table(
      certs.map(({ node, names, issuer, notAfter, expiringIssuer, renewAt }) =>
        names === null
          ? [node, 'presents no certificate: see "krillmanager status"']
          : [
              node,
              `from ${issuer}`,
              `until ${timeText(Date.parse(notAfter))}${expiringIssuer ? `, when "${expiringIssuer}" expires` : ''}`,
              renewAt === null ? 'no date of renewal' : `renewal ${timeText(Date.parse(renewAt))}`,
              names.join(' '),
            ],
      ),
    ),
    '',
  ].join('\n');
