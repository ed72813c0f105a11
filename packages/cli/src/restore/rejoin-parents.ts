import { setTimeout as pause } from 'node:timers/promises';
import {
  type Clock,
  krillTlsName,
  mebibyte,
  minuteMs,
  nginxHealthPort,
  onVolume,
  UserError,
  until,
  type VolumeFiles,
} from '@krillmanager/core';
import { askHttp, systemClock } from '@krillmanager/host';

/** Asks Krill's API below /api/v1/cas/. */
export type AskKrill = <T>(path: string, method?: string, body?: object) => Promise<T>;

/** The needed parts of Krill 0.16's answers. */
interface Ca {
  readonly parents: readonly { readonly handle: string }[];
  readonly resource_classes: Readonly<Record<string, { parent_handle: string; keys: object }>>;
}
interface ParentStatus {
  readonly last_exchange: { readonly timestamp: number; readonly result: unknown } | null;
  readonly classes: readonly { readonly issued_certs: readonly { readonly cert: string }[] }[];
}
interface Contact {
  readonly service_uri: string;
  readonly parent_handle: string;
  readonly child_handle: string;
  readonly id_cert: { readonly base64: string };
}

/**
 * After a key roll, a parent has no certificate for the key in an older backup. Krill then asks for
 * none, because it believes that it has one. It forgets that only together with the parent.
 */
export async function rejoinParents(
  cas: readonly string[],
  ask: AskKrill,
  say: (line: string) => void,
  clock: Clock = systemClock,
): Promise<void> {
  for (const ca of cas) {
    for (const { handle: parent } of (await ask<Ca>(ca)).parents) {
      const isLost = await isKeyLost(ca, parent, ask);
      if (isLost === null) say(`the parent ${parent} of CA ${ca} does not answer`);
      if (isLost !== true) continue;
      say(`CA ${ca} leaves its parent ${parent}, and joins it again`);
      await rejoin(ca, parent, ask, clock);
    }
  }
}

/** Krill lists the parent's certificates only in an exchange in which it has nothing to request. */
const exchanges = 3;

/** Null if the parent does not answer. */
async function isKeyLost(ca: string, parent: string, ask: AskKrill): Promise<boolean | null> {
  let isListed = false;
  for (let exchange = 0; exchange < exchanges; exchange += 1) {
    const issued = await issuedBy(parent, ca, ask);
    if (issued === null) return null;
    if (issued !== undefined && !lacksKey(await ask<Ca>(ca), parent, issued)) return false;
    isListed = issued !== undefined;
  }
  return isListed || null;
}

/**
 * The certificates that the parent has for the CA, after a new exchange. Null if that fails, and
 * undefined if the parent has not listed any resources yet.
 */
async function issuedBy(parent: string, ca: string, ask: AskKrill) {
  const look = async () => (await ask<Record<string, ParentStatus>>(`${ca}/parents`))[parent];
  const before = (await look())?.last_exchange?.timestamp ?? 0;
  // Krill counts whole seconds.
  await pause(Math.min(1000, Math.max(0, (before + 1) * 1000 - Date.now())));
  await ask(`${ca}/sync/parents`, 'POST');
  for (const untilMs = Date.now() + 2 * minuteMs; Date.now() < untilMs; await pause(300)) {
    const { last_exchange: last, classes = [] } = (await look()) ?? {};
    if (!last || last.timestamp === before) continue;
    if (last.result !== 'Success') return null;
    if (classes.length === 0) return undefined;
    return classes
      .flatMap((each) => each.issued_certs)
      .map(({ cert }) => Buffer.from(cert, 'base64'));
  }
  return null;
}

function lacksKey({ resource_classes: classes }: Ca, parent: string, issued: readonly Buffer[]) {
  return Object.values(classes)
    .filter(({ parent_handle }) => parent_handle === parent)
    .flatMap(({ keys }) =>
      Object.values(keys).flatMap((phase) => phase.active_key?.incoming_cert.key ?? []),
    )
    .some((key: string) => !issued.some((each) => each.includes(Buffer.from(key, 'base64'))));
}

async function rejoin(ca: string, parent: string, ask: AskKrill, clock: Clock): Promise<void> {
  const { service_uri, parent_handle, child_handle, id_cert } = await ask<Contact>(
    `${ca}/parents/${parent}`,
  );
  const response = { service_uri, parent_handle, child_handle, id_cert: id_cert.base64, tag: null };
  await ask(`${ca}/parents/${parent}`, 'DELETE');
  // Krill adds a parent only if it answers, and does not try again by itself.
  await until(() => ask(`${ca}/parents`, 'POST', { handle: parent, response }).then(() => true), {
    clock,
    withinMs: 5 * minuteMs,
    everyMs: 10_000,
    failing: () => undefined,
    what: `the parent ${parent} to take CA ${ca} back`,
    hint: 'the CA has left this parent, so its ROAs are not valid: run the restore again when the parent answers',
  });
}

/** @param reach how a request gets to Krill, and proves its right */
export const krillApi =
  (
    origin: string,
    reach: () => Promise<Omit<Parameters<typeof askHttp>[1], 'withinMs'>>,
  ): AskKrill =>
  async (path, method = 'GET', body = undefined) => {
    const answer = await askHttp(`${origin}/api/v1/cas/${path}`, {
      ...(await reach()),
      ...(body && { body: JSON.stringify(body) }),
      method,
      withinMs: 5 * minuteMs,
      largestBytes: 128 * mebibyte,
    });
    const text = answer.body.toString();
    if (answer.status === 200) return text === '' ? null : JSON.parse(text);
    throw new UserError(`Krill refuses ${method} ${path}: ${text.slice(0, 300)}`, {
      hint: 'see "krillmanager logs krill", and run the restore again',
    });
  };

/** On this address, this node's NGINX leads to Krill, wherever it runs. */
export const clustersKrill = (files: VolumeFiles): AskKrill =>
  krillApi(`https://127.0.0.2:${nginxHealthPort}`, async () => ({
    servername: krillTlsName,
    ca: (await files.read(onVolume.authority)) ?? '',
    headers: { authorization: `Bearer ${(await files.read(onVolume.krillToken))?.trim()}` },
  }));
