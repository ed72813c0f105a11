// The commands, for the tests on the simulated cluster. The executable begins in main.ts.

export { runJob } from './jobs.ts';
export { runProgram } from './program.ts';
export type { CommandMachine } from './run/machine.ts';
