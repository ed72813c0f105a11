import { allRoles } from '@krillmanager/core';
import type { Command } from 'commander';
import { configCheck, configNginx, configSchema, configShow } from '../commands/config.ts';
import { json } from '../common-options.ts';
import type { Add } from './add-command.ts';
import { configurationOptions } from './init-options.ts';

export function addConfig(program: Command, add: Add): void {
  const config = program.command('config').description('show or check the configuration');
  add(config, 'show', allRoles, [...configurationOptions, json], configShow).description(
    'print the values in effect, from flags, environment, file and defaults',
  );
  add(config, 'check', allRoles, [...configurationOptions, json], configCheck).description(
    'check the configuration file, and the files named in it',
  );
  add(config, 'nginx', allRoles, configurationOptions, configNginx).description(
    'print an nginx.conf for a cache without a cluster (publication.mode: caching)',
  );
  add(config, 'schema', allRoles, [json], configSchema).description('JSON Schema of the file');
}
