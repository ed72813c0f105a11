import { type Fault, fault, glusterdPort, type Ip } from '@krillmanager/core';

export const strangerFault = (node: Ip): Fault => ({
  ...fault(
    'address-taken',
    `another server has the address ${node}: what listens on its port ${glusterdPort} fails GlusterFS's TLS handshake. The other nodes keep their GlusterFS away from it`,
    'if it replaces the node, run "krillmanager init" on a manager. Otherwise get the address back, or replace the node at another address',
  ),
  about: [node],
});

const rebuild =
  'move that brick away as the runbook shows, and run "krillmanager init" on a manager, which fills a new one';

export const barredFault = (node: Ip): Fault => ({
  ...fault(
    'brick-barred',
    `the brick on ${node} is kept offline: "compare-copies --from" has given up changes that it may have`,
    `once that server is up, ${rebuild}`,
  ),
  about: [node],
});

export const formerBrickFault = (node: Ip): Fault => ({
  ...fault(
    'brick-barred',
    `the brick on ${node} is kept offline: it is an old one, which another brick has replaced`,
    `mount the newer disk again. If there is none, ${rebuild}`,
  ),
  about: [node],
});

export const firewallFault = (failure: string): Fault =>
  fault(
    'firewall-fails',
    `the firewall here cannot keep GlusterFS away from absent nodes and barred bricks: ${failure}`,
    'see whether "nft list ruleset" works on this server',
  );
