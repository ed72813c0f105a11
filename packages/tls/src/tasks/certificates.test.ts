import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import {
  type CertificateSource,
  type Certificates,
  type ClusterSettings,
  dayMs,
  type KeyPair,
  onVolume,
  type VolumeFiles,
} from '@krillmanager/core';
import type { NodeView } from '@krillmanager/tasks';
import { problemIn } from '@krillmanager/tasks/testing/problem-in';
import { tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { isSignedBy } from '../certificates/certificate-names.ts';
import { isPair } from '../certificates/compare-certificates.ts';
import { opensslCertificates } from '../certificates/openssl-certificates.ts';
import { renewCertificates } from './certificates.ts';
import { followOwnCertificate } from './own-certificate.ts';
import type { TlsTaskPorts } from './ports.ts';

const names = ['krill.lab', 'rrdp.lab', 'rsync.lab'];
const [krill = '', rrdp = '', rsync = ''] = names;

let dir = '';
let tlsCa: KeyPair;
let operators: KeyPair;
beforeAll(async () => {
  dir = temporaryDirectory();
  tlsCa = await certificatesAt(0).issueCa('a test', 3650);
  operators = await certificatesAt(0).issueCa('an operator', 3650);
});

const certificatesAt = (days: number): Certificates =>
  opensslCertificates({ scratch: dir, now: () => Date.now() + days * dayMs });

/** A pair that the cluster's authority issued this many days ago. */
const issued = (daysAgo: number, days = 90, of = names): Promise<KeyPair> =>
  certificatesAt(-daysAgo).server(tlsCa, of, days);

/** The same, issued by an authority of the operator's. */
const issuedByOther = async (daysAgo: number, days: number, of = names): Promise<KeyPair> =>
  certificatesAt(-daysAgo).server(operators, of, days);

const krillNames = ['krill.krillmanager.internal'];
const foreign = async (): Promise<KeyPair> =>
  certificatesAt(0).server(await certificatesAt(0).issueCa('a test', 3650), krillNames, 3650);

let tree: Map<string, string>;
let output: string[];
let source: CertificateSource | null;
beforeEach(() => {
  tree = new Map([
    [onVolume.tlsCa, tlsCa.certificate],
    [onVolume.tlsCaKey, tlsCa.key.reveal()],
  ]);
  output = [];
});
const put = ({ certificate, key }: KeyPair): void => {
  tree.set(onVolume.certificate, certificate).set(onVolume.certificateKey, key.reveal());
};
const files = {
  read: async (path: string) => tree.get(path) ?? null,
  write: async (path: string, content: string) => void tree.set(path, content),
} as unknown as VolumeFiles;

interface Circumstances {
  readonly leader?: boolean;
  readonly lockHeld?: boolean;
  readonly sharesTime?: boolean;
  /** The current setting on the volume, if it differs from what the agent saw. */
  readonly since?: ClusterSettings['tls'];
}

async function keep(
  tls: ClusterSettings['tls'],
  { leader = true, lockHeld = false, sharesTime = true, since = tls }: Circumstances = {},
) {
  const domains = { krill, rrdp, rsync };
  tree.set(
    onVolume.settings,
    JSON.stringify({ tls: since, domains, nodes: [], release: 'r', krill: { mode: 'own' } }),
  );
  const volumeLock = () => ({
    tryLock: async () =>
      lockHeld
        ? { held: false as const, holder: null }
        : { held: true as const, release: async () => undefined },
  });
  const clock = { now: () => Date.now(), sleep: async () => undefined };
  const ports = {
    files,
    certificates: certificatesAt(0),
    clock,
    volumeLock,
    link: { sharesTime: () => sharesTime },
    log: (line: string) => output.push(line),
    tls: { isPair },
  };
  const keeper = tryTasks(
    (all: TlsTaskPorts) => [renewCertificates(all), followOwnCertificate(all)],
    ports,
  );
  await keeper.poll({
    volume: { settings: { tls, domains }, member: {} },
    swarm: { leader },
    mount: { mounted: true, answering: true, sinceMs: 0 },
  } as unknown as NodeView);
  source = keeper.status.certificateSource ?? null;
  return problemIn(keeper);
}

const served = () => tree.get(onVolume.certificate);
const fits = () => isPair(served() ?? '', tree.get(onVolume.certificateKey) ?? '');

describe('a private certificate', () => {
  const tls = { mode: 'private' } as const;

  test.each([
    ['with more than a third of its days left stays', 59, false],
    ['with less than a third left is renewed', 61, true],
    ['that has ended is renewed', 91, true],
    ['that a clock made which was ahead is renewed', -70, true],
  ])('%s', async (_what, daysAgo, renewed) => {
    const before = await issued(daysAgo);
    put(before);
    expect(await keep(tls)).toBeNull();
    expect(served() !== before.certificate).toBe(renewed);
    expect(fits()).toBe(true);
    expect(output).toEqual(
      renewed ? ['renewed: certificate for krill.lab, rrdp.lab, rsync.lab'] : [],
    );
  });

  test('that does not match its key after an interrupted renewal is renewed', async () => {
    put({ ...(await issued(1)), key: (await issued(1)).key });
    await keep(tls);
    expect(fits()).toBe(true);
  });

  test('is not renewed if the clock of this node differs from the others, and this is logged', async () => {
    const before = await issued(80);
    put(before);
    expect(await keep(tls, { sharesTime: false })).toMatch(/^certificate for krill\.lab.* is due/);
    expect(served()).toBe(before.certificate);
  });

  test('outlives its authority, which is renewed with the same key', async () => {
    const old = await certificatesAt(-2500).issueCa('Krill Manager', 3650);
    tree.set(onVolume.tlsCa, old.certificate).set(onVolume.tlsCaKey, old.key.reveal());
    const before = await certificatesAt(0).server(old, names, 90);
    put(before);
    await keep(tls);
    expect(output).toEqual(["renewed: the cluster's TLS CA"]);
    const renewed = tree.get(onVolume.tlsCa) ?? '';
    expect(renewed).not.toBe(old.certificate);
    for (const known of [old.certificate, renewed]) {
      expect(isSignedBy(known, before.certificate)).toBe(true);
    }
    await keep(tls);
    expect(output).toHaveLength(1);
  });

  test('of another authority, as a backup may bring it, is renewed', async () => {
    const other = await certificatesAt(0).issueCa('Krill Manager', 3650);
    put(await certificatesAt(0).server(other, names, 90));
    await keep(tls);
    expect(isSignedBy(tlsCa.certificate, served() ?? '')).toBe(true);
  });

  test.each<[string, Circumstances]>([
    ['by those who do not lead', { leader: false }],
    ['while init is at work', { lockHeld: true }],
    [
      'in the place of one that the operator has given since',
      { since: { mode: 'own', certificate: '/c.pem', key: '/k.pem' } },
    ],
  ])('is not renewed %s', async (_what, circumstances) => {
    const before = await issued(80);
    put(before);
    await keep(tls, circumstances);
    expect(served()).toBe(before.certificate);
  });

  test.each([
    ['when a third of its years is left', () => issued(2500, 3650, krillNames)],
    ["when it is another cluster's, as restored data brings it", () => foreign()],
  ])('of Krill is renewed, too, %s', async (_when, issue) => {
    put(await issued(0));
    const before = await issue();
    tree.set(onVolume.krillCertificate, before.certificate);
    tree.set(onVolume.krillKey, before.key.reveal());
    await keep(tls);
    expect(output).toEqual(["renewed: Krill's certificate"]);
    expect(tree.get(onVolume.krillCertificate)).not.toBe(before.certificate);
  });
});

describe('with a public authority', () => {
  const tls = { mode: 'acme', email: 'a@a.example', directory: 'https://a.example/d' } as const;

  test.each([
    ["the cluster's own certificate is renewed until there is a public one", issued, true],
    ['a public one is left to its own keeper', (days: number) => issuedByOther(days, 90), false],
  ])('%s', async (_what, issue, renewed) => {
    const before = await issue(70);
    put(before);
    expect(await keep(tls)).toBeNull();
    expect(served() !== before.certificate).toBe(renewed);
  });
});

describe("the operator's own certificate", () => {
  const at = (name: string): string => join(dir, name);
  const tls = { mode: 'own', certificate: 'CERT', key: 'KEY' } as const;
  const own = () => ({ ...tls, certificate: at('own.pem'), key: at('own.key') });
  const lay = async ({ certificate, key }: KeyPair): Promise<void> => {
    await writeFile(at('own.pem'), certificate);
    await writeFile(at('own.key'), key.reveal());
  };

  test('is used after a renewal, from any node that has it', async () => {
    put(await issued(60));
    const renewed = await issued(1);
    await lay(renewed);
    expect(await keep(own(), { leader: false })).toBeNull();
    expect(served()).toBe(renewed.certificate);
    expect(fits()).toBe(true);
  });

  test('is ignored if the volume has a newer one', async () => {
    const newer = await issued(1);
    put(newer);
    await lay(await issued(30));
    await keep(own());
    expect(served()).toBe(newer.certificate);
  });

  test('is not used if it is wrong, and this is reported', async () => {
    const before = await issued(60);
    put(before);
    await lay(await issued(1, 90, ['krill.lab']));
    expect(await keep(own())).toContain('own.pem is not for rrdp.lab, but for krill.lab');
    expect(served()).toBe(before.certificate);
  });

  test('is used only after its chain is complete', async () => {
    const { certificate, key } = await issued(60);
    put({ certificate, key });
    const whole = `${certificate}${tlsCa.certificate}`;
    await lay({ certificate: whole.slice(0, -100), key });
    expect(await keep(own())).toContain('certificate 2 in it is cut off');
    expect(served()).toBe(certificate);
    await lay({ certificate: whole, key });
    expect(await keep(own())).toBeNull();
    expect(served()).toBe(whole);
    await lay({ certificate, key });
    await keep(own());
    expect(served()).toBe(whole);
  });

  test('replaces a temporary one that begins later', async () => {
    const given = await issuedByOther(1, 90);
    await lay(given);
    for (const temporary of [await issued(0, 90), await issuedByOther(0, 30)]) {
      put(temporary);
      expect(await keep(own())).toBeNull();
      expect(served()).toBe(given.certificate);
    }
  });

  test.each([
    ['ends earlier', () => issuedByOther(1, 30), /own\.pem expires at \S+, before the one in use/],
    ['is for fewer names', () => issuedByOther(1, 90, [krill]), /own\.pem is not for rrdp\.lab/],
    ['is a temporary one', () => issued(1), /is from a TLS CA that fewer clients know/],
  ])('that was renewed and %s is not used, and this is reported', async (_what, renew, problem) => {
    const before = await issuedByOther(10, 60);
    put(before);
    await lay(await renew());
    expect(await keep(own())).toMatch(problem);
    expect(served()).toBe(before.certificate);
  });

  test('of two nodes ends with the same one, in any order', async () => {
    const pairs = [await issuedByOther(0, 80), await issuedByOther(3, 90), await issued(0)];
    for (const order of [pairs, pairs.toReversed()]) {
      const seen = [];
      for (const pair of [...order, ...order, ...order]) {
        await lay(pair);
        await keep(own());
        seen.push(served());
      }
      expect(new Set(seen.slice(pairs.length))).toEqual(new Set([pairs[1]?.certificate]));
    }
  });

  test('replaces a certificate that does not match its key', async () => {
    const mine = await issued(1);
    await lay(mine);
    put({ ...mine, key: (await issued(1)).key });
    await keep(own());
    expect(fits()).toBe(true);
  });

  test('in one file with its key leaves the key to root', async () => {
    put(await issued(60));
    const { certificate, key } = await issued(1);
    const both = `${certificate}${key.reveal()}`;
    await writeFile(at('own.pem'), both);
    await writeFile(at('own.key'), both);
    await keep(own());
    expect(served()).toBe(certificate);
    expect(fits()).toBe(true);
  });

  test('is not a problem of a node that does not have the files', async () => {
    put(await issued(60));
    expect(await keep(tls)).toBeNull();
    expect(source).toMatchObject({ file: 'CERT', present: false });
    expect(Date.parse(source?.expiresAt ?? '')).toBeGreaterThan(Date.now() + 29 * dayMs);
    await lay(await issued(60));
    await keep(own());
    expect(source).toEqual({ file: at('own.pem'), present: true });
  });
});
