import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';

/** A page of docs/runbooks. Its lines "Faults:" and "Alerts:" say what it is for. */
export interface Runbook {
  /** The name of its file, without ".md". */
  readonly name: string;
  readonly title: string;
  readonly faults: readonly string[];
  readonly alerts: readonly string[];
  /** Its file, below the directory of the release. */
  readonly manual: string;
  readonly markdown: string;
}

const folder = 'docs/runbooks';

/** @param release the directory of a release */
export async function readRunbooks(release: string): Promise<readonly Runbook[]> {
  const files = (await readdir(join(release, folder))).filter((file) => file.endsWith('.md'));
  return Promise.all(
    files.toSorted().map(async (file) => {
      const manual = join(folder, file);
      const markdown = await readFile(join(release, manual), 'utf8');
      return {
        name: basename(file, '.md'),
        title: /^# (.*)/.exec(markdown)?.[1] ?? file,
        faults: namesAfter('Faults', markdown),
        alerts: namesAfter('Alerts', markdown),
        manual,
        markdown,
      };
    }),
  );
}

function namesAfter(label: string, markdown: string): readonly string[] {
  const paragraph = markdown.split('\n\n').find((each) => each.startsWith(`${label}: `)) ?? '';
  return [...paragraph.matchAll(/`([^`]+)`/g)].map(([, name = '']) => name);
}
