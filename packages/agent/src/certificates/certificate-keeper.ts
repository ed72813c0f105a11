import { access } from 'node:fs/promises';
import {
  type CertificateSource,
  type ClusterSettings,
  certificateDays,
  type Fault,
  fault,
  isLasting,
  issueCertificate,
  issueKrillCertificate,
  messageOf,
  onVolume,
  openSettings,
  type PairFiles,
  type Ports,
  publishCertificate,
  renewAuthority,
  UserError,
} from '@krillmanager/core';
import {
  compareCertificates,
  isPair,
  type NamedLock,
  readGivenFile,
  readPair,
} from '@krillmanager/host';
import { volumeFault } from '../node/explain-error.ts';
import { periodic } from '../node/periodic.ts';
import { isSettled, leads, type View } from '../node/view.ts';

interface KeeperPorts extends Pick<Ports, 'files' | 'certificates' | 'clock'> {
  readonly volumeLock: (command: string) => NamedLock;
  readonly sharesTime: () => boolean;
}

const everyMs = 30_000;

/** Renews certificates: the operator's own files on each node, the others by one agent. */
export function certificateKeeper(ports: KeeperPorts, say: (line: string) => void) {
  const { files, certificates, clock, volumeLock, sharesTime } = ports;
  const found = {
    /** Why certificates cannot be renewed, or why the operator's own files cannot be adopted. */
    faults: [] as readonly Fault[],
    /** The operator's files on this node; null with another mode, or before the first look. */
    source: null as CertificateSource | null,
  };

  const takeUp = async (settings: ClusterSettings): Promise<void> => {
    const { tls } = settings;
    found.source = null;
    if (tls.mode !== 'own') return;
    const file = tls.certificate;
    // Invalid files count as present.
    found.source = { file, present: true };
    const state = await takeUpOwnFiles(tls, settings, ports);
    if (state === 'absent') found.source = { file, present: false, ...(await end()) };
    if (state === 'published') say('now uses the renewed certificate');
  };

  const end = async (): Promise<Pick<CertificateSource, 'expiresAt'>> => {
    const certificate = await files.read(onVolume.certificate);
    if (certificate === null) return {};
    const { notAfterMs } = await certificates.inspect(certificate);
    return { expiresAt: new Date(notAfterMs).toISOString() };
  };

  /** Takes the lock of `init`, which issues certificates too. If it is held, a later look tries. */
  const renew = async (settings: ClusterSettings): Promise<void> => {
    const [first] = await dueRenewals(settings, ports);
    if (first === undefined) return;
    // With a wrong clock, all certificates seem due, and new ones would be invalid elsewhere.
    if (!sharesTime()) throw new Error(notOurTime(first.what));
    const lock = await volumeLock('renewal of certificates').tryLock();
    if (!lock.held) return;
    try {
      // Read again, because the previous holder of the lock may have replaced them.
      const text = await files.read(onVolume.settings);
      if (text === null) return;
      for (const { what, issue } of await dueRenewals(openSettings(JSON.parse(text)), ports)) {
        await issue();
        say(`renewed: ${what}`);
      }
    } finally {
      await lock.release();
    }
  };

  const look = async (view: View): Promise<void> => {
    const { volume, mount } = view;
    const settings = volume?.settings ?? null;
    if (settings === null || !isSettled(view) || !mount.answering) return;
    const renewed = leads(view) ? renew(settings) : Promise.resolve();
    found.faults = [
      await renewed.then(() => null, notRenewed),
      await takeUp(settings).then(() => null, filesRefused),
    ].filter((each) => each !== null);
  };
  return Object.assign(found, { look: periodic(() => everyMs, clock.now, look) });
}

const notRenewed = (error: unknown): Fault =>
  volumeFault(error) ??
  fault(
    'certificate-not-renewed',
    messageOf(error),
    'remove the cause: the agent tries again twice a minute',
  );

const filesRefused = (error: unknown): Fault =>
  volumeFault(error) ??
  fault(
    'certificate-files-refused',
    messageOf(error),
    'check the files with "krillmanager config check" on this server',
  );

const notOurTime = (what: string): string =>
  `${what} is due to be renewed. This waits until this server reaches most nodes and their clocks agree with its own`;

