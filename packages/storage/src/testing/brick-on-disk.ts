import { execFileSync } from 'node:child_process';
import { linkSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { completeFileOf, directoryLinkTarget, gfidLinkOf, indexOf } from '../brick/brick-layout.ts';

/** Entries without `content` are directories. Parents come first. */
export type Tree = Readonly<
  Record<string, { readonly id: number; readonly content?: string; readonly blames?: string }>
>;

export const gfidOf = (id: number): string =>
  `${id.toString(16).padStart(8, '0')}-0000-0000-0000-000000000001`;

/** A directory with the layout of a complete brick. Setting its attributes needs root. */
export function brickOnDisk(tree: Tree): string {
  const brick = temporaryDirectory();
  mkdirSync(indexOf(brick, 'xattrop'), { recursive: true });
  writeFileSync(completeFileOf(brick), '');
  const entries: Tree = { '.': { id: 0 }, ...tree };
  const linkedIds = new Set<number>();
  let dump = '';
  for (const [path, { id, content, blames }] of Object.entries(entries)) {
    const [entry, gfidLink] = [join(brick, path), gfidLinkOf(brick, gfidOf(id))];
    mkdirSync(dirname(gfidLink), { recursive: true });
    if (content === undefined) {
      mkdirSync(entry, { recursive: true });
      const parent = gfidOf(entries[dirname(path)]?.id ?? 0);
      symlinkSync(path === '.' ? '../../..' : directoryLinkTarget(parent, path), gfidLink);
    } else {
      if (!linkedIds.has(id)) writeFileSync(gfidLink, content);
      linkSync(gfidLink, entry);
    }
    linkedIds.add(id);
    const mark = blames ? `trusted.afr.${blames}=0x000000000000000000000001\n` : '';
    dump += `# file: ${entry}\ntrusted.gfid=0x${gfidOf(id).replaceAll('-', '')}\n${mark}\n`;
  }
  execFileSync('setfattr', ['--restore=-'], { input: dump });
  return brick;
}
