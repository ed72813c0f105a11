export { type SchedulerPorts, scheduler } from './scheduler.ts';
export { backOff, type Findings, failsAfter, failsAs, seeLog, type Task } from './task.ts';
