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
  const own = await ownStatus(agents);
  const found = certificatesOf(own.nodes, (await plainStatusOfAll(own, agents)).unverified);
  print(found, certificatesText(found));
  return found.every(({ notAfter }) => notAfter !== null) ? exitCodes.ok : exitCodes.failed;
}

type Unknown = { readonly [Key in keyof ServedCertificate]: null };

/** What each node presents; null for a node of which it is not known. */
export const certificatesOf = (nodes: readonly Ip[], answers: Answers) =>
  nodes.map((node): { readonly node: Ip } & (ServedCertificate | Unknown) => ({
    node,
    ...(answers.get(node)?.certificate ?? unknown),
  }));

const unknown: Unknown = { names: null, issuer: null, notAfter: null, renewAt: null };

export const certificatesText = (found: ReturnType<typeof certificatesOf>): string =>
  [
    ...table(
      found.map(({ node, names, issuer, notAfter, expiringIssuer, renewAt }) =>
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
