import { setTimeout as pause } from 'node:timers/promises';
import { type Clock, minuteMs, until } from '@krillmanager/core';
import { systemClock } from '@krillmanager/host';
import type { CaInfo, KrillApi } from '@krillmanager/krill-api';

/**
 * Removes a parent and adds it again if it no longer certifies the CA's key, as after a key rollover since the backup.
 * Krill would request no certificate, because it believes that it has one. Only removing the parent clears that.
 */
export async function rejoinParents(
  cas: readonly string[],
  api: KrillApi,
  log: (line: string) => void,
  clock: Clock = systemClock,
): Promise<void> {
  for (const ca of cas) {
    for (const { handle: parent } of (await api.ca(ca)).parents) {
      const isLost = await isKeyLost(ca, parent, api);
      if (isLost === null) log(`the parent ${parent} of CA ${ca} does not answer`);
      if (isLost !== true) continue;
      log(`CA ${ca} leaves its parent ${parent}, and joins it again`);
      await rejoin(ca, parent, api, clock);
    }
  }
}

/** Krill lists the parent's certificates only in an exchange in which it has nothing to request. */
const exchanges = 3;

/** Whether the parent lacks a certificate for an active key. Null if it does not answer, or lists no resources. */
async function isKeyLost(ca: string, parent: string, api: KrillApi): Promise<boolean | null> {
  let isListed = false;
  for (let exchange = 0; exchange < exchanges; exchange += 1) {
    const issued = await issuedBy(parent, ca, api);
    if (issued === null) return null;
    if (issued !== undefined && !lacksKey(await api.ca(ca), parent, issued)) return false;
    isListed = issued !== undefined;
  }
  return isListed || null;
}

/**
 * The certificates that the parent has for the CA, after a new exchange. Null if that fails, and
 * undefined if the parent has not listed any resources yet.
 */
async function issuedBy(parent: string, ca: string, api: KrillApi) {
  const poll = async () => (await api.parentStatuses(ca))[parent];
  const before = (await poll())?.last_exchange?.timestamp ?? 0;
  // Krill's timestamps have whole seconds, so the new exchange must fall into a later second to be recognised.
  await pause(Math.min(1000, Math.max(0, (before + 1) * 1000 - Date.now())));
  await api.sync(ca, 'parents');
  for (const untilMs = Date.now() + 2 * minuteMs; Date.now() < untilMs; await pause(300)) {
    const { last_exchange: last, classes = [] } = (await poll()) ?? {};
    if (!last || last.timestamp === before) continue;
    if (last.result !== 'Success') return null;
    if (classes.length === 0) return undefined;
    return classes
      .flatMap((each) => each.issued_certs)
      .map(({ cert }) => Buffer.from(cert, 'base64'));
  }
  return null;
}

function lacksKey(
  { resource_classes: classes }: CaInfo,
  parent: string,
  issued: readonly Buffer[],
) {
  return Object.values(classes)
    .filter(({ parent_handle }) => parent_handle === parent)
    .flatMap(({ keys }) =>
      Object.values(keys).flatMap((phase) => phase.active_key?.incoming_cert.key ?? []),
    )
    .some((key: string) => !issued.some((each) => each.includes(Buffer.from(key, 'base64'))));
}

async function rejoin(ca: string, parent: string, api: KrillApi, clock: Clock): Promise<void> {
  const contact = await api.parent(ca, parent);
  await api.removeParent(ca, parent);
  // Krill adds a parent only if it answers, and does not try again by itself.
  await until(() => api.addParent(ca, parent, contact).then(() => true), {
    clock,
    timeoutMs: 5 * minuteMs,
    everyMs: 10_000,
    failing: () => undefined,
    what: `the parent ${parent} to take CA ${ca} back`,
    hint: 'the CA has left this parent, so its ROAs are not valid: when the parent answers, run "krillmanager restore" with the same or the newest backup',
  });
}
