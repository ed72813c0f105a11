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

const usualHttps = usualSettings.ports.https;
const everyMs = 45_000;
/** A firewall is closed for a moment while it is loaded. So the next check has to confirm a finding. */
const confirmAfterMs = 5000;

/**
 * Finds a firewall on this server that keeps clients out. The node's own requests and those of the other
 * nodes cannot show that, because such a firewall admits them. So this reads its rules.
 */
export function checkBlockedClients({ firewall }: TaskPorts): Task {
  let badChecks = 0;
  return {
    name: 'blocked-clients',
    roles: allRoles,
    everyMs: () => (badChecks === 1 ? confirmAfterMs : everyMs),
    retryMs: everyMs,
    isNeeded: (view) =>
      hasSettings(view) && isRunning(view) && settingsOf(view).krill.mode !== 'third-party',
    run: async (view) => {
      const findings = judgeFirewalls(await firewall.readForeign(), settingsOf(view));
      badChecks = findings.faults?.length || findings.notes?.length ? badChecks + 1 : 0;
      return badChecks > 1 ? findings : {};
    },
    // A set may vanish between two reads. Rules that cannot be read are no reason to page.
    explain: ({ error, times }) => ({
      notes: times > 1 ? [`its firewall is not checked: ${messageOf(error)}`] : [],
    }),
  };
}

function judgeFirewalls(firewalls: ForeignFirewalls, settings: ClusterSettings): Findings {
  const { https, rrdp, rsync, balancers } = servedPorts(settings);
  const accessTo = (port: number) => ({ port, ...clientAccess(firewalls, port, settings.nodes) });
  const networks = settings.access.balancers;
  // HTTPS may come by PROXY protocol, or through a proxy or a tunnel on the nodes themselves.
  const isProxied =
    (networks.length > 0 && accessTo(balancers).state === 'open') ||
    networks.some(
      (each) => /^(127\.|::1$)/.test(each) || settings.nodes.some((ip) => ip === each),
    ) ||
    (https !== usualHttps && accessTo(usualHttps).state === 'open');
  const webPorts = isProxied ? [] : [https, ...(rrdp === undefined ? [] : [rrdp])];
  const results = [...webPorts, rsync].map(accessTo);
  const describe = (state: ClientAccess['state'], text: (ports: string) => string) => {
    const found = results.filter((each) => each.state === state);
    const chains = [...new Set(found.flatMap((each) => each.chains))].join(', ');
    const ports = found.map(({ port }) => `${port}/tcp`).join(' ');
    return found.length === 0 ? [] : [`its firewall (chain ${chains}) ${text(ports)}`];
  };
  const remedy = `open the ports in that firewall. For ufw or firewalld, run "open-cluster-ports --peers ${settings.nodes.join(',')}" on that server`;
  const closed = describe('closed', (ports) => `admits no clients to ${ports}`);
  // Validators fall back to rsync only if RRDP fails, and its name may point to other servers.
  const isFault = results.some(({ port, state }) => port === (rrdp ?? https) && state === 'closed');
  const warnings = [
    ...(isFault ? [] : closed),
    ...describe('closed-for-ipv4', (ports) => `admits no IPv4 clients to ${ports}`),
  ];
  return {
    faults: isFault ? closed.map((what) => fault('clients-blocked', what, remedy)) : [],
    notes: [
      ...warnings.map((what) => `${what}; ${remedy}`),
      ...describe('unclear', (ports) =>
        `may keep clients from ${ports}, but its rules are not understood; run "krillmanager probe URL" on a machine outside`),
    ],
  };
}
