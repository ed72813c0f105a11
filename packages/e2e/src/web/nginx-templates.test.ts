import { describe, expect, test } from '@jest/globals';
import {
  type ClusterSettings,
  cachingView,
  limits,
  parseConfiguration,
  parseIp,
  servingView,
  usualSettings,
} from '@krillmanager/core';
import { renderTemplate } from './serving-node.ts';

/** For a load balancer that forwards 443 to 8443. */
const ports = { ...usualSettings.ports, https: 8443 };

const settings: ClusterSettings = {
  ...usualSettings,
  ports,
  domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
  krill: { mode: 'own', ca: 'ca' },
  release: 'r1',
  nodes: Array.from({ length: 64 }, (_, at) => parseIp(`10.0.0.${at + 1}`)),
};

const caching = `
domains: rrdp.lab
tls: { mode: own, certificate: /server.pem, key: /server.key }
ports: { https: ${ports.https} }
publication: { mode: caching, origin: "https://ps.lab/rrdp/" }
`;
const cachingSettings = parseConfiguration({ file: { name: 'caching.yaml', text: caching } });

const cluster = renderTemplate('nginx.conf', servingView(settings));
const cache = renderTemplate('nginx-caching.conf', cachingView(cachingSettings));

describe.each([
  ['of a cluster', cluster],
  ['of a caching server', cache],
])('the NGINX %s', (_of, text) => {
  test('has room for the longest name, without which it does not start', () => {
    const [, bytes] = /server_names_hash_bucket_size (\d+);/.exec(text) ?? [];
    expect(Number(bytes)).toBeGreaterThan(253 + 2 * 16);
  });

  test('sends clients to the port that the world knows, not to its own', () => {
    const targets = [...text.matchAll(/return 308 (\S+);/g)].map(([, target]) => target);
    expect(targets).toContain('https://rrdp.lab$request_uri');
    expect(targets.join()).not.toContain('8443');
  });
});

test('Krill is looked for on every node, however many there are', () => {
  const [, krill = ''] = /upstream krill \{([^}]*)\}/.exec(cluster) ?? [];
  expect(krill.match(/server 10\./g)).toHaveLength(settings.nodes.length);
  // Without this option, NGINX tries each server once.
  expect(cluster).not.toMatch(/proxy_next_upstream_tries [1-9]/);
});

test('requests to Krill may be as large as it takes them', () => {
  const { api, publication, provisioning } = limits.messageBytes;
  const sizes = [...cluster.matchAll(/client_max_body_size (\w+);/g)].map(([, bytes]) =>
    Number(bytes),
  );
  expect(sizes).toEqual([publication, provisioning, api, api]);
});

test.each([128, 512, 4096])(
  'with %i MiB, the workers of many reloads live side by side, whatever the number of cores',
  (nginxMiB) => {
    const changed = { ...settings, limits: { ...settings.limits, nginxMiB } };
    const text = renderTemplate('nginx.conf', servingView(changed));
    const [workers, connections] = ['worker_processes', 'worker_connections'].map((name) =>
      Number(new RegExp(`${name} (\\w+);`).exec(text)?.[1]),
    ) as [number, number];
    expect(10 * workers).toBeLessThan(limits.pids);
    // By measurement: 2 MiB per worker, 17 kB per idle connection.
    const needed = workers * (2 * 2 + (connections * 17) / 1024);
    expect(needed).toBeLessThan(nginxMiB);
    expect(needed).toBeGreaterThan(nginxMiB / 4);
  },
);
