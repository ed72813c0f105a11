export * from './annotations.ts';
export type * from './answers.ts';
export * from './client.ts';
export * from './transports.ts';
