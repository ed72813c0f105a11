import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import xterm from '@xterm/headless';

interface Size {
  readonly columns: number;
  readonly rows?: number;
}

const keys = {
  enter: '\r',
  escape: '\u001b',
  down: '\u001b[B',
  up: '\u001b[A',
  interrupt: '\u0003',
} as const;
const defaultTimeoutMs = 60_000;
const pollMs = 20;

/** A program in a real terminal, and the screen that a person would see. */
export class Terminal {
  readonly #screen: xterm.Terminal;
  readonly #program: ChildProcessWithoutNullStreams;
  readonly #ended: Promise<number | null>;
  #read = 0;
  /** All that the program wrote, with its control sequences. */
  written = '';

  constructor(
    argv: readonly string[],
    { columns, rows = 50 }: Size,
    env: Readonly<Record<string, string>> = {},
  ) {
    this.#screen = new xterm.Terminal({ cols: columns, rows, allowProposedApi: true });
    const command = argv.map((word) => `'${word.replaceAll("'", `'\\''`)}'`).join(' ');
    // util-linux's `script` makes the terminal. Every Debian has it.
    const inside = `stty cols ${columns} rows ${rows}; exec ${command}`;
    const { PATH = '', HOME = '' } = process.env;
    this.#program = spawn('script', ['--quiet', '--return', '--command', inside, '/dev/null'], {
      env: { PATH, HOME, TERM: 'xterm-256color', LC_ALL: 'C.UTF-8', SHELL: '/bin/sh', ...env },
    });
    this.#program.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.written += text;
      this.#screen.write(text);
    });
    this.#ended = once(this.#program, 'close').then(([code]) => code);
  }

  /** The lines on the screen and those that scrolled away, without empty ones at the end. */
  get text(): string {
    const { active } = this.#screen.buffer;
    const lines = Array.from(
      { length: active.length },
      (_, at) => active.getLine(at)?.translateToString(true) ?? '',
    );
    return lines.join('\n').trimEnd();
  }

  /** Waits until the program has written a text since the last key. */
  async shows(text: string, timeoutMs = defaultTimeoutMs): Promise<void> {
    const until = Date.now() + timeoutMs;
    while (!stripVTControlCharacters(this.written.slice(this.#read)).includes(text)) {
      if (Date.now() > until) throw new Error(`no "${text}" on the screen:\n${this.text}`);
      await pause(pollMs);
    }
  }

  type(text: string): void {
    this.#read = this.written.length;
    this.#program.stdin.write(text);
  }

  press(key: keyof typeof keys): void {
    this.type(keys[key]);
  }

  /** Waits until a question is there, and answers it. */
  async answer(question: string, text = ''): Promise<void> {
    await this.shows(question);
    this.type(`${text}${keys.enter}`);
  }

  /** The program's exit code. */
  async end(): Promise<number | null> {
    const code = await this.#ended;
    await new Promise<void>((resolve) => this.#screen.write('', resolve));
    return code;
  }

  kill(): void {
    this.#program.kill('SIGKILL');
  }
}
