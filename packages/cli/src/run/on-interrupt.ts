import { detachChildren, interruptChildren } from '@krillmanager/host';

/**
 * For the time of a plan. A second signal ends the process at once.
 * @returns a function that ends the listening
 */
export function onInterrupt(listener: () => void): () => void {
  // Also after this plan, because the next one may have to start a service again.
  detachChildren();
  const onCtrlC = (): void => {
    listener();
    interruptChildren();
  };
  process.once('SIGINT', onCtrlC).once('SIGTERM', listener);
  return () => void process.off('SIGINT', onCtrlC).off('SIGTERM', listener);
}
