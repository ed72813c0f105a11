import type { Actions } from '../events/actions.ts';
import { type ActionName, automaticActions } from '../events/automatic-actions.ts';

/** Without budgets. A test sets `isPaused`, and reads `recorded`. */
export function fakeActions(log: (line: string) => unknown = () => undefined) {
  const state = { isPaused: false, recorded: [] as ActionName[] };
  const actions: Actions = {
    permits: (name) => !(state.isPaused && automaticActions[name].isPausable),
    record: (name, text) => {
      state.recorded.push(name);
      log(text);
    },
  };
  return Object.assign(state, actions);
}
