/** @returns a function that starts each job when the one before has ended, also if that one failed */
export function oneAtATime(): <Result>(job: () => Promise<Result>) => Promise<Result> {
  let lastJob: Promise<unknown> = Promise.resolve();
  return (job) => {
    const result = lastJob.then(job);
    lastJob = result.catch(() => undefined);
    return result;
  };
}
