export { runKrillsync } from './command/command.ts';
