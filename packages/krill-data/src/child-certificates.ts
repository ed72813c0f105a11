// Finds the child CAs that a bug of Krill 0.16 affects. When Krill unsuspends a child, it issues a new certificate,
// but also keeps the suspended one: a "stale suspension". At the parent's next key rollover or loss of resources,
// Krill then withdraws the valid certificate of the active child. That certificate is "lost".
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { mebibyte, type ResourceSet } from '@krillmanager/core';
import { orWhenMissing } from '@krillmanager/host';
import { z } from 'zod';
import { layout } from './layout.ts';
import { commandPath, readStored } from './stored-json.ts';

/** An active child for whose key Krill still keeps a suspended certificate. */
export interface StaleSuspension {
  readonly child: string;
  /** The bug has struck: a key with a suspended certificate has no issued certificate any more. */
  readonly isLost: boolean;
  /** How many keys the child uses, in all resource classes. */
  readonly keys: number;
  /** How many resource classes the parent has. */
  readonly classes: number;
  readonly certificates: readonly { readonly resources: ResourceSet; readonly expiresMs: number }[];
}

const namedObject = z.object({ name: z.string() });
const certificate = namedObject.extend({
  resources: z.object({ asn: z.string(), ipv4: z.string(), ipv6: z.string() }),
  validity: z.object({ not_after: z.string() }),
});
type Certificate = z.infer<typeof certificate>;
const byName = <T extends z.ZodType>(value: T) => z.record(z.string(), value);

const snapshotFile = z.object({
  version: z.int(),
  children: byName(z.object({ state: z.string().optional(), used_keys: byName(z.unknown()) })),
  resources: byName(
    z.object({
      certificates: z
        .object({
          issued: byName(namedObject).optional(),
          suspended: byName(certificate).optional(),
        })
        .optional(),
    }),
  ),
});

const event = z.object({
  type: z.string(),
  child: z.string().optional(),
  ki: z.string().optional(),
  resource_class_name: z.string().optional(),
  updates: z.unknown().optional(),
});
const commandFile = z.object({ effect: z.object({ events: z.array(event).optional() }) });

const certificateUpdates = z.object({
  issued: z.array(namedObject).default([]),
  unsuspended: z.array(namedObject).default([]),
  removed: z.array(z.string()).default([]),
  suspended: z.array(certificate).default([]),
});

const eventsOfInterest = ['"child_', '"resource_class_added"', '"resource_class_removed"'];

/** About 12,000 children. A longer parse would block the renewal of the locks, and the supervisor would fence Krill. */
const maxMiB = 64;

const keyOf = ({ name }: z.infer<typeof namedObject>): string => name.replace(/\.cer$/, '');

/**
 * Tracks the certificates that one CA has issued, because Krill's API does not show the suspended ones. It loads the
 * CA's snapshot once, and then replays the events of each later command, as Krill does.
 */
export class ChildCertificates {
  readonly #data: string;
  readonly #directory: string;
  /** The mtime of the CA's first command. It changes if the CA is deleted and created again. */
  #createdMs: number | null | undefined;
  #version = 0;
  /** Set once a file exceeds `maxMiB`, so that later calls fail without reading it again. */
  #tooLarge: Error | null = null;
  #classes = new Set<string>();
  readonly #issued = new Set<string>();
  readonly #suspended = new Map<string, Certificate & { readonly inClass: string }>();
  readonly #childByKey = new Map<string, string>();
  readonly #suspendedChildren = new Set<string>();

  constructor(data: string, ca: string) {
    this.#data = data;
    this.#directory = join(layout.cas, ca);
  }

