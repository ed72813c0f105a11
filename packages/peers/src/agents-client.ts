/**
 * Asks agents so that their answers can be trusted: this server's own over a socket in root's
 * directory, the others over the mutual TLS of the cluster port.
 *
 * Invariant: an answer from the plain port leaves this file only as `Unverified`.
 */
import {
  type Agents,
  agentPort,
  bracketed,
  clusterPort,
  factsSchema,
  type Ip,
  isIp,
  isLoopback,
  membershipSchema,
  type PeerQueries,
  parseIp,
  parseOrNull,
  paths,
  peerReportSchema,
  type RecordSchema,
  serverPairSchema,
  servingReportSchema,
  statusSchema,
} from '@krillmanager/core';
import { askHttp, errorCode, hostFiles, ownAddresses } from '@krillmanager/host';
import { inspectCertificate } from '@krillmanager/tls/certificates/certificate-names';
import { keptContext } from '@krillmanager/tls/certificates/kept-context';
import { busyMs, connectTimeoutMs } from './agent-answer.ts';
import { dial } from './cluster-port/cluster-port.ts';
import { type Identity, readIdentity } from './cluster-port/identity.ts';
import { lastIfLate } from './limit-answers.ts';
import { askPlain, plainAgents } from './plain-port.ts';

export interface AgentEndpoints {
  readonly socketPath: string;
  readonly clusterPort: number;
  readonly plainPort: number;
  readonly isOwn: (ip: Ip) => boolean;
  /** Null without a certificate, and for an account that may not read its key. */
  readonly identity: () => Promise<Identity | null>;
}

/** A node whose disk stalls still has to ask its peers. */
const diskTimeoutMs = 250;

/** The rule of a node that steps aside has to be renewed before it expires. */
const servingTimeoutMs = 4000;

const realEndpoints = (): AgentEndpoints => ({
  socketPath: paths.agentSocket,
  clusterPort,
  plainPort: agentPort,
  isOwn: (ip) => isLoopback(ip) || ownAddresses().includes(ip),
  identity: lastIfLate(() => readIdentity(hostFiles()).catch(() => null), diskTimeoutMs),
});

/** OpenSSL's reasons to refuse a certificate. A server that refuses ours resets the connection. */
const tlsFailure = /CERT|^UNABLE_TO_|^ERR_SSL_.*ALERT|^ECONNRESET$|^EPIPE$/;

/** A silent or slow agent, or an invalid answer, counts as absent. */
export function agentsClient(endpoints: AgentEndpoints = realEndpoints()): Agents & PeerQueries {
  const { socketPath, plainPort, isOwn } = endpoints;
  const contextOf = keptContext();

  /** @throws Error if the connection or its handshake fails */
  const askOverTls = async <T>(
    schema: RecordSchema<T>,
    ip: Ip,
    path: string,
    timeoutMs: number,
  ) => {
    const identity = await endpoints.identity();
    const name = identity && inspectCertificate(identity.certificate).names.find(isIp);
    if (!identity || !name) return null;
    const self = parseIp(name);
    const peer = isOwn(ip) ? self : ip;
    const { status, body } = await askHttp(`https://${bracketed(peer)}${path}`, {
      ...dial({ self, peer, port: endpoints.clusterPort, identity }, contextOf),
      timeoutMs,
      connectTimeoutMs,
    });
    // With a 403, a former member gets the membership.
    return status === 200 || status === 403 ? parseOrNull(String(body), schema) : null;
  };

  const ask = async <T>(schema: RecordSchema<T>, ip: Ip, path: string, timeoutMs = busyMs) => {
    if (!isOwn(ip)) return askOverTls(schema, ip, path, timeoutMs).catch(() => null);
    return askHttp(`http://agent${path}`, { socketPath, timeoutMs }).then(
      ({ body }) => parseOrNull(String(body), schema),
      () => null,
    );
  };

  return {
    ...plainAgents(plainPort),
    facts: (ip, timeoutMs) => ask(factsSchema, ip, '/facts', timeoutMs),
    status: (ip, timeoutMs) => ask(statusSchema, ip, '/status', timeoutMs),
    serving: (ip) => ask(servingReportSchema, ip, '/serving', servingTimeoutMs),
    serverPair: (ip) => askOverTls(serverPairSchema, ip, '/server-pair', busyMs).catch(() => null),
    report: async (ip) =>
      (await ask(peerReportSchema, ip, '/heartbeats')) ??
      askPlain(peerReportSchema, ip, plainPort, '/heartbeats', connectTimeoutMs),
    membership: (ip) =>
      askOverTls(membershipSchema, ip, '/status', busyMs).catch((error: unknown) =>
        tlsFailure.test(errorCode(error) ?? '')
          ? askPlain(membershipSchema, ip, plainPort, '/status')
          : null,
      ),
  };
}
