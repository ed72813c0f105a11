import { describeFault, type Fault } from '@krillmanager/core';

/** The faults of a part of the agent, one a line, each as "TEXT [CODE]". Null if it has none. */
export const problemIn = ({ faults }: { readonly faults: readonly Fault[] }): string | null =>
  faults.map((each) => `${describeFault(each)} [${each.code}]`).join('\n') || null;
