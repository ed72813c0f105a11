import { randomUUID } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { type HostFiles, parseIp, type Units } from '@krillmanager/core';
import {
  assumeIdentity,
  familyIn,
  forgetPool,
  glusterd,
  opVersionIn,
  uuidIn,
  withFamily,
  withGlusterdOptions,
} from './glusterd-options.ts';

const shipped = `volume management
    type mgmt/glusterd
    option transport.socket.keepalive-time 10
#   option base-port 1
end-volume
`;

const tuned = `volume management
    type mgmt/glusterd
#   option base-port 1
    option transport.socket.keepalive-time 3
    option base-port 49152
end-volume
`;
const options = {
  'transport.socket.keepalive-time': '3',
  'base-port': '49152',
};

const cases: readonly [what: string, volfile: string, result: string][] = [
  ['replaces what is there', shipped, tuned],
  ['changes nothing the second time', tuned, tuned],
  ['leaves alone what is no volfile', 'something\n', 'something\n'],
];

test.each(cases)('%s', (_what, volfile, result) => {
  expect(withGlusterdOptions(volfile, options)).toBe(result);
});

test('the family of addresses is IPv4 unless the file says inet6, and can be changed both ways', () => {
  const commented = shipped.replace('option base-port 1', 'option transport.address-family inet6');
  expect(familyIn(commented)).toBe('ipv4');
  const six = withFamily(commented, 'ipv6');
  expect(six).toContain('\n    option transport.address-family inet6\nend-volume');
  expect(familyIn(six)).toBe('ipv6');
  expect(familyIn(withFamily(six, 'ipv4'))).toBe('ipv4');
  expect(withFamily(shipped, 'ipv4')).toBe(shipped);
});

test('a glusterd that could not be restarted still counts as having old options', async () => {
  let volfile = shipped;
  const files = {
    read: async () => volfile,
    write: async (_path: string, text: string) => {
      volfile = text;
    },
  } as unknown as HostFiles;
  const restart = async () => Promise.reject(new Error('systemd does not answer'));
  const { setAddressFamily, family } = glusterd(files, { restart } as unknown as Units);
  await expect(setAddressFamily('ipv6')).rejects.toThrow('systemd does not answer');
  expect(await family()).toBe('ipv4');
});

test('the identity of glusterd is null before the first start', () => {
  expect(uuidIn('UUID=2f7a1f0c-5d6e-4a53-9a43-0a4f1f6c8b11\noperating-version=100000\n')).toBe(
    '2f7a1f0c-5d6e-4a53-9a43-0a4f1f6c8b11',
  );
  expect(uuidIn('operating-version=100000\n')).toBeNull();
  expect(opVersionIn('UUID=x\noperating-version=100000\n')).toBe(100_000);
  expect(opVersionIn('')).toBeNull();
});

test('the records of glusterd go while neither it nor a brick runs', async () => {
  const done: string[] = [];
  const run = async (argv: readonly string[]) => void done.push(argv.join(' '));
  await forgetPool({ remove: async (path) => void done.push(path) }, run);
  expect(done).toEqual([
    'systemctl kill glusterd.service',
    'systemctl stop glusterd.service',
    '/var/lib/glusterd/vols',
    '/var/lib/glusterd/glusterd.info',
    '/var/lib/glusterd/peers',
    'systemctl reset-failed glusterd.service',
    'systemctl start glusterd.service',
  ]);
});

test('a new server gets the identity of the lost one, and its peers', async () => {
  const [a, b] = ['10.0.0.1', '10.0.0.2'].map(parseIp) as [never, never];
  const [ofA, ofB] = [randomUUID(), randomUUID()];
  const members = [
    { ip: a, uuid: ofA },
    { ip: b, uuid: ofB },
  ];
  const written: Record<string, string> = {};
  const write = async (path: string, text: string) => {
    written[path.replace('/var/lib/glusterd/', '')] = text;
  };
  const directory = async (path: string) => write(path, 'directory');
  const list = async () => ['krillmanager'];
  const events: string[] = [];
  const run = async (argv: readonly string[]) => void events.push(...argv.slice(1, 2));
  const isAccepted = async () => {
    events.push('asked');
    return events.filter((event) => event === 'asked').length > 1;
  };
  await assumeIdentity(
    b,
    { opVersion: 100_000, members },
    isAccepted,
    { write, directory, list },
    run,
  );
  // The second restart has to wait for the peers.
  const seen = events.filter((event) => ['start', 'asked'].includes(event));
  expect(seen).toEqual(['start', 'asked', 'asked', 'start']);
  expect(written).toEqual({
    'glusterd.info': `UUID=${ofB}\noperating-version=100000\n`,
    [`peers/${ofA}`]: `uuid=${ofA}\nstate=3\nhostname1=km-10-0-0-1\n`,
    '/srv/krillmanager/brick': 'directory',
  });
});
