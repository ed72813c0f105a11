import type { Actions } from '../events/actions.ts';
import { type ActionName, automaticActions } from '../events/automatic-actions.ts';

/** Without budgets. A test sets `isPaused`, and reads `recorded`. */
export function fakeActions(say: (line: string) => unknown = () => undefined) {
  const state = { isPaused: false, recorded: [] as ActionName[] };
  const actions: Actions = {
    permits: (name) => !(state.isPaused && automaticActions[name].isPausable),
    record: (name, text) => {
      state.recorded.push(name);
      say(text);
    },
  };
  return Object.assign(state, actions);
}
