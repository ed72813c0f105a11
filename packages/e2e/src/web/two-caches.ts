import { setTimeout as sleep } from 'node:timers/promises';
import { cachingView, parseConfiguration } from '@krillmanager/core';
import { eventually } from '@krillmanager/testkit/until';
import { type Answer, fetched } from './fetched.ts';
import type { Scene } from './scene.ts';
import { renderTemplate } from './serving-node.ts';

/** Two caches on the second node. Their origin is the first node. */
export const caches = ['ours', 'varnish'] as const;
type Cache = (typeof caches)[number];

export const ports = { ours: 8443, varnish: 6081, tlsOfVarnish: 6082 } as const;
export const pollMs = 1000;
const giveUpMs = 90_000;

/** Milliseconds from the origin's new serial until each cache served it. */
export type Freshness = Readonly<Record<Cache, number>>;

const configuration = `
domains: { krill: krill.lab, rrdp: rrdp.lab, rsync: rsync.lab }
tls: { mode: own, certificate: /serving/tls/server.pem, key: /serving/tls/server.key }
ports: { http: 8080, https: ${ports.ours} }
publication:
  mode: caching
  origin: https://rrdp.lab/rrdp/
  originAuthority: /serving/tls/authority.pem
  cacheDirectory: /tmp/rrdp
`;

/** Varnish does not support TLS to its origin. HAProxy adds it and caches nothing. */
const tlsOfVarnish = (origin: string): string => `
global
  maxconn 200
defaults
  mode http
  timeout connect 2s
  timeout client 30s
  timeout server 30s
listen origin
  bind 127.0.0.1:${ports.tlsOfVarnish}
  http-request set-header Host rrdp.lab
  server origin ${origin}:443 ssl verify required ca-file /var/lib/krillmanager/serving/tls/authority.pem sni str(rrdp.lab) verifyhost rrdp.lab
`;

/** The origin's second address. It is an IPv6 address to which no lab host has a route. */
const outOfReach = '2001:db8::1';

export async function startCaches({ h1, h2 }: Scene): Promise<void> {
  const view = cachingView(
    parseConfiguration({ file: { name: 'caching.yaml', text: configuration } }),
  );
  await h2.sh('install -d /srv/caching');
  await h2.write('/srv/caching/nginx.conf', renderTemplate('nginx-caching.conf', view));
  await h2.write('/srv/caching/haproxy.cfg', tlsOfVarnish(h1.ip));
  const { images } = await h2.release();
  await h2.sh(`docker run -d --name caching --network host --read-only --tmpfs /run --tmpfs /tmp:mode=1777 \
      --tmpfs /var/lib/nginx --add-host rrdp.lab:${h1.ip} --add-host rrdp.lab:${outOfReach} \
      -v /srv/caching:/caching:ro -v /var/lib/krillmanager/serving:/serving:ro \
      ${images.nginx} nginx -e stderr -c /caching/nginx.conf -g 'daemon off;'
    systemd-run --quiet --unit=cdn-tls haproxy -db -f /srv/caching/haproxy.cfg
    systemd-run --quiet --unit=cdn-varnish varnishd -F -n /tmp/varnish -a :${ports.varnish} \
      -b 127.0.0.1:${ports.tlsOfVarnish} -s malloc,64m`);
  const up = ({ status }: Answer) => status === 200;
  for (const cache of caches) {
    await eventually(() => through({ h2 }, cache, notification), up, 30_000);
  }
}

export const notification = '/rrdp/notification.xml';

export const through = (
  { h2 }: Pick<Scene, 'h2'>,
  cache: Cache,
  path: string,
  curl: readonly string[] = [],
): Promise<Answer> => {
  const scheme = cache === 'ours' ? 'https' : 'http';
  return fetched(`${scheme}://rrdp.lab:${ports[cache]}${path}`, {
    ip: h2.ip,
    curl: ['--insecure', ...curl],
  });
};

export const serialOf = ({ body }: Answer): number => Number(/ serial="(\d+)"/.exec(body)?.[1]);

/** Publishes a new serial just after both caches have fetched the old one. */
export async function watchFreshness(scene: Scene): Promise<Freshness> {
  const { publication, ask } = scene;
  for (const cache of caches) await through(scene, cache, notification);
  await publication.next(3);
  const { serial } = publication.repository;
  const isNew = (answer: Answer): boolean => serialOf(answer) === serial;
  await eventually(() => ask(`https://rrdp.lab${notification}`), isNew, 30_000);
  const since = Date.now();
  const [ours, varnish] = await Promise.all(
    caches.map(async (cache) => {
      // Asks as a running FORT does: with the time of its last fetch.
      let lastFetch: readonly string[] = [];
      while (!isNew(await through(scene, cache, notification, lastFetch))) {
        if (Date.now() - since > giveUpMs) break;
        lastFetch = ['--time-cond', new Date().toUTCString()];
        await sleep(pollMs);
      }
      return Date.now() - since;
    }),
  );
  return { ours: ours ?? giveUpMs, varnish: varnish ?? giveUpMs };
}
