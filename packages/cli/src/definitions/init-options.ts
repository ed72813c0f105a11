import { Option } from 'commander';
import { dryRun, json, noInput, yes } from '../common-options.ts';

export const configurationOptions = [
  new Option(
    '--config <file>',
    'configuration file (default: /etc/krillmanager/krillmanager.yaml)',
  ),
  new Option('--private', "certificates from the cluster's own TLS CA (tls.mode: private)"),
  new Option(
    '--use-lets-encrypt-staging',
    "certificates from Let's Encrypt's test server, which clients do not trust (tls.directory)",
  ),
];

const slave = new Option('--slave <1>', 'make this server a slave, which waits for its master');
// Commander cannot parse the notation that the help shows, so it is set afterwards.
slave.flags = '--slave[=1]';

/** They can stand before or after the command. The original Krill Manager had `--slave=1 init`. */
export const initOptions = [
  ...configurationOptions,
  new Option('--slave-ips <ips>', 'addresses of the other nodes, separated by commas, or "none"'),
  slave,
  new Option('--master <ip>', 'on a slave: accept this master only'),
  new Option(
    '--join-secret-file <file>',
    'for automation: the join secret of a slave, or on the master those of its new slaves, one on each line',
  ),
  new Option('--wait <seconds>', 'on a slave: how long to wait until it is a member'),
  new Option(
    '--advertise <ip>',
    'address of this server in the cluster (default: the one with the route to the slaves)',
  ),
  new Option(
    '--wait-slaves <seconds>',
    'how long to wait for slaves that are not ready (default: 600)',
  ),
  new Option(
    '--wizard',
    'ask for all that the other options leave open; on a terminal without a configuration, this is the default',
  ),
  new Option(
    '--allow-revoked',
    'let the configuration bring back an admin token, user or password that was removed',
  ),
];
export const clusterOptions = [...initOptions, dryRun, yes, noInput, json];
