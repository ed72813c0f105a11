const rarelyMs = 2000;

/** For progress: passes a line on unless it passed another one a moment ago. */
export function rarely(log: (line: string) => void): typeof log {
  let loggedAt = performance.now();
  return (line) => {
    if (performance.now() - loggedAt < rarelyMs) return;
    loggedAt = performance.now();
    log(line);
  };
}
