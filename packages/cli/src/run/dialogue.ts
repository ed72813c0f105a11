import type { Options } from '../given-options.ts';
import { confirm, type SevereAct } from './confirm.ts';
import type { Stream } from './machine.ts';

/** A command's options, its output and its questions. */
export interface Dialogue {
  readonly options: Options;
  /** A line for people, on standard error. */
  readonly log: (line: string) => void;
  /** The result, on standard output: one JSON object for programs, or text for people. */
  readonly print: (result: unknown, text: string) => void;
  /** @throws UserError (exit 3) unless the operator agrees */
  readonly confirm: (act: SevereAct) => Promise<void>;
}

/** JSON.stringify leaves the control characters from DEL on as they are, and some terminals obey them. */
const jsonOf = (result: unknown): string =>
  JSON.stringify(result).replaceAll(
    /\p{Cc}/gu,
    (control) => `\\u00${control.charCodeAt(0).toString(16)}`,
  );

export const dialogueOf = (
  streams: Readonly<Record<'stdout' | 'stderr', Stream>>,
  options: Options,
): Dialogue => ({
  options,
  log: (line) => void streams.stderr.write(`${line}\n`),
  print: (result, text) => void streams.stdout.write(options.json ? `${jsonOf(result)}\n` : text),
  confirm: (act) => confirm(act, options, streams.stderr),
});
