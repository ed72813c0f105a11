/** JSON with sorted keys: equal values give equal text. */
export function canonicalJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(',')}]`;
  if (value === null || typeof value !== 'object') return JSON.stringify(value) ?? 'null';
  const entries = Object.entries(value)
    .filter(([, v]) => v !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([k, v]) => `${JSON.stringify(k)}:${canonicalJson(v)}`);
  return `{${entries.join(',')}}`;
}

/**
 * FNV-1a over UTF-16 units, 64 bits, in hex: distinguishes a changed specification from an
 * unchanged one. It protects against accidents only, so core needs no cryptography. The agents
 * compute it at every observation. Two halves of 32 bits are about 20 times as fast as a BigInt.
 */
export function contentHash(value: unknown): string {
  const text = canonicalJson(value);
  const { imul } = Math;
  // With `| 0`, V8 keeps both halves as integers, which doubles the speed.
  let high = 0xcbf29ce4 | 0;
  let low = 0x84222325 | 0;
  for (let at = 0; at < text.length; at += 1) {
    const mixed = low ^ text.charCodeAt(at);
    // The prime is 2 ** 40 + 0x1b3. The carry of its lower part is computed in halves of 16 bits.
    const carried = ((mixed >>> 16) * 0x1b3 + (((mixed & 0xffff) * 0x1b3) >>> 16)) >>> 16;
    high = (imul(high, 0x1b3) + carried + (mixed << 8)) | 0;
    low = imul(mixed, 0x1b3);
  }
  return [high, low].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join('');
}

export const isSameJson = (one: unknown, other: unknown): boolean =>
  canonicalJson(one) === canonicalJson(other);

/** A JSON object, a YAML mapping or a TOML table. */
export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
