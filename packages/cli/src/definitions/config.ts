import { allRoles } from '@krillmanager/core';
import type { Command } from 'commander';
import { json } from '../common-options.ts';
import type { Add } from './add-command.ts';
import { configurationOptions } from './init-options.ts';

export function addConfig(program: Command, add: Add): void {
  const config = program.command('config').description('show or check the configuration');
  add(
    config,
    'show',
    allRoles,
    [...configurationOptions, json],
    async () => (await import('../commands/config.ts')).configShow,
  ).description('print the values in effect, from flags, environment, file and defaults');
  add(
    config,
    'check',
    allRoles,
    [...configurationOptions, json],
    async () => (await import('../commands/config.ts')).configCheck,
  ).description('check the configuration file, and the files named in it');
  add(
    config,
    'nginx',
    allRoles,
    configurationOptions,
    async () => (await import('../commands/config.ts')).configNginx,
  ).description('print an nginx.conf for a cache without a cluster (publication.mode: caching)');
  add(
    config,
    'schema',
    allRoles,
    [json],
    async () => (await import('../commands/config.ts')).configSchema,
  ).description('JSON Schema of the file');
}