  /** @throws UnknownData */
  async findStale(): Promise<readonly StaleSuspension[]> {
    if (this.#tooLarge !== null) throw this.#tooLarge;
    const first = await orWhenMissing(
      null,
      stat(join(this.#data, commandPath(this.#directory, 0))),
    );
    const createdMs = first?.mtimeMs ?? null;
    if (createdMs !== this.#createdMs) await this.#readSnapshot();
    this.#createdMs = createdMs;
    while (await this.#readCommand()) this.#version += 1;

    const stale: StaleSuspension[] = [];
    for (const [child, used] of Map.groupBy(this.#childByKey, ([, child]) => child)) {
      const keys = used.map(([key]) => key);
      const certificates = keys.flatMap((key) => this.#suspended.get(key) ?? []);
      if (certificates.length === 0 || this.#suspendedChildren.has(child)) continue;
      stale.push({
        child,
        isLost: certificates.some((each) => !this.#issued.has(keyOf(each))),
        keys: keys.length,
        classes: this.#classes.size,
        certificates: certificates.map(({ resources, validity }) => ({
          resources,
          expiresMs: Date.parse(validity.not_after),
        })),
      });
    }
    return stale;
  }

  #requireSmall(file: string, bytes: number): void {
    if (bytes <= maxMiB * mebibyte) return;
    this.#tooLarge = new Error(`${file} is larger than ${maxMiB} MiB`);
    throw this.#tooLarge;
  }

  async #readSnapshot(): Promise<void> {
    const file = join(this.#directory, 'snapshot.json');
    this.#requireSmall(file, (await orWhenMissing(null, stat(join(this.#data, file))))?.size ?? 0);
    const bytes = await orWhenMissing(null, readFile(join(this.#data, file)));
    const snapshot = bytes && readStored(String(bytes), snapshotFile, file);
    for (const each of [this.#issued, this.#suspended, this.#childByKey, this.#suspendedChildren])
      each.clear();
    this.#version = snapshot?.version ?? 0;
    this.#classes = new Set(Object.keys(snapshot?.resources ?? {}));
    for (const [child, { state, used_keys }] of Object.entries(snapshot?.children ?? {})) {
      if (state === 'suspended') this.#suspendedChildren.add(child);
      for (const [key, use] of Object.entries(used_keys))
        if (use !== 'revoked') this.#childByKey.set(key, child);
    }
    for (const [inClass, { certificates }] of Object.entries(snapshot?.resources ?? {})) {
      for (const key of Object.keys(certificates?.issued ?? {})) this.#issued.add(key);
      for (const [key, each] of Object.entries(certificates?.suspended ?? {}))
        this.#suspended.set(key, { ...each, inClass });
    }
  }

  /** @returns false if there is no further command */
  async #readCommand(): Promise<boolean> {
    const file = commandPath(this.#directory, this.#version);
    const bytes = await orWhenMissing(null, readFile(join(this.#data, file)));
    if (bytes === null) return false;
    // Skip other commands without parsing them, because one with many ROAs is large.
    if (!eventsOfInterest.some((each) => bytes.includes(each))) return true;
    this.#requireSmall(file, bytes.length);
    for (const each of readStored(String(bytes), commandFile, file).effect.events ?? [])
      this.#apply(each);
    return true;
  }

  #apply(caEvent: z.infer<typeof event>): void {
    const { type, child = '', ki: keyId = '', resource_class_name: inClass = '' } = caEvent;
    if (type === 'child_certificate_issued') this.#childByKey.set(keyId, child);
    if (type === 'child_key_revoked') this.#revoke(keyId);
    if (type === 'child_suspended') this.#suspendedChildren.add(child);
    if (type === 'child_unsuspended') this.#suspendedChildren.delete(child);
    if (type === 'child_certificates_updated') this.#update(caEvent.updates, inClass);
    if (type === 'child_removed') this.#removeChild(child);
    if (type === 'resource_class_added') this.#classes.add(inClass);
    if (type !== 'resource_class_removed') return;
    this.#classes.delete(inClass);
    for (const [key, each] of this.#suspended) if (each.inClass === inClass) this.#revoke(key);
  }

  /** Mirrors Krill, in its order and with its bug: an `issued` certificate does not remove the suspended one. */
  #update(updates: unknown, inClass: string): void {
    const { issued, unsuspended, removed, suspended } = certificateUpdates.parse(updates);
    for (const each of [...issued, ...unsuspended]) this.#issued.add(keyOf(each));
    for (const each of unsuspended) this.#suspended.delete(keyOf(each));
    for (const key of removed) this.#revoke(key);
    for (const each of suspended) {
      this.#issued.delete(keyOf(each));
      this.#suspended.set(keyOf(each), { ...each, inClass });
    }
  }

  /** Like Krill, this keeps the child's suspended certificates. They matter if the child returns with the same key. */
  #removeChild(child: string): void {
    this.#suspendedChildren.delete(child);
    for (const [key, owner] of this.#childByKey) if (owner === child) this.#childByKey.delete(key);
  }

  #revoke(key: string): void {
    for (const each of [this.#issued, this.#suspended, this.#childByKey]) each.delete(key);
  }
}
