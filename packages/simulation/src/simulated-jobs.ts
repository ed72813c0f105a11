import { Readable } from 'node:stream';
import { type CommandMachine, runJob } from '@krillmanager/cli';
import { type Ip, rootOnly } from '@krillmanager/core';
import { type Jobs, jobRunner } from '@krillmanager/tasks';
import type { FakeWorld } from './fake-world.ts';
import { simulatedMachine } from './simulated-machine.ts';

/** The agent's jobs, called directly on a server of the simulated cluster. */
export function simulatedJobs(world: FakeWorld, ip: Ip): Jobs {
  const replace = ({ local }: CommandMachine): Partial<CommandMachine> => {
    const source = async () => ({ krill: Readable.from([]), volume: '' });
    return {
      // A command's pause lets all agents act, and this one is acting already.
      clock: world.cluster.clock,
      // A year has over 700 backups. The tests of the command write real archives.
      backupSource: source,
      localBackupSource: source,
      makeBackup: async (file) => {
        await local.write(file, 'a backup', rootOnly);
        return { file, bytes: 8, sha256: '', objects: 0 };
      },
    };
  };
  return jobRunner(async ({ name }, request) => {
    const { machine, close } = simulatedMachine(world, ip, { replace }, async () => 1);
    return runJob(name, request, machine).finally(close);
  });
}
