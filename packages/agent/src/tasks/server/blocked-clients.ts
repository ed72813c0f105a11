import {
  allRoles,
  type ClusterSettings,
  fault,
  messageOf,
  servedPorts,
  usualSettings,
} from '@krillmanager/core';
import { type ClientAccess, clientAccess, type ForeignFirewalls } from '@krillmanager/host';
import { type Findings, hasSettings, isRunning, settingsOf, type Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

const defaultHttpsPort = usualSettings.ports.https;
const loopbackPattern = /^(127\.|::1$)/;
const everyMs = 45_000;
/**
 * A firewall may drop everything for a moment while it loads. So a finding counts only if a second check confirms it.
 */
const confirmAfterMs = 5000;

/**
 * Warns if another firewall on this server (ufw, firewalld, nftables, iptables) blocks RRDP, HTTPS or rsync clients.
 * Such a firewall may still admit the cluster's nodes, so a test request proves nothing, and this task reads the rules.
 * It is skipped if Krill publishes at a third party. A fault raises an alert; a note only shows in `status`.
 */
export function checkBlockedClients({ firewall }: TaskPorts): Task {
  let findingsInARow = 0;
  return {
    name: 'blocked-clients',
    roles: allRoles,
    everyMs: () => (findingsInARow === 1 ? confirmAfterMs : everyMs),
    retryMs: everyMs,
    isNeeded: (view) =>
      hasSettings(view) && isRunning(view) && settingsOf(view).krill.mode !== 'third-party',
    run: async (view) => {
      const findings = judgeFirewalls(await firewall.readForeign(), settingsOf(view));
      findingsInARow = findings.faults?.length || findings.notes?.length ? findingsInARow + 1 : 0;
      return findingsInARow > 1 ? findings : {};
    },
    // A failed read is only a note, and only if it repeats: an nftables set may be deleted between two `nft` calls.
    explain: ({ error, times }) => ({
      notes: times > 1 ? [`its firewall is not checked: ${messageOf(error)}`] : [],
    }),
  };
}

/** A closed RRDP port is a fault. Any other closed port, a port closed only for IPv4, and unclear rules are notes. */
function judgeFirewalls(firewalls: ForeignFirewalls, settings: ClusterSettings): Findings {
  // `rrdp` is set only if RRDP has a port apart from `https`.
  const { https, rrdp, rsync, balancers: proxyProtocolPort } = servedPorts(settings);
  const accessTo = (port: number) => ({ port, ...clientAccess(firewalls, port, settings.nodes) });
  const balancerNetworks = settings.access.balancers;
  // The web ports may be closed on purpose if clients have another way to NGINX. There are three such ways.
  const isOpen = (port: number): boolean => accessTo(port).state === 'open';
  const usesProxyProtocol = balancerNetworks.length > 0 && isOpen(proxyProtocolPort);
  const hasProxyOnNode = balancerNetworks.some(
    (each) => loopbackPattern.test(each) || settings.nodes.some((ip) => ip === each),
  );
  const hasProxyOnDefaultPort = https !== defaultHttpsPort && isOpen(defaultHttpsPort);
  const isProxied = usesProxyProtocol || hasProxyOnNode || hasProxyOnDefaultPort;
  const webPorts = isProxied ? [] : [https, ...(rrdp === undefined ? [] : [rrdp])];
  const accessByPort = [...webPorts, rsync].map(accessTo);
  /** One message about all ports in this state, or none if there is no such port. */
  const describePorts = (state: ClientAccess['state'], text: (ports: string) => string) => {
    const portsInState = accessByPort.filter((each) => each.state === state);
    const chains = [...new Set(portsInState.flatMap((each) => each.chains))].join(', ');
    const ports = portsInState.map(({ port }) => `${port}/tcp`).join(' ');
    return portsInState.length === 0 ? [] : [`its firewall (chain ${chains}) ${text(ports)}`];
  };
  const remedy = `open the ports in that firewall. For ufw or firewalld, run "open-cluster-ports --peers ${settings.nodes.join(',')}" on that server`;
  const closedTexts = describePorts('closed', (ports) => `admits no clients to ${ports}`);
  // A closed rsync port is no fault: validators use rsync only if RRDP fails, and its DNS name may point elsewhere.
  const isRrdpClosed = accessByPort.some(
    ({ port, state }) => port === (rrdp ?? https) && state === 'closed',
  );
  const warnings = [
    ...(isRrdpClosed ? [] : closedTexts),
    ...describePorts('closed-for-ipv4', (ports) => `admits no IPv4 clients to ${ports}`),
  ];
  return {
    faults: isRrdpClosed ? closedTexts.map((what) => fault('clients-blocked', what, remedy)) : [],
    notes: [
      ...warnings.map((what) => `${what}; ${remedy}`),
      ...describePorts(
        'unclear',
        (ports) =>
          `may keep clients from ${ports}, but its rules are not understood; run "krillmanager probe URL" on a machine outside`,
      ),
    ],
  };
}
