import type { StepEvent } from '@krillmanager/plan';
import { fitItem } from './fit-terminal.ts';
import type { Output } from './write-text.ts';

interface Terminal extends Output {
  readonly isTTY?: boolean;
  readonly columns?: number;
}

interface ProgressView {
  show(event: StepEvent): void;
  end(): void;
}

const frameMs = 200;

/** Shows steps as they happen: one changing line on a terminal, plain lines otherwise. */
export const progressView = (terminal: Terminal): ProgressView =>
  terminal.isTTY === true ? liveView(terminal) : plainView(terminal);

/** Without a terminal, a line that differs from an earlier one only in its counts is printed at most this often. */
const countEveryMs = 30_000;

function plainView(terminal: Terminal): ProgressView {
  const shownAtMs = new Map<string, number>();
  const isDue = (step: number, what: string): boolean => {
    // Removes the counts: numbers between spaces, but not those within an address.
    const words = `${step} ${what.replaceAll(/(?<=^| )\d+(?= )/g, '')}`;
    if (performance.now() - (shownAtMs.get(words) ?? -countEveryMs) < countEveryMs) return false;
    shownAtMs.set(words, performance.now());
    return true;
  };
  return {
    show: (event) => {
      if (event.event === 'started') terminal.write(`${counter(event)} ${event.title} …\n`);
      else if (event.event === 'progress') {
        if (isDue(event.number, event.what)) terminal.write(`${counter(event)}   ${event.what}\n`);
      } else if (event.event === 'failed' || event.tookMs >= 1000) {
        terminal.write(`${resultLine(event, terminal)}\n`);
      }
    },
    end: () => {},
  };
}

function liveView(terminal: Terminal): ProgressView {
  /** Several steps may wait at the same time. The one with the newest message is shown. */
  const runningSteps = new Map<number, string>();
  let sinceMs = 0;
  const draw = (): void => {
    const seconds = ((Date.now() - sinceMs) / 1000).toFixed(0);
    const last = [...runningSteps.values()].at(-1);
    const line = last === undefined ? '' : `${last} … ${seconds} s`;
    terminal.write(`\r\u001b[K${line.slice(0, (terminal.columns ?? 80) - 1)}`);
  };
  const timer = setInterval(draw, frameMs);
  return {
    show: (event) => {
      runningSteps.delete(event.number);
      if (event.event === 'started') {
        runningSteps.set(event.number, `${counter(event)} ${event.title}`);
        sinceMs = Date.now();
      } else if (event.event === 'progress') {
        runningSteps.set(event.number, `${counter(event)} ${event.title}: ${event.what}`);
      } else {
        terminal.write(`\r\u001b[K${resultLine(event, terminal)}\n`);
      }
      draw();
    },
    end: () => {
      clearInterval(timer);
      terminal.write('\r\u001b[K');
    },
  };
}

const counter = ({ number, of }: StepEvent): string =>
  `[${String(number).padStart(String(of).length)}/${of}]`;

type FinishedEvent = StepEvent & { readonly tookMs: number };

function resultLine(event: FinishedEvent, terminal: Terminal): string {
  const mark = event.event === 'done' ? '✓' : '✗';
  const took = `(${(event.tookMs / 1000).toFixed(1)} s)`;
  return fitItem(`${counter(event)} ${mark} `, `${event.title} ${took}`, terminal);
}
