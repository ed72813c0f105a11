import type { Stream } from '../run/machine.ts';

/** One line on a terminal that says what a command waits for, and counts the seconds. Elsewhere, nothing. */
export function statusLine(terminal: Stream) {
  let timer: NodeJS.Timeout | undefined;
  const erase = (): void => {
    if (timer !== undefined) terminal.write('\r\u001b[K');
  };
  const end = (): void => {
    erase();
    clearInterval(timer);
    timer = undefined;
  };
  return {
    /** It is drawn at once, because busy code delays timers. */
    show: (what: string): void => {
      if (terminal.isTTY !== true) return;
      end();
      const sinceMs = performance.now();
      const draw = (): void => {
        const line = `${what} … ${Math.floor((performance.now() - sinceMs) / 1000)} s`;
        terminal.write(`\r\u001b[K${line.slice(0, (terminal.columns || 80) - 1)}`);
      };
      draw();
      timer = setInterval(draw, 500).unref();
    },
    /** Makes room for a line that stays. The status returns below it. */
    erase,
    end,
  };
}
