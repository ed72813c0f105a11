export interface MountEntry {
  /** The kernel's number of this mount. A copy of it in another namespace has another number. */
  readonly id: string;
  readonly mountPoint: string;
  /** The mounted source, e.g. "127.0.0.1:/krillmanager". */
  readonly source: string;
  /** e.g. "fuse.glusterfs" */
  readonly type: string;
  /** "major:minor". The minor number identifies a FUSE connection. */
  readonly device: string;
}

/** The last mount at a path in /proc/self/mountinfo (proc(5)); null if there is none. */
export function mountAt(mountinfo: string, path: string): MountEntry | null {
  const entries = mountinfo
    .split('\n')
    .filter((line) => line !== '')
    .map(parseMount);
  return entries.findLast(({ mountPoint }) => mountPoint === path) ?? null;
}

function parseMount(line: string): MountEntry {
  const [mountFields = '', sourceFields = ''] = line.split(' - ');
  const [id = '', , device = '', , mountPoint = ''] = mountFields.split(' ');
  const [type = '', source = ''] = sourceFields.split(' ');
  return { id, mountPoint: unescapeField(mountPoint), source: unescapeField(source), type, device };
}

/** Spaces, tabs, line ends and backslashes are written as three octal digits. */
const unescapeField = (field: string): string =>
  field.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8)));
