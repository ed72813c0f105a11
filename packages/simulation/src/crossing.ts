/** Wraps every call of a port. It can wait, throw before the call, or throw after it. */
export type Crossing = <T>(call: string, through: () => Promise<T>) => Promise<T>;

/** Wraps all methods of the ports. A clock's `now` does not count as a call. */
export function across<P extends object>(ports: P, crossing: Crossing): P {
  const entries = Object.entries(ports).map(([name, port]: [string, unknown]) =>
    typeof port === 'object' && port !== null && !Array.isArray(port)
      ? [name, acrossOne(name, port, crossing)]
      : [name, port],
  );
  return Object.fromEntries(entries) as P;
}

const acrossOne = (name: string, port: object, crossing: Crossing): object =>
  new Proxy(port, {
    get: (target, key) => {
      const member: unknown = Reflect.get(target, key);
      if (typeof member !== 'function') return member;
      const through = (...words: unknown[]): unknown => Reflect.apply(member, target, words);
      if (key === 'now') return through;
      return (...words: unknown[]) =>
        crossing(`${name}.${String(key)}`, async () => through(...words));
    },
  });

/** Calls that only read, by the last part of their name. All others may change something. */
const polls =
  /\.(membership|nodes|services|joinToken|hasAutolock|version|peers|volume|onlineBricks|healPending|state|read|list|named|isActive|facts|status|plainFacts|plainStatus|inspect|isSignedBy|sleep|info|singletons|history|missingImages|copies|family|uuid|isPooled|volumes|trust)$/;

export const changes = (call: string): boolean => !polls.test(call);
