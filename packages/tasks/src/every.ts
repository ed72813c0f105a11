/** Starts a timer of a subject. @returns a function that stops it */
export function every(ms: number, work: () => unknown): () => void {
  const timer = setInterval(work, ms);
  return () => clearInterval(timer);
}
