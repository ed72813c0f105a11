import { setTimeout as sleep } from 'node:timers/promises';
import { minuteMs } from '@krillmanager/core';
import { krillBuild } from '@krillmanager/supervisor/testing/krill-build';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import type { Cluster } from '../harness/cluster.ts';

const krillConf = `storage_uri = "/srv/data/"
log_type = "file"
log_file = "/srv/krill.log"
unix_socket_enabled = false
admin_token = "token"
bgp_riswhois_enabled = false
`;

/** Starts an unpatched Krill, whose CA is a child and a publisher of the cluster's test bed. */
export async function startCustomer(cluster: Cluster, host: LabHost) {
  const { lab } = cluster;
  const variables =
    'PATH=/srv:$PATH KRILL_CLI_SERVER=https://127.0.0.1:3000/ KRILL_CLI_TOKEN=token KRILL_CLI_MY_CA=customer';
  const run = (script: string, stdin = '') =>
    lab.sh(host, `cd /srv; export ${variables}; ${script}`, { stdin });
  const atCluster = (line: string, stdin: string) =>
    lab.sh('h1', `cd /root; cat >request.xml; krillc ${line} --request request.xml`, { stdin });

  for (const name of ['krill', 'krillc'])
    await lab.push(host, `${krillBuild('unpatched').programs}/${name}`, `/srv/${name}`);
  await lab.push(host, cluster.authority, '/srv/authority.pem');
  await run('cat >/etc/hosts', `127.0.0.1 localhost ${host}\n${cluster.ip('h1')} krill.lab\n`);
  await run(
    'mkdir data; cat >krill.conf; systemd-run --setenv=KRILL_HTTPS_ROOT_CERTS=/srv/authority.pem /srv/krill -c /srv/krill.conf',
    krillConf,
  );
  await eventually(
    () => run('krillc add'),
    () => true,
    minuteMs,
  );
  const repository = await atCluster('pubserver publishers add', await run('krillc repo request'));
  await run('cat >repository.xml; krillc repo configure --response repository.xml', repository);
  const parent = await atCluster(
    'children add --ca testbed --child customer --ipv4 172.16.0.0/16',
    await run('krillc parents request'),
  );
  await run('cat >parent.xml; krillc parents add --parent cluster --response parent.xml', parent);
  await eventually(
    () => run('krillc show'),
    (text) => text.includes('172.16.0.0/16'),
    2 * minuteMs,
  );

  const vrps: string[] = [];
  return {
    vrps,
    /** Adds ROAs and asks the parent during the work. @returns the errors in Krill's log */
    exchangeDuring: async (work: () => Promise<unknown>): Promise<readonly string[]> => {
      await run(': >krill.log');
      const done = work().then(() => true);
      done.catch(() => undefined);
      do {
        const prefix = `172.16.${vrps.length}.0/24`;
        await run(`krillc roas update --add '${prefix} => 64496'; krillc bulk refresh`);
        vrps.push(`${prefix} => AS64496`);
      } while (!(await Promise.race([done, sleep(4000, false)])));
      return (await run('cat krill.log')).split('\n').filter((line) => /error|fail/i.test(line));
    },
  };
}
