import { hash } from 'node:crypto';

const minSlots = 1024;
/** Of half a million keys, a new key shares the 48 bits of one with a chance of about 10^-9. */
const fingerprintBytes = 6;

/** Stores keys, each with a number. Half a million names take 13 MB, and 70 MB as text. */
export class KeyTable {
  /** The hash of a key plus 1, or 0 for a free place. */
  #keys = new Float64Array(minSlots);
  #values = new Uint32Array(minSlots);
  size = 0;

  /** @returns false if the key was already there. It then has the new number. */
  set(key: string, value = 0): boolean {
    if (2 * this.size >= this.#keys.length) this.#grow();
    return this.#put(fingerprintOf(key), value);
  }

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  get(key: string): number | undefined {
    const fingerprint = fingerprintOf(key);
    const slot = this.#slotOf(fingerprint);
    return this.#keys[slot] === fingerprint ? this.#values[slot] : undefined;
  }

  #put(fingerprint: number, value: number): boolean {
    const slot = this.#slotOf(fingerprint);
    const isNew = this.#keys[slot] === 0;
    this.#keys[slot] = fingerprint;
    this.#values[slot] = value;
    this.size += Number(isNew);
    return isNew;
  }

  /** The place of the key, or the free place for it. */
  #slotOf(fingerprint: number): number {
    const slots = this.#keys.length;
    let slot = fingerprint % slots;
    while (this.#keys[slot] !== 0 && this.#keys[slot] !== fingerprint) slot = (slot + 1) % slots;
    return slot;
  }

  #grow(): void {
    const [keys, values] = [this.#keys, this.#values];
    this.#keys = new Float64Array(2 * keys.length);
    this.#values = new Uint32Array(2 * keys.length);
    this.size = 0;
    for (const [slot, fingerprint] of keys.entries())
      if (fingerprint !== 0) this.#put(fingerprint, values[slot] ?? 0);
  }
}

const fingerprintOf = (key: string): number =>
  hash('sha1', key, 'buffer').readUIntBE(0, fingerprintBytes) + 1;
