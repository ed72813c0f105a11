const rarelyMs = 2000;

/** For progress: passes a line on unless it passed another one a moment ago. */
export function rarely(say: (line: string) => void): typeof say {
  let saidAt = performance.now();
  return (line) => {
    if (performance.now() - saidAt < rarelyMs) return;
    saidAt = performance.now();
    say(line);
  };
}
