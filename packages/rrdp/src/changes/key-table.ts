import { hash } from 'node:crypto';

const minSlots = 1024;
/** With half a million keys, a new key collides with one of them with a probability of about 10^-9. */
const fingerprintBytes = 6;

/**
 * A compact map from strings to 32-bit numbers: a hash table with linear probing that stores only a
 * 48-bit fingerprint of each key. Half a million URIs take 13 MB, instead of 70 MB as strings.
 */
export class KeyTable {
  /** A free slot has 0. `fingerprintOf` adds 1, so that no fingerprint is 0. */
  #fingerprints = new Float64Array(minSlots);
  #values = new Uint32Array(minSlots);
  size = 0;

  /** @returns whether the key is new. An existing key's value is overwritten. */
  set(key: string, value = 0): boolean {
    if (2 * this.size >= this.#fingerprints.length) this.#grow();
    return this.#put(fingerprintOf(key), value);
  }

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  get(key: string): number | undefined {
    const fingerprint = fingerprintOf(key);
    const slot = this.#slotOf(fingerprint);
    return this.#fingerprints[slot] === fingerprint ? this.#values[slot] : undefined;
  }

  #put(fingerprint: number, value: number): boolean {
    const slot = this.#slotOf(fingerprint);
    const isNew = this.#fingerprints[slot] === 0;
    this.#fingerprints[slot] = fingerprint;
    this.#values[slot] = value;
    this.size += Number(isNew);
    return isNew;
  }

  /** The slot that has this fingerprint, or else the free slot where it belongs. */
  #slotOf(fingerprint: number): number {
    const slots = this.#fingerprints.length;
    let slot = fingerprint % slots;
    while (this.#fingerprints[slot] !== 0 && this.#fingerprints[slot] !== fingerprint)
      slot = (slot + 1) % slots;
    return slot;
  }

  #grow(): void {
    const [fingerprints, values] = [this.#fingerprints, this.#values];
    this.#fingerprints = new Float64Array(2 * fingerprints.length);
    this.#values = new Uint32Array(2 * fingerprints.length);
    this.size = 0;
    for (const [slot, fingerprint] of fingerprints.entries())
      if (fingerprint !== 0) this.#put(fingerprint, values[slot] ?? 0);
  }
}

const fingerprintOf = (key: string): number =>
  hash('sha1', key, 'buffer').readUIntBE(0, fingerprintBytes) + 1;
