export interface Log {
  error(message: string, fields?: object): void;
  warn(message: string, fields?: object): void;
  info(message: string, fields?: object): void;
  debug(message: string, fields?: object): void;
}

export interface TextOutput {
  write(text: string): unknown;
}

const levels = ['error', 'warn', 'info', 'debug'] as const;
export type Level = (typeof levels)[number] | 'silent';

/** @param verbosity number of -v minus number of -q; 0 shows warnings, as in krill-sync. */
export const levelOf = (verbosity: number): Level =>
  verbosity < -1 ? 'silent' : (levels[Math.min(verbosity + 1, 3)] ?? 'silent');

/**
 * Writes one line per message, for people and for cron's mail. A message may contain text from the
 * source. Control characters are replaced, so that it cannot begin a new line or control the
 * terminal.
 */
export function textLog(output: TextOutput, level: Level): Log {
  const maxLevel = level === 'silent' ? -1 : levels.indexOf(level);
  const writerFor = (messageLevel: (typeof levels)[number]) => (message: string) => {
    const isShown = levels.indexOf(messageLevel) <= maxLevel;
    if (isShown) output.write(`krillsync: ${messageLevel}: ${message.replace(/\p{Cc}+/gu, ' ')}\n`);
  };
  return {
    error: writerFor('error'),
    warn: writerFor('warn'),
    info: writerFor('info'),
    debug: writerFor('debug'),
  };
}

const quietMs = 1000;
const everyMs = 200;

/** Shows the progress of a long run in one line on a terminal. A short run shows none. */
export class Progress {
  readonly #output: TextOutput;
  readonly #now: () => number;
  #dueAt: number;
  #isShown = false;

  constructor(output: TextOutput, now = () => performance.now()) {
    this.#output = output;
    this.#now = now;
    this.#dueAt = now() + quietMs;
  }

  show(text: string): void {
    if (this.#now() < this.#dueAt) return;
    this.#dueAt = this.#now() + everyMs;
    this.#isShown = true;
    this.#output.write(`\r\x1b[K${text}`);
  }

  clear(): void {
    if (this.#isShown) this.#output.write('\r\x1b[K');
    this.#isShown = false;
  }
}

/** Only a terminal can replace a line. */
export const progressOn = (output: TextOutput): Progress | undefined =>
  Reflect.get(output, 'isTTY') === true ? new Progress(output) : undefined;
