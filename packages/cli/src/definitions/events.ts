import { allRoles } from '@krillmanager/core';
import { type Command, Option } from 'commander';
import { json } from '../common-options.ts';
import type { Add } from './add-command.ts';

export function addEvents(program: Command, add: Add): void {
  const eventOptions = [
    new Option(
      '--since <time>',
      'events since this time: 7d, yesterday, "2026-11-21 20:10" (default: 24h)',
    ),
    new Option('-f, --follow', 'keep printing new events'),
    json,
  ];
  add(
    program,
    'events',
    allRoles,
    eventOptions,
    async () => (await import('../commands/events.ts')).eventsCommand,
  ).description('timeline of all nodes: faults, failovers, automatic actions and commands');
  const duration = new Option(
    '--for <duration>',
    'when it expires: 30m, 1d, up to 7d (default: 2h)',
  );
  add(
    program,
    'pause',
    allRoles,
    [duration, json],
    async () => (await import('../commands/pause.ts')).pauseCommand,
  ).description('suspend automatic repairs on all nodes for a while; failover still works');
  add(
    program,
    'resume',
    allRoles,
    [json],
    async () => (await import('../commands/pause.ts')).resumeCommand,
  ).description('end a pause');
}
