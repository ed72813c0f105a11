// The trust list has each server's certificates, with the active one first. A new key waits in `next-identity.pem`
// until an adopted list has its certificate in first place.
import {
  accessOf,
  type Glusterd,
  type HostFiles,
  type KeyPair,
  loadRecord,
  paths,
  rootOnly,
  type StorageTlsFacts,
  type StorageTrust,
  trustSchema,
} from '@krillmanager/core';

const identityFile = `${paths.storageTls}/identity.pem`;
const nextFile = `${paths.storageTls}/next-identity.pem`;
const trustedFile = `${paths.storageTls}/trusted.pem`;
const trustFile = `${paths.storageTls}/trust.json`;

interface TlsPorts {
  readonly local: HostFiles;
  readonly glusterd: Pick<Glusterd, 'tls' | 'setTls' | 'useTlsFiles' | 'isPooled' | 'volumes'>;
  readonly selfSigned: () => Promise<KeyPair>;
}

const certificateIn = (identity: string | null): string | null =>
  /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\n/.exec(identity ?? '')?.[0] ?? null;

/** This server's key for GlusterFS, which never leaves its disk, and whom GlusterFS trusts. */
export function storageTls({ local, glusterd, selfSigned }: TlsPorts) {
  /** The key that `install` makes does not count, because clones of this disk have it, too. */
  const ownCertificate = async (): Promise<string | null> => {
    const identity = await local.read(identityFile);
    return identity?.startsWith('provisional\n') ? null : certificateIn(identity);
  };
  const trust = () => loadRecord(local, trustFile, trustSchema);

  const makeKey = async (file: string): Promise<string> => {
    const { key, certificate } = await selfSigned();
    await local.directory(paths.storageTls, accessOf(paths.storageTls));
    await local.write(file, `${key.reveal()}${certificate}`, rootOnly);
    return certificate;
  };

  /** This server's own certificate is always trusted, because its client asks its own glusterd. */
  const writeTrusted = async (trustList: StorageTrust | null): Promise<void> => {
    const certificates = [
      (await ownCertificate()) ?? '',
      ...Object.values(trustList?.certificates ?? {}).flat(),
    ];
    const text = [...new Set(certificates)].join('');
    if ((await local.read(trustedFile)) !== text) await local.write(trustedFile, text, rootOnly);
  };

  const prepare = async (): Promise<string> => {
    const certificate = (await ownCertificate()) ?? (await makeKey(identityFile));
    await writeTrusted(await trust());
    await glusterd.useTlsFiles(identityFile, trustedFile);
    return certificate;
  };

  return {
    prepare,
    trust,
    turn: glusterd.setTls,
    /** Null if the operator has given GlusterFS certificates of their own. */
    facts: async (): Promise<StorageTlsFacts | null> => {
      const [state, certificate, trustList] = await Promise.all([
        glusterd.tls(),
        ownCertificate(),
        trust(),
      ]);
      if (state === 'foreign') return null;
      return { isOn: state === 'on', certificate, serial: trustList?.serial ?? null };
    },
    /** The list is recorded last, because that marks it as adopted. */
    adopt: async (trustList: StorageTrust): Promise<void> => {
      const nextIdentity = await local.read(nextFile);
      const activeCertificates = Object.values(trustList.certificates).map(
        ([certificate]) => certificate,
      );
      if (nextIdentity !== null && activeCertificates.includes(certificateIn(nextIdentity) ?? '')) {
        await local.write(identityFile, nextIdentity, rootOnly);
        await local.remove(nextFile);
      }
      await writeTrusted(trustList);
      await local.write(trustFile, JSON.stringify(trustList), rootOnly);
    },
    /** @returns the certificate of a key that is used as soon as a list has it in first place */
    makeNext: () => makeKey(nextFile),
    /** Closes an unused glusterd to all other servers. It gets a new key, because this disk may be a clone. */
    close: async (): Promise<void> => {
      const isUsed = (await glusterd.isPooled()) || (await glusterd.volumes()).length > 0;
      if (isUsed || (await glusterd.tls()) === 'foreign') return;
      await local.remove(paths.storageTls);
      await prepare();
      await glusterd.setTls(true);
    },
  };
}

export type OwnStorageTls = ReturnType<typeof storageTls>;
