import { timingSafeEqual } from 'node:crypto';
import {
  type HostFiles,
  type Ip,
  isIp,
  oneAtATime,
  type SealText,
  type StorageTrust,
  trustText,
} from '@krillmanager/core';
import { localStore } from '@krillmanager/host';
import type { OwnStorageTls } from '@krillmanager/storage/glusterd/storage-tls';
import { readTerms } from '../machine/recruitment.ts';

interface TrustPorts {
  readonly local: HostFiles;
  readonly storageTls: OwnStorageTls;
  readonly seal: SealText;
}

/** A longer list is not accepted, because any machine can send it. */
const maxNodes = 100;
const certificateForm =
  /^-----BEGIN CERTIFICATE-----\n[\w+/=\n]{1,2000}-----END CERTIFICATE-----\n$/;

/** Null for anything else, because the text becomes a file that GlusterFS reads. */
function parseTrust(text: string): StorageTrust | null {
  try {
    const { serial, tls, certificates } = JSON.parse(text) as StorageTrust;
    const nodes = Object.entries(certificates);
    const isValid =
      Number.isSafeInteger(serial) &&
      typeof tls === 'boolean' &&
      nodes.length <= maxNodes &&
      nodes.every(
        ([ip, nodeCertificates]) =>
          isIp(ip) && nodeCertificates.every((each) => certificateForm.test(each)),
      );
    return isValid ? { serial, tls, certificates } : null;
  } catch {
    return null;
  }
}

/** Whether the caller is a server of the cluster that takes this one in, or may be the first one. */
export async function mayRecruit(
  caller: Ip | null,
  { local, storageTls }: Omit<TrustPorts, 'seal'>,
): Promise<boolean> {
  const currentTrust = await storageTls.trust();
  if (currentTrust !== null) return caller !== null && caller in currentTrust.certificates;
  const terms = await readTerms(local);
  const isClosed = (await storageTls.facts())?.isOn === true;
  if (isClosed && terms?.secret != null) return false;
  return terms?.master == null || terms.master === caller;
}

/** One at a time, because glusterd may restart. */
const enqueue = oneAtATime();

/**
 * A server that is in no cluster learns whom its GlusterFS shall trust. With a join secret it takes a
 * sealed list only. Without one it takes the first list, and later ones from the servers on it.
 */
export function takeTrust(query: URLSearchParams, caller: Ip | null, ports: TrustPorts) {
  const trust = parseTrust(query.get('trust') ?? '');
  if (trust === null) return Promise.resolve();
  return enqueue(() => adoptIfAllowed(trust, query.get('seal'), caller, ports));
}

async function adoptIfAllowed(
  trust: StorageTrust,
  offeredSeal: string | null,
  caller: Ip | null,
  ports: TrustPorts,
) {
  const { local, storageTls, seal } = ports;
  const { settings, left } = await localStore(local).recall();
  const ownCertificate = (await storageTls.facts())?.certificate;
  const listsOwn =
    ownCertificate != null && Object.values(trust.certificates).flat().includes(ownCertificate);
  if (settings !== null || left !== null || !listsOwn) return;
  const secret = (await readTerms(local))?.secret ?? null;
  const isAllowed =
    secret === null
      ? await mayRecruit(caller, ports)
      : sealsMatch(seal(secret, trustText(trust)), offeredSeal);
  if (!isAllowed) return;
  // In this order, because a master takes the list for a sign that all is done.
  if (trust.tls) await storageTls.turn(true);
  await storageTls.adopt(trust);
  await storageTls.turn(trust.tls);
}

/** Its time does not tell how much of a guess was right. */
const sealsMatch = (expected: string, offeredSeal: string | null): boolean =>
  offeredSeal?.length === expected.length &&
  timingSafeEqual(Buffer.from(expected, 'latin1'), Buffer.from(offeredSeal, 'latin1'));
