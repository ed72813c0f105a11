export { agentMain } from './main.ts';
