import type { LabHost } from '@krillmanager/testkit/lab';
import type { Repository } from '@krillmanager/testkit/relying-party';
import { Cluster } from '../harness/cluster.ts';

const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const router = 'h4';

/** Three hosts of Debian testing, with the parts in which a cloud's Ubuntu differs. */
export class UbuntuLikeCluster extends Cluster {
  /** An address of the router. */
  publicIp(host: LabHost): string {
    return this.ip(`h${100 + Number(host.slice(1))}`);
  }

  /** All is switched on first, because `install` and a slave's agent have to meet it, too. */
  override async install(host: LabHost): Promise<void> {
    const records = hosts.map((each) => `${this.publicIp(each)} krill.lab rrdp.lab rsync.lab`);
    const script = `
      for program in /usr/lib/cargo/bin/coreutils/*; do
        ! dpkg -L coreutils | grep -qxF "/usr/bin/\${program##*/}" || ln -sf "$program" /usr/bin/
      done
      sed -i 's/ krill.lab.*//' /etc/hosts; echo '${records.join('\n')}' >>/etc/hosts
      # The kernel's settings and its log belong to the machine.
      sed -i 's/^IPT_SYSCTL=.*/IPT_SYSCTL=/' /etc/default/ufw; ufw logging off
      ufw --force enable; systemctl enable ufw
      echo '{ "features": { "containerd-snapshotter": true } }' >/etc/docker/daemon.json
      sync -f /etc; systemctl restart docker`;
    await this.lab.sh(host, script, { timeoutMs: 180_000 });
    await super.install(host);
  }

  /** Adds NAT without hairpinning: no node reaches the address of its own names. */
  override async prepare(...given: Parameters<Cluster['prepare']>): Promise<void> {
    await super.prepare(...given);
    await this.lab.up(hosts.length + 1);
    const pairs = hosts.map((host) => `${this.publicIp(host)} : ${this.ip(host)}`);
    const stdin = `flush ruleset
      table ip router {
        chain inbound {
          type nat hook prerouting priority dstnat
          ip saddr != ${this.outside} drop
          dnat to ip daddr map { ${pairs.join(', ')} }
        }
        chain outbound { type nat hook postrouting priority srcnat; masquerade; }
      }`;
    const script = `systemctl stop docker.socket docker containerd glusterd; nft -f -
      ${hosts.map((host) => `ip address add ${this.publicIp(host)}/24 dev eth0`).join('; ')}`;
    await this.lab.sh(router, script, { stdin });
  }

  override repositoryAt(ip: string): Repository {
    return super.repositoryAt(this.publicIp(this.hostOf(ip)));
  }
}
