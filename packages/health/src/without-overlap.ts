/** For a timer: a call does nothing while the former one runs. It never rejects. */
export function withoutOverlap(work: () => Promise<unknown>, onError = (_error: unknown) => {}) {
  let isRunning = false;
  return async (): Promise<void> => {
    if (isRunning) return;
    isRunning = true;
    await work().catch(onError);
    isRunning = false;
  };
}
