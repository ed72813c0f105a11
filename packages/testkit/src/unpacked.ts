import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/** The files of Debian packages that scripts/bootstrap has unpacked under this name. */
export function unpacked(name: string): string {
  const cache = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache');
  const root = join(cache, 'krillmanager', name, 'root');
  if (!existsSync(root)) throw new Error(`no ${root}: run scripts/bootstrap`);
  return root;
}
