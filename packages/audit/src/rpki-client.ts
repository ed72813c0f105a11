import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { printable } from '@krillmanager/core';
import { isPlainUri, OutOfReach } from './published-files.ts';
import { makeDirectory, type Shell } from './shell.ts';

/** Why rpki-client rejects a file, or null. Call it after `run`. @throws OutOfReach without a verdict */
export type Verdict = () => string | null;

/** Submits a file below one trust anchor. The name tells its type. */
export type Submit = (name: string, der: Buffer) => Verdict;

export type Validator = ReturnType<typeof openValidator>;

/**
 * One run for each trust anchor, because rpki-client takes eight at most. Its output is not always
 * well-formed JSON, so we take single lines.
 */
const script = `PATH=$PATH:/usr/sbin
for tal in *.tal; do
  timeout 1800 xargs rpki-client -d . -t $tal -j -f <$tal.list 2>>errors
done | grep -aE '^.?"(file|validation|error)":'
grep -a '^rpki-client: _/' errors
echo "last: $(tail -1 errors)"
times`;

/** Collects files for rpki-client's file mode, which needs no network and no manifests (ADR 32). */
export function openValidator(shell: Shell) {
  const lists: string[][] = [];
  const placed = new Set<string>();
  let verdicts: ReadonlyMap<string, string | null> = new Map();
  let files = 0;

  const write = (path: string, content: Buffer | string): void =>
    writeForAll(join(shell.directory, path), content);

  const verdictOf =
    (path: string, name: string): Verdict =>
    () => {
      const verdict = verdicts.get(path);
      if (verdict === undefined) throw new OutOfReach(`rpki-client gave no verdict on ${name}`);
      return verdict;
    };

  makeDirectory(shell);
  return {
    /** Puts a certificate or a CRL where rpki-client looks for this URI. */
    place(uri: string | undefined, der: Buffer): void {
      if (uri === undefined || placed.has(uri) || !isPlainUri(uri)) return;
      placed.add(uri);
      write(uri.slice('rsync://'.length), der);
    },

    /** @param uri as its children name it: rpki-client 9 finds a trust anchor only by that */
    trust(uri: string, der: Buffer, key: Buffer): Submit {
      const list: string[] = [];
      const anchor = lists.push(list) - 1;
      write(`${anchor}.tal`, `${uri}\n\n${key.toString('base64')}\n`);
      write(`ta/${anchor}/${basename(uri)}`, der);
      return (name, object) => {
        const path = `_/${files++}${extname(name)}`;
        write(path, object);
        // With a URI, it reads each file only when it comes to it.
        list.push(`rsync://${path}\n`);
        return verdictOf(path, name);
      };
    },

    /** @returns its CPU time in milliseconds */
    async run(): Promise<number> {
      if (files === 0) return 0;
      for (const [anchor, list] of lists.entries()) write(`${anchor}.tal.list`, list.join(''));
      const output = await shell.run(script, '');
      verdicts = readVerdicts(output);
      if (verdicts.size === 0) {
        throw new Error(`rpki-client fails: ${shown(/^last: (.*)/m.exec(output)?.[1] ?? output)}`);
      }
      const times = [...output.slice(-100).matchAll(/(\d+)m([\d.]+)s/g)];
      return times.reduce((ms, [, m, s]) => ms + 1000 * (60 * Number(m) + Number(s)), 0);
    },
  };
}

const shown = (text: string): string => printable(text).slice(0, 200);

function readVerdicts(output: string): ReadonlyMap<string, string | null> {
  // Of a file that it cannot parse, it tells the cause only on standard error.
  const warnings = [...output.matchAll(/^rpki-client: (_\/[\w.]+): (.*)$/gm)];
  const causes = new Map(warnings.reverse().map(([, path, why]) => [path, why]));
  // rpki-client 8.2 writes "Failed, why", and 9 has a field for that.
  const records = /"file": "(.*)",\s+"validation": "(.*?)",?(?:\s+"error": "(.*)")?/g;
  return new Map(
    [...output.matchAll(records)].map(
      ([, path = '', result = '', error = /, (.*)/.exec(result)?.[1]]) => [
        path,
        result === 'OK' ? null : shown(error ?? causes.get(path) ?? 'it is not valid'),
      ],
    ),
  );
}

/** rpki-client runs as another user, and our umask may be strict. */
function writeForAll(path: string, content: Buffer | string | null): void {
  if (!existsSync(dirname(path))) writeForAll(dirname(path), null);
  if (content === null) mkdirSync(path);
  else writeFileSync(path, content);
  chmodSync(path, content === null ? 0o755 : 0o644);
}
