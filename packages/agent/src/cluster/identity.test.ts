import { beforeEach, describe, expect, test } from '@jest/globals';
import { dayMs, onVolume, parseIp, paths, Secret, type VolumeFiles } from '@krillmanager/core';
import {
  type IdentityPorts,
  isGood,
  keepIdentity,
  readIdentity,
} from '@krillmanager/peers/cluster-port/identity';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import {
  nodeCertificates,
  opensslCertificates,
} from '@krillmanager/tls/certificates/openssl-certificates';

const ip = parseIp('10.55.0.2');
let scratch: string;
let nowMs: number;
let disk: Map<string, string>;
let volume: Map<string, string>;
let ports: IdentityPorts;

const filesIn = (files: Map<string, string>) => ({
  read: async (path: string) => files.get(path) ?? null,
  write: async (path: string, content: string) => void files.set(path, content),
  remove: async (path: string) => void files.delete(path),
  directory: async () => undefined,
  list: async () => [],
  rename: async () => undefined,
});

const unreachable: VolumeFiles = {
  ...filesIn(new Map()),
  read: async () => Promise.reject(new Error('the volume does not answer')),
};

beforeEach(async () => {
  scratch = temporaryDirectory();
  nowMs = Date.now();
  disk = new Map();
  volume = new Map();
  ports = {
    local: { ...filesIn(disk), sync: async () => undefined },
    volume: filesIn(volume),
    nodeCertificates: nodeCertificates(scratch),
    clock: { now: () => nowMs, sleep: async () => undefined },
  };
  await newAuthority();
});

async function newAuthority(): Promise<void> {
  const made = await opensslCertificates({ scratch }).issueCa('Krill Manager', 3650);
  volume.set(onVolume.tlsCa, made.certificate);
  volume.set(onVolume.tlsCaKey, made.key.reveal());
}

const keep = () => keepIdentity(ports, ip);

describe('the identity of an agent', () => {
  test('needs no other node, and writes nothing to the volume; then nothing is left to do', async () => {
    const onTheVolume = [...volume];
    const identity = await keep();
    expect(identity && isGood(identity, ip, nowMs)).toBe(true);
    const onTheDisk = [...disk];
    expect(await keep()).toEqual(identity);
    expect([...volume, ...disk]).toEqual([...onTheVolume, ...onTheDisk]);
  });

  test.each([
    ['stays while more than a third of its time is left', 2400, true],
    ['is renewed when a third of its time is left', 2450, false],
    ['is renewed after it has expired', 3700, false],
    ['is renewed if it was issued by a clock that was ahead', -2, false],
  ])('%s', async (_what, days, stays) => {
    const first = await keep();
    nowMs += days * dayMs;
    const second = await keep();
    expect(second?.certificate === first?.certificate).toBe(stays);
    expect(second?.key.reveal()).toBe(first?.key.reveal());
  });

  test('of 90 days is replaced by one that outlasts a year without the volume', async () => {
    const { sign } = ports.nodeCertificates;
    const former: typeof sign = (tlsCa, request) => sign(tlsCa, request, ip, 90);
    await keepIdentity(
      { ...ports, nodeCertificates: { ...ports.nodeCertificates, sign: former } },
      ip,
    );
    const identity = await keep();
    expect(identity && isGood(identity, ip, nowMs + 365 * dayMs)).toBe(true);
  });

  test.each(['key', 'certificate'])('is created again if its %s is damaged', async (half) => {
    const first = await keep();
    disk.set(`${paths.identity}/${half}.pem`, '');
    await keep();
    const second = await readIdentity(ports.local);
    expect(second?.key.reveal()).toContain('PRIVATE KEY');
    expect(second?.certificate).not.toBe(first?.certificate);
  });

  test('follows a new authority with a new key, once both of its files are there', async () => {
    const first = await keep();
    const formerKey = volume.get(onVolume.tlsCaKey) ?? '';
    await newAuthority();
    volume.set(onVolume.tlsCaKey, formerKey);
    expect(await keep()).toEqual(first);
    await newAuthority();
    const second = await keep();
    expect(second?.tlsCa).toBe(volume.get(onVolume.tlsCa));
    expect(second?.key.reveal()).not.toBe(first?.key.reveal());
  });

  test('is read without the volume', async () => {
    const identity = await keep();
    ports = { ...ports, volume: unreachable };
    expect(await readIdentity(ports.local)).toEqual(identity);
    expect(identity?.key).toBeInstanceOf(Secret);
  });
});
