import { hash } from 'node:crypto';

const minSlots = 1024;
/** Of half a million keys, a new key shares the 48 bits of one with a chance of about 10^-9. */
const keyBytes = 6;

/** Stores keys, each with a number. Half a million names take 13 MB, and 70 MB as text. */
export class KeyTable {
  /** The hash of a key plus 1, or 0 for a free place. */
  #keys = new Float64Array(minSlots);
  #values = new Uint32Array(minSlots);
  size = 0;

  /** @returns false if the key was already there. It then has the new number. */
  set(key: string, value = 0): boolean {
    if (2 * this.size >= this.#keys.length) this.#grow();
    return this.#put(shortOf(key), value);
  }

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  get(key: string): number | undefined {
    const short = shortOf(key);
    const at = this.#slotOf(short);
    return this.#keys[at] === short ? this.#values[at] : undefined;
  }

  #put(short: number, value: number): boolean {
    const at = this.#slotOf(short);
    const isNew = this.#keys[at] === 0;
    this.#keys[at] = short;
    this.#values[at] = value;
    this.size += Number(isNew);
    return isNew;
  }

  /** The place of the key, or the free place for it. */
  #slotOf(short: number): number {
    const slots = this.#keys.length;
    let at = short % slots;
    while (this.#keys[at] !== 0 && this.#keys[at] !== short) at = (at + 1) % slots;
    return at;
  }

  #grow(): void {
    const [keys, values] = [this.#keys, this.#values];
    this.#keys = new Float64Array(2 * keys.length);
    this.#values = new Uint32Array(2 * keys.length);
    this.size = 0;
    for (const [at, short] of keys.entries()) if (short !== 0) this.#put(short, values[at] ?? 0);
  }
}

const shortOf = (key: string): number => hash('sha1', key, 'buffer').readUIntBE(0, keyBytes) + 1;
