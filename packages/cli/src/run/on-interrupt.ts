import { detachChildren, interruptChildren } from '@krillmanager/host';

/**
 * Calls the listener at SIGINT or SIGTERM while a plan runs. A second signal ends the process at once.
 * @returns a function that ends the listening
 */
export function onInterrupt(listener: () => void): () => void {
  // Also after this plan, because the next one may have to start a service again.
  detachChildren();
  const onCtrlC = (): void => {
    listener();
    interruptChildren();
  };
  const stops = [onFirst('SIGINT', onCtrlC), onFirst('SIGTERM', listener)];
  return () => {
    for (const stop of stops) stop();
  };
}

/**
 * Like `process.once`, which cannot be used: it removes its listener before others run, and signal-exit
 * then takes the signal for unhandled, and ends the process.
 * @returns a function that ends the listening
 */
export function onFirst(signal: NodeJS.Signals, listener: () => void): () => void {
  const stop = (): void => void process.off(signal, handle);
  const handle = (): void => {
    queueMicrotask(stop);
    listener();
  };
  process.on(signal, handle);
  return stop;
}
