export { agentMain, checkBrickMain } from './main.ts';
