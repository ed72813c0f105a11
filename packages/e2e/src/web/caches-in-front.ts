import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { paths } from '@krillmanager/core';
import { eventually } from '@krillmanager/testkit/until';
import { answerWithout, expectedOf, failingOrigin, failures } from './failing-origin.ts';
import { type Answer, fetched } from './fetched.ts';
import type { Scene } from './scene.ts';
import {
  caches,
  type Freshness,
  notification,
  pollMs,
  ports,
  serialOf,
  through,
} from './two-caches.ts';

const oursKeepsMs = 30_000;
const accessLog = `${paths.accessLogs}/nginx.log`;

/** How caches in front of a node use our headers, and how our own cache treats its origin. */
export function cachesInFront(scene: () => Scene, freshness: () => Promise<Freshness>): void {
  test('show a new serial within a minute', async () => {
    const seen = await freshness();
    console.log(`a new serial after ${seen.ours} ms (ours), ${seen.varnish} ms (Varnish)`);
    for (const cache of caches) expect(seen[cache]).toBeLessThan(60_000 + 3 * pollMs);
  });

  test.each(caches)('%s has the files of this serial and of those before', async (cache) => {
    const { publication, ask } = scene();
    for (const path of publication.repository.paths) {
      const [there, here] = [
        await ask(`https://rrdp.lab/rrdp/${path}`),
        await through(scene(), cache, `/rrdp/${path}`),
      ];
      expect(here).toMatchObject({ status: 200, body: there.body });
      expect(here.headers['cache-control']).toBe('public, max-age=86400, immutable');
      expect(here.headers['last-modified']).toBe(there.headers['last-modified']);
    }
  });

  test.each(caches)('%s does not remember that a file was not there', async (cache) => {
    const { h1, publication } = scene();
    const path = `/rrdp/${publication.repository.session}/${cache === 'ours' ? 901 : 902}/ab/delta.xml`;
    expect((await through(scene(), cache, path)).status).toBe(404);
    await h1.sh(
      `f=/var/lib/krillmanager/publish${path}; mkdir -p "$(dirname $f)"; echo '<delta/>' >$f`,
    );
    expect(await through(scene(), cache, path)).toMatchObject({ status: 200, body: '<delta/>\n' });
  });

  test('ours fetches every new file, though one address of the origin is out of reach', async () => {
    const { h1, publication } = scene();
    const paths = [904, 905, 906, 907].map(
      (serial) => `/rrdp/${publication.repository.session}/${serial}/ab/delta.xml`,
    );
    for (const path of paths) {
      await h1.sh(
        `f=/var/lib/krillmanager/publish${path}; mkdir -p "$(dirname $f)"; echo '<delta/>' >$f`,
      );
      expect((await through(scene(), 'ours', path)).status).toBe(200);
    }
  });

  test.each(['?x', '?0', '?'])('ours refuses the query string %s', async (query) => {
    expect((await through(scene(), 'ours', notification + query)).status).toBe(404);
  });

  test('ours refuses other spellings of a path', async () => {
    expect((await through(scene(), 'ours', `/${notification}`)).status).toBe(404);
  });

  test.each(['/rrdp/.krillsync/0.xml', '/rrdp/a/../../x.xml', '/other.xml', '/rrdp/x.txt', '/'])(
    'ours asks nobody for %s',
    async (path) => {
      const { h1 } = scene();
      const before = await h1.sh(`grep -c krillmanager-caching ${accessLog} || true`);
      expect((await through(scene(), 'ours', path)).status).toBe(404);
      const after = await h1.sh(`grep -c krillmanager-caching ${accessLog} || true`);
      expect(after).toBe(before);
    },
  );

  test('ours bridges an outage of the origin, and says what it cannot', async () => {
    const { h1, publication } = scene();
    const [snapshot = ''] = publication.repository.paths;
    const before = await through(scene(), 'ours', notification);
    await h1.sh('docker stop krillmanager-nginx');
    await sleep(oursKeepsMs + 1000);
    for (const _ of [1, 2, 3]) {
      const { status, body } = await through(scene(), 'ours', notification);
      expect([status, body]).toEqual([200, before.body]);
    }
    expect((await through(scene(), 'ours', `/rrdp/${snapshot}`)).status).toBe(200);
    const missing = await through(scene(), 'ours', '/rrdp/never/asked/for.xml');
    expect([
      missing.status,
      missing.headers['retry-after'],
      missing.headers['cache-control'],
    ]).toEqual([503, '30', 'no-store']);
    await h1.sh('docker start krillmanager-nginx');
    await publication.next(1);
    const { serial } = publication.repository;
    const isNew = (answer: Answer): boolean => serialOf(answer) === serial;
    await eventually(() => through(scene(), 'ours', notification), isNew, 60_000);
  }, 180_000);

  test('ours asks the origin once for what many clients want at once', async () => {
    const { h1, h2, publication } = scene();
    const path = `/rrdp/${publication.repository.session}/903/ab/delta.xml`;
    await h1.sh(
      `f=/var/lib/krillmanager/publish${path}; mkdir -p "$(dirname $f)"; echo '<delta/>' >$f`,
    );
    const uri = `https://rrdp.lab:${ports.ours}${path}`;
    const codes = await h2.sh(`for i in $(seq 20); do
        curl -sk -o /dev/null -w '%{http_code}\\n' --resolve rrdp.lab:${ports.ours}:127.0.0.1 ${uri} &
      done; wait`);
    expect(codes).toBe('200\n'.repeat(20));
    const requests = `grep -F ${path} ${accessLog} | grep -c krillmanager-caching || true`;
    const asked = await eventually(
      () => h1.sh(requests),
      (count) => count !== '0\n',
      10_000,
    );
    expect(asked).toBe('1\n');
  });

  test('ours serves what it has, however the origin fails', async () => {
    const failing = failingOrigin(scene());
    await failing.start();
    const before = await failing.ask();
    expect(before).toMatchObject({ status: 200, body: expect.stringContaining('<notification') });
    await sleep(oursKeepsMs + 1000);
    for (const how of failures) {
      await failing.fail(how);
      const { status, body } = await failing.ask();
      expect({ how, status, body }).toEqual({ how, status: 200, body: before.body });
      const missing = await failing.ask('/rrdp/never/asked/for.xml');
      expect({ how, answer: answerWithout(missing) }).toEqual({ how, answer: expectedOf(how) });
    }
    const [snapshot = ''] = scene().publication.repository.paths;
    await failing.fail('http-request return status 200 content-type text/html string page');
    expect(await failing.ask(`/rrdp/${snapshot}`)).toMatchObject({ status: 200, body: 'page' });
    await failing.fail('');
    expect((await failing.ask(`/rrdp/${snapshot}`)).body).toContain('<snapshot');
    await failing.stop();
  }, 180_000);

  test('ours does not believe an origin with another certificate', async () => {
    const { h1, h2 } = scene();
    const { images } = await h2.release();
    const run = `docker run --rm --network host --add-host rrdp.lab:${h1.ip} -v /srv/caching:/caching:ro`;
    await h2.sh(`sed 's#authority.pem#server.pem#; s#8443#8444#; s#8080#8081#; s#9443#9444#; s#/tmp/rrdp#/tmp/other#' /srv/caching/nginx.conf >/srv/caching/doubting.conf
      ${run} -d --name doubting --tmpfs /run --tmpfs /tmp:mode=1777 --tmpfs /var/lib/nginx \
        -v /var/lib/krillmanager/serving:/serving:ro ${images.nginx} nginx -e stderr -c /caching/doubting.conf -g 'daemon off;'`);
    const uri = `https://rrdp.lab:8444${notification}`;
    const asked = { ip: h2.ip, curl: ['--insecure'] };
    const answer = await eventually(
      () => fetched(uri, asked),
      () => true,
      20_000,
    );
    expect(answer.status).toBe(503);
    await h2.sh('docker rm -f doubting');
  });
}