type OwnFiles = 'absent' | 'kept' | 'published';

/**
 * Checks the operator's own certificate, on every node that has the files. A better pair replaces
 * the one on the volume.
 * @throws UserError if the files are invalid, or worse than the current certificate
 */
async function takeUpOwnFiles(
  given: PairFiles,
  { domains }: Pick<ClusterSettings, 'domains'>,
  { files }: Pick<Ports, 'files'>,
): Promise<OwnFiles> {
  if (!(await isHere(given.certificate))) return 'absent';
  const served = (await files.read(onVolume.certificate)) ?? '';
  // If two nodes published at the same moment, the files may be from different pairs.
  const isWhole = isPair(served, (await files.read(onVolume.certificateKey)) ?? '');
  if (isWhole && !(await isBetter(given, served, await files.read(onVolume.authority)))) {
    return 'kept';
  }
  const pair = await readPair(given, [...new Set(Object.values(domains))], served);
  await publishCertificate(pair, { files });
  return 'published';
}

async function isBetter(
  { certificate: file }: PairFiles,
  served: string,
  authority: string | null,
): Promise<boolean> {
  const text = await readGivenFile('tls.certificate', file);
  const found = compareCertificates(text, served, authority);
  // An unreadable file is reported when the pair is checked.
  if (typeof found === 'string') return found === 'better' || found === 'unreadable';
  throw new UserError(
    `tls: ${file} ${found.worse}. It is not used; "krillmanager init" on this server uses it anyway`,
  );
}

const isHere = (path: string): Promise<boolean> =>
  access(path).then(
    () => true,
    () => false,
  );

type RenewalPorts = Pick<Ports, 'files' | 'certificates' | 'clock'>;

interface Renewal {
  readonly what: string;
  readonly issue: () => Promise<void>;
}

/** Certificates of the cluster's own authority that expire soon or are invalid. */
async function dueRenewals(
  { tls, domains }: ClusterSettings,
  ports: RenewalPorts,
): Promise<readonly Renewal[]> {
  const names = [...new Set(Object.values(domains))].sort();
  const due: Renewal[] = [];
  const { server, authority } = certificateDays;
  if (await isDue(ports, authorityPair, authority)) {
    due.push({ what: "the cluster's authority", issue: () => renewAuthority(ports) });
  }
  const isPrivate = tls.mode === 'private' || (tls.mode === 'acme' && (await servesOwn(ports)));
  if (isPrivate && (await isDue(ports, serverPair, server))) {
    due.push({
      what: `certificate for ${names.join(', ')}`,
      issue: () => issueCertificate(names, ports),
    });
  }
  // Krill reads its certificate only when it starts. About three years remain for a restart.
  if (await isDue(ports, krillPair, authority)) {
    due.push({ what: "Krill's certificate", issue: () => issueKrillCertificate(ports) });
  }
  return due;
}

/** Until a public authority has issued one, the certificate is from the cluster's own authority. */
async function servesOwn({ files, certificates }: RenewalPorts): Promise<boolean> {
  const served = await files.read(onVolume.certificate);
  const authority = await files.read(onVolume.authority);
  return served !== null && authority !== null && certificates.isSignedBy(authority, served);
}

const authorityPair = { certificate: onVolume.authority, key: onVolume.authorityKey };
const serverPair = { certificate: onVolume.certificate, key: onVolume.certificateKey };
const krillPair = { certificate: onVolume.krillCertificate, key: onVolume.krillKey };

/**
 * Also true for a pair that an interrupted process left incomplete, and for one of another
 * authority, e.g. from a backup. `init` issues missing certificates.
 */
async function isDue(
  { files, certificates, clock }: RenewalPorts,
  pair: { readonly certificate: string; readonly key: string },
  days: number,
): Promise<boolean> {
  const certificate = await files.read(pair.certificate);
  const key = await files.read(pair.key);
  if (certificate === null || key === null) return false;
  const authority = await files.read(onVolume.authority);
  const foreign = authority !== null && !(await certificates.isSignedBy(authority, certificate));
  if (foreign || !isPair(certificate, key)) return true;
  return !isLasting(await certificates.inspect(certificate), days, clock.now());
}
