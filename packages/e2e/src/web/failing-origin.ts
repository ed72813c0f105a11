import { eventually } from '@krillmanager/testkit/until';
import { type Answer, fetched } from './fetched.ts';
import type { Scene } from './scene.ts';
import { notification, ports } from './two-caches.ts';

/** What HAProxy, in place of the origin, does with each request. The last one never answers. */
export const failures = [500, 502, 503, 504, 403, 404, 429]
  .map((status) => `http-request return status ${status}`)
  .concat('http-request tarpit');

const failingOriginPort = 9446;
const failingCachePort = 8445;
const failingCertificate = '/srv/caching/origin-pair.pem';

/** Without a rule, it behaves like the real origin. */
const failingConfiguration = (origin: string, rule: string): string => `
global
  maxconn 200
defaults
  mode http
  timeout connect 2s
  timeout client 60s
  timeout server 60s
  timeout tarpit 60s
frontend failing
  bind 127.0.0.1:${failingOriginPort} ssl crt ${failingCertificate}
  ${rule}
  default_backend origin
backend origin
  http-request set-header Host rrdp.lab
  server origin ${origin}:443 ssl verify none sni str(rrdp.lab)
`;

/** Another cache of ours on the second node. Its origin fails on request. */
export function failingOrigin({ h1, h2 }: Scene) {
  const tls = '/var/lib/krillmanager/serving/tls';
  const fail = async (rule: string) => {
    await h2.write('/srv/caching/failing.cfg', failingConfiguration(h1.ip, rule));
    await h2.sh(`systemctl stop failing-origin 2>/dev/null || true
      systemd-run --quiet --collect --unit=failing-origin haproxy -db -f /srv/caching/failing.cfg
      for i in $(seq 100); do
        ! bash -c ': </dev/tcp/127.0.0.1/${failingOriginPort}' 2>/dev/null || exit 0
        sleep 0.1
      done; exit 1`);
  };
  const ask = (path = notification) =>
    fetched(`https://rrdp.lab:${failingCachePort}${path}`, {
      ip: h2.ip,
      curl: ['--insecure'],
    });
  const start = async () => {
    const { images } = await h2.release();
    await h2.sh(`cat ${tls}/server.pem ${tls}/server.key >${failingCertificate}
      sed 's#server rrdp.lab:443 #server 127.0.0.1:${failingOriginPort} #; s#${ports.ours}#${failingCachePort}#; s#8080#8083#; s#/tmp/rrdp#/tmp/failing#' \
        /srv/caching/nginx.conf >/srv/caching/failing.conf`);
    await fail('');
    await h2.sh(`docker run -d --name failing --network host --read-only --tmpfs /run \
      --tmpfs /tmp:mode=1777 --tmpfs /var/lib/nginx \
      -v /srv/caching:/caching:ro -v /var/lib/krillmanager/serving:/serving:ro \
      ${images.nginx} nginx -e stderr -c /caching/failing.conf -g 'daemon off;'`);
    await eventually(
      () => ask(),
      ({ status }) => status === 200,
      30_000,
    );
  };
  const stop = () => h2.sh('docker rm -f failing; systemctl stop failing-origin');
  return { start, ask, fail, stop };
}

export const answerWithout = ({ status, headers }: Answer) =>
  [status, headers['retry-after'], headers['cache-control']] as const;

/**
 * The expected answer for a file that is not cached. The cache passes on a refusal of the origin,
 * but answers itself if the origin has a fault.
 */
export function expectedOf(how: string): ReturnType<typeof answerWithout> {
  const refused = [403, 404, 429].find((status) => how.endsWith(String(status)));
  return refused === undefined ? [503, '30', 'no-store'] : [refused, undefined, 'no-store'];
}
