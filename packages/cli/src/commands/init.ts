import { usageError } from '@krillmanager/core';
import type { Options } from '../given-options.ts';
import { initMaster } from '../init/init-master.ts';
import { initSlave, parseMaster } from '../init/init-slave.ts';
import { parseSeconds, parseSlaveIps, requireOneFamily } from '../init/parse-options.ts';
import type { Context } from '../run/context.ts';
import { forbiddingQuestions, needsWizard, runWizard } from '../wizard/run-wizard.ts';

export async function initCommand(context: Context): Promise<number> {
  const { machine, options } = context;
  checkUsage(options);
  machine.requireRoot('krillmanager init');
  if (options.slave !== undefined) return initSlave(context);
  if (options.wizard || (await needsWizard(context))) return runWizard(context);
  return initMaster(context);
}

const slaveOptions = ['master', 'wait'] as const;
const masterOptions = [
  'slaveIps',
  'private',
  'useLetsEncryptStaging',
  'advertise',
  'waitSlaves',
  'config',
  'wizard',
  'allowRevoked',
] as const;

/** Runs before all other checks, for every user. @throws UserError (usage) */
function checkUsage(options: Options): void {
  const { slave } = options;
  if (slave !== undefined && slave !== '1') {
    throw usageError(`--slave=${slave} has no meaning`, 'write --slave=1');
  }
  if (slave === undefined) refuse(options, slaveOptions, 'slaves', 'krillmanager init --slave=1');
  else refuse(options, masterOptions, 'the master', 'there: krillmanager init');
  if (options.wizard) refuseBesideWizard(options);
  const { master, wait, waitSlaves, slaveIps } = options;
  if (master !== undefined) parseMaster(master);
  if (wait !== undefined) parseSeconds('--wait', wait);
  if (waitSlaves !== undefined) parseSeconds('--wait-slaves', waitSlaves);
  if (slaveIps !== undefined) requireOneFamily(parseSlaveIps(slaveIps, []));
}

function refuseBesideWizard(options: Options): void {
  const offendingOptions = forbiddingQuestions(options);
  if (offendingOptions.length === 0) return;
  const flags = offendingOptions.map((name) => (name === 'input' ? '--no-input' : flag(name)));
  throw usageError(`--wizard cannot be used with ${flags.join(', ')}`, 'omit one of them');
}

function refuse(
  options: Options,
  forbiddenOptions: readonly (keyof Options)[],
  audience: string,
  correctCommand: string,
): void {
  const offendingOptions = forbiddenOptions.filter((name) => options[name] !== undefined);
  if (offendingOptions.length === 0) return;
  const verb = offendingOptions.length === 1 ? 'is' : 'are';
  const words = offendingOptions.map(
    (name) => flag(name) + (options[name] === true ? '' : `=${options[name]}`),
  );
  throw usageError(
    `${offendingOptions.map(flag).join(', ')} ${verb} for ${audience}`,
    `${correctCommand} ${words.join(' ')}`,
  );
}

/** e.g. --wait-slaves. */
const flag = (name: string): string =>
  `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
