// Finds out whether an rclone remote stores files unencrypted. Remotes can wrap others: a route leads from the
// outermost one to a store.
// Invariant: a remote passes only if each route through it has a crypt remote that encrypts, has the operator's
// `allow_cleartext = true`, or ends on this server. What is not recognised does not pass.
import { isOwnDisk } from './find-mount.ts';
import { type Options, parseRemote, readSections, type Sections } from './rclone-config.ts';

/** A route on which a file would leave this server unencrypted. */
export interface Cleartext {
  readonly why: string;
  /** The innermost section of rclone.conf on that route. */
  readonly store: string;
  /** A name for a new crypt remote, which rclone.conf does not have yet. */
  readonly freeName: string;
}

/** What the outer remotes have shown. */
interface OuterRemotes {
  readonly depth: number;
  readonly store: string;
  readonly isOffSite: boolean;
  /** Why a crypt remote among them hides nothing. */
  readonly flaw: string | null;
}

/**
 * Sends nothing to the store.
 * @param known rclone.conf, if the caller has just read it
 * @throws UserError if rclone is missing, or does not know a remote on the route
 */
export async function findCleartext(remote: string, known?: Sections): Promise<Cleartext | null> {
  const sections = known ?? (await readSections());
  const found = await follow(remote, sections, {
    depth: 0,
    store: '',
    isOffSite: false,
    flaw: null,
  });
  return found && { ...found, freeName: freeName(sections) };
}

async function follow(
  remote: string,
  sections: Sections,
  outer: OuterRemotes,
): Promise<Omit<Cleartext, 'freeName'> | null> {
  const { name, path, options, targets } = parseRemote(remote, sections, outer.depth);
  const { type } = options;
  if (options['allow_cleartext'] === 'true' || type === 'memory') return null;
  const store = name ?? outer.store;
  const flaw = type === 'crypt' ? flawOfCrypt(store, options) : outer.flaw;
  if (type === 'crypt' && flaw === null) return null;
  const isOffSite = outer.isOffSite || options['off_site'] === 'true';
  if (targets.length > 0) {
    const wrappers = { depth: outer.depth + 1, store, isOffSite, flaw };
    const found = await Promise.all(targets.map((target) => follow(target, sections, wrappers)));
    return found.find((each) => each !== null) ?? null;
  }
  // A store at localhost does not count as this server, because it may be a tunnel.
  if (type === 'local' && !isOffSite && (await isOwnDisk(path))) return null;
  return { store, why: flaw ?? `no remote of type crypt wraps "${store}"` };
}

/** An obscured password has 16 bytes more than the password. */
const obscuringBytes = 16;

function flawOfCrypt(name: string, options: Options): string | null {
  const { no_data_encryption = '', password = '', password2 = '' } = options;
  if (!/^(?:0|f|false|)$/i.test(no_data_encryption)) return `"${name}" has no_data_encryption`;
  // On a terminal, "rclone obscure -" reads nothing, and obscures the password "-".
  const lengthOf = (obscured: string) => Buffer.byteLength(obscured, 'base64url') - obscuringBytes;
  // Without a password, rclone ignores the salt, and its key is all zeros.
  return lengthOf(password) > 1 || (lengthOf(password) === 1 && lengthOf(password2) > 1)
    ? null
    : `the password of "${name}" is empty or one character, such as "-"`;
}

function freeName(sections: Sections, count = 1): string {
  const name = count === 1 ? 'vault' : `vault${count}`;
  return name in sections ? freeName(sections, count + 1) : name;
}
