import { installedRelease, type Machine, openMachine } from '@krillmanager/agent';
import {
  everything,
  type Ip,
  preflightHere,
  requireReadable,
  serviceSettings,
  servicesOf,
} from '@krillmanager/core';
import { readJoinSecret } from '@krillmanager/host';
import { keepAppliedText } from '../configuration/applied-text.ts';
import type { Draft } from '../configuration/draft.ts';
import { presentSettings } from '../configuration/present-settings.ts';
import { newerThanFile, recordReplaced } from '../configuration/replaced-file.ts';
import { requestedSettings } from '../configuration/requested-settings.ts';
import type { Options } from '../given-options.ts';
import { forgetBegun } from '../recover/find-survivors.ts';
import { print, say } from '../render/write-text.ts';
import { changeCluster, refuse } from './apply-plan.ts';
import { awaitCertificate, awaitRepository } from './await-clients.ts';
import { desiredCluster } from './desired-cluster.ts';
import {
  clusterNodes,
  otherNodes,
  ownClusterAddress,
  ownListed,
  parseSeconds,
  parseSlaveIps,
  requireOneFamily,
  requireQuorum,
} from './parse-options.ts';
import { readCa, readRequests, summaryText } from './print-summary.ts';
import { tryPublicCertificate } from './public-certificate.ts';
import { waitForSlaves } from './wait-for-slaves.ts';

/**
 * Forms or changes the cluster. The given list has all nodes that it should have. Without a list, a
 * formed cluster keeps its nodes.
 */
export async function initMaster(options: Options, given?: Draft): Promise<number> {
  const isUsual = given === undefined && options.config === undefined;
  const draft = isUsual ? await newerThanFile(requireReadable(openMachine())) : given;
  let text: string | null = null;
  return changeCluster(
    {
      name: 'init',
      scope: everything,
      desired: async (machine) => {
        const requested = await requestedCluster(options, machine, draft);
        text = requested.text;
        return requested.desired;
      },
      ...(draft && { accept: () => draft.accept(true) }),
      before: (desired, ports, look) => {
        const before = async (): Promise<void> => {
          const observed = await look();
          const isReadyHere = preflightHere(observed, desired).length === 0;
          if (!isReadyHere) refuse(everything.check(observed, desired));
        };
        return waitForSlaves(desired, ports, { say, before });
      },
      finish: async (desired, done, ports) => {
        await draft?.accept(false);
        // An interrupted recovery is complete now. A later one must ask, and begin another epoch.
        await forgetBegun(openMachine().local);
        if (text !== null) await keepAppliedText(text, ports.files);
        const before = draft?.applied ? serviceSettings(draft.applied) : null;
        await recordReplaced(ports.files, before, servicesOf(desired.settings));
        if (draft?.awaitsData) return;
        const certificateProblem =
          desired.settings.tls.mode === 'acme'
            ? await tryPublicCertificate(openMachine(), { say })
            : null;
        if (certificateProblem !== null) say(`! ${certificateProblem}`);
        await awaitCertificate(desired.nodes, ports);
        const servingProblem = await awaitRepository(desired, ports, say);
        if (servingProblem !== null) say(`! ${servingProblem}`);
        const ca = await readCa(desired, ports);
        const requests = await readRequests(ports.files);
        const result = {
          ...{ event: 'finished', ok: true, steps: done },
          ...(requests && { requests }),
          ...(ca && { ca }),
          ...(certificateProblem !== null && { certificateProblem }),
          ...(servingProblem !== null && { servingProblem }),
        };
        print(options.json, result, summaryText({ desired, done, ca, requests }));
      },
    },
    options,
  );
}

async function requestedCluster(options: Options, machine: Machine, draft?: Draft) {
  const slaveDeadlineSeconds = parseSeconds('--wait-slaves', options.waitSlaves ?? '600');
  const { settings: present } = await presentSettings(machine);
  const { slaveIps, advertise } = options;
  const addresses = machine.addresses();
  const told = slaveIps === undefined ? null : parseSlaveIps(slaveIps, addresses);
  const known = present?.nodes ?? [];
  // If this server has several addresses, the kernel may choose another one than the cluster uses.
  const selfFor = (others: readonly Ip[], named: readonly Ip[] = []): Promise<Ip> =>
    ownClusterAddress(
      advertise ?? ownListed([named, known], addresses),
      others.find((ip) => !addresses.includes(ip)),
      addresses,
    );
  const listed = told && [await selfFor(told), ...told];
  const requested = await requestedSettings(options, machine, present, listed, draft);
  const { services, given, restarts, text } = requested;
  const slaves = otherNodes(requested.nodes, addresses);
  const self = await selfFor(slaves ?? known, requested.nodes ?? []);
  const nodes = clusterNodes(self, slaves, present?.nodes ?? null);
  requireOneFamily(nodes);
  requireQuorum(nodes, services.storage);
  const release = await installedRelease();
  const secretFile = options.joinSecretFile;
  const joinSecret = secretFile === undefined ? undefined : await readJoinSecret(secretFile);
  const stopped = present?.stopped ?? (draft?.awaitsData ? true : undefined);
  const drained = present?.drained?.filter((ip) => nodes.includes(ip)) ?? [];
  const settings = {
    ...services,
    nodes,
    ...(stopped && { stopped }),
    ...(drained.length > 0 && { drained }),
    ...(restarts && { restarts }),
  };
  const more = { ...given, ...(joinSecret && { joinSecret }) };
  const desired = desiredCluster(settings, release, { self, slaveDeadlineSeconds, ...more });
  return { desired, text };
}
