/**
 * Validates single RPKI files with rpki-client's file mode, which needs no network (ADR 32). It is
 * a batch:
 * 1. `addTrustAnchor` returns a function that submits files under that anchor. `place` adds the
 *   issuers' certificates and CRLs.
 * 2. `run` validates all submitted files.
 * 3. Each submission has returned a `Verdict`, which can now be called.
 *
 * Invariant: a file that rpki-client does not mention is never taken as valid.
 */

import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { printable } from '@krillmanager/core';
import { isPlainUri, Unverifiable } from '../fetch/published-files.ts';
import { makeDirectory, type Shell } from '../shell.ts';

/** Why rpki-client rejects a file, or null. Call it after `run`. @throws Unverifiable without a verdict */
export type Verdict = () => string | null;

/** Submits a file under one trust anchor. The name's extension gives its type. */
export type Submit = (name: string, der: Buffer) => Verdict;

export type Validator = ReturnType<typeof openValidator>;

/**
 * One run for each trust anchor, because rpki-client takes eight TALs at most. Its output is not
 * always well-formed JSON, so we take single lines. Paths below "_/" are the submitted files.
 */
const script = `PATH=$PATH:/usr/sbin
for tal in *.tal; do
  timeout 1800 xargs rpki-client -d . -t $tal -j -f <$tal.list 2>>errors
done | grep -aE '^.?"(file|validation|error)":'
grep -aE '^rpki-client: (parse file )?_/' errors
echo "last: $(tail -1 errors)"
times`;

export function openValidator(shell: Shell) {
  const fileListByAnchor: string[][] = [];
  const placedUris = new Set<string>();
  let verdicts: ReadonlyMap<string, string | null> = new Map();
  let fileCount = 0;

  const write = (path: string, content: Buffer | string): void =>
    writeWorldReadable(join(shell.directory, path), content);

  const verdictOf =
    (path: string, name: string): Verdict =>
    () => {
      const verdict = verdicts.get(path);
      if (verdict === undefined) throw new Unverifiable(`rpki-client gave no verdict on ${name}`);
      return verdict;
    };

  makeDirectory(shell);
  return {
    /** Puts a certificate or a CRL where rpki-client looks for this URI. Skips an unsafe URI. */
    place(uri: string | undefined, der: Buffer): void {
      if (uri === undefined || placedUris.has(uri) || !isPlainUri(uri)) return;
      placedUris.add(uri);
      write(uri.slice('rsync://'.length), der);
    },

    /** @param uri must be the issuer URI in its children, because rpki-client 9 finds it only by that */
    addTrustAnchor(uri: string, der: Buffer, key: Buffer): Submit {
      const fileList: string[] = [];
      const anchorIndex = fileListByAnchor.push(fileList) - 1;
      write(`${anchorIndex}.tal`, `${uri}\n\n${key.toString('base64')}\n`);
      write(`ta/${anchorIndex}/${basename(uri)}`, der);
      return (name, object) => {
        // Submitted files are numbered, under the made-up host "_".
        const path = `_/${fileCount++}${extname(name)}`;
        write(path, object);
        // Given a URI instead of a path, rpki-client reads each file only when it validates it.
        fileList.push(`rsync://${path}\n`);
        return verdictOf(path, name);
      };
    },

    /** @returns its CPU time in milliseconds */
    async run(): Promise<number> {
      if (fileCount === 0) return 0;
      for (const [anchorIndex, fileList] of fileListByAnchor.entries())
        write(`${anchorIndex}.tal.list`, fileList.join(''));
      const output = await shell.run(script, '');
      verdicts = readVerdicts(output);
      if (verdicts.size === 0) {
        throw new Error(
          `rpki-client fails: ${sanitiseText(/^last: (.*)/m.exec(output)?.[1] ?? output)}`,
        );
      }
      // The script ends with the shell's `times`, which prints CPU times such as "0m1.25s".
      const times = [...output.slice(-100).matchAll(/(\d+)m([\d.]+)s/g)];
      return times.reduce(
        (ms, [, minutes, seconds]) => ms + 1000 * (60 * Number(minutes) + Number(seconds)),
        0,
      );
    },
  };
}

const sanitiseText = (text: string): string => printable(text).slice(0, 200);

function readVerdicts(output: string): ReadonlyMap<string, string | null> {
  // If rpki-client cannot parse a file, the cause appears only on standard error.
  const warnings = [...output.matchAll(/^rpki-client: (_\/[\w.]+): (.*)$/gm)];
  const firstWarningByPath = new Map(warnings.reverse().map(([, path, why]) => [path, why]));
  // rpki-client 8.2 writes "Failed, why", and 9 has a field for that.
  const recordPattern = /"file": "(.*)",\s+"validation": "(.*?)",?(?:\s+"error": "(.*)")?/g;
  const verdicts = new Map<string, string | null>(
    [...output.matchAll(recordPattern)].map(([, path = '', result = '', errorField]) => {
      if (result === 'OK') return [path, null];
      const errorInResult = /, (.*)/.exec(result)?.[1];
      const why = errorField ?? errorInResult ?? firstWarningByPath.get(path) ?? 'it is not valid';
      return [path, sanitiseText(why)];
    }),
  );
  // Such a file gets no record. A relying party's rpki-client refuses it, too.
  for (const [, path = ''] of output.matchAll(/^rpki-client: parse file (\S+): File too large$/gm))
    verdicts.set(path, 'the file is too large');
  return verdicts;
}

/** rpki-client runs as another user, and our umask may be strict. */
function writeWorldReadable(path: string, content: Buffer | string): void {
  makeWorldReadableDirectory(dirname(path));
  writeFileSync(path, content);
  chmodSync(path, 0o644);
}

function makeWorldReadableDirectory(path: string): void {
  if (existsSync(path)) return;
  makeWorldReadableDirectory(dirname(path));
  mkdirSync(path);
  chmodSync(path, 0o755);
}
