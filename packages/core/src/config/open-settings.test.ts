import { describe, expect, test } from '@jest/globals';
import { settings } from '../testing/three-nodes.ts';
import { parseConfiguration } from './parse/parse-configuration.ts';
import { openSettings, serviceSettings, servicesOf } from './service-settings.ts';

/** The settings that the first build of 1.0.0 wrote to the volume. */
const format1 = {
  domains: { krill: 'k.example', rrdp: 'r.example', rsync: 's.example' },
  krill: { mode: 'own', ca: 'ca' },
  tls: { mode: 'own', files: { certificate: '/c.pem', key: '/k.pem' } },
  access: { krill: ['10.0.0.0/8'], balancers: ['192.0.2.1'] },
  rsyncMaxConnections: 300,
  retentionSeconds: 3600,
  memoryMiB: { krill: 3000, krillRsyncTree: 500, nginx: 600, rsyncd: 700, krillsync: 800 },
  logLevel: 'info',
  storage: { replicas: 3, allowTwo: true },
  managers: 3,
  ports: { http: 80, https: 8443, rsync: 873, balancers: 9443 },
  stopped: true,
  restarts: { krill: 2 },
  release: '1.0.0-0123456789ab',
  nodes: ['10.0.0.1', '10.0.0.2', '10.0.0.3'],
};

const configuration = `domains: { krill: k.example, rrdp: r.example, rsync: s.example }
krill: { mode: own, ca: ca }
tls: { mode: own, certificate: /c.pem, key: /k.pem }
access: { krill: [10.0.0.0/8], balancers: [192.0.2.1] }
rsync: { maxConnections: 300 }
retention: { replacedSeconds: 3600 }
limits: { krillMiB: 3000, krillRsyncTreeMiB: 500, nginxMiB: 600, rsyncdMiB: 700, krillsyncMiB: 800 }
log: { level: info }
storage: { replicas: 3, allowTwo: true }
managers: 3
ports: { https: 8443 }
`;

describe('settings on disk', () => {
  test('of the first build of 1.0.0 equal those that the same configuration gives today', () => {
    const { release, nodes, stopped, restarts } = format1;
    const file = { name: 'km.yaml', text: configuration };
    expect(openSettings(format1)).toEqual({
      ...serviceSettings(parseConfiguration({ file })),
      release,
      nodes,
      stopped,
      restarts,
    });
  });

  test('are read as they were written', () => {
    const written = { ...settings, log: { ...settings.log, level: 'debug', keepDays: 3 } } as const;
    expect(openSettings(JSON.parse(JSON.stringify(written)))).toEqual(written);
  });

  test('keep keys that only a later release knows', () => {
    const later = { ...settings, log: { ...settings.log, syslog: 'x' }, mirrors: 2 };
    expect(openSettings(later)).toEqual(later);
  });

  test('can be converted back to a configuration', () => {
    const found = parseConfiguration({ file: null, defaults: servicesOf(settings) });
    expect(serviceSettings(found)).toEqual(servicesOf(settings));
  });
});
