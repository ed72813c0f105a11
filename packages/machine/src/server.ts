import { totalmem } from 'node:os';
import { hourMs } from '@krillmanager/core';
import {
  diskFacts,
  explainUnit,
  inspectPaths,
  installationOf,
  type PermissionReport,
  type RepairRequest,
  readTimeSync,
  repairPermissions,
  runCommand,
  sysctl,
} from '@krillmanager/host';
import type { Job, Jobs } from '@krillmanager/tasks';
import { missingFiles } from '@krillmanager/trial/missing-files';

export const repairPermissionsJob: Job<RepairRequest, PermissionReport, unknown> = {
  name: 'repair-permissions',
  timeoutMs: hourMs,
  isBackground: true,
  run: repairPermissions,
};

/** The operating system, and what is installed on it. */
export const serverAdapters = (jobs: Jobs) => ({
  memoryBytes: totalmem,
  readTimeSync,
  sysctl,
  diskFacts,
  inspectPaths,
  repairPermissions: (request: RepairRequest) => jobs.run(repairPermissionsJob, request),
  explainUnit,
  missingFiles,
  installationOf,
  /** Lines as in /etc/passwd, also from a directory service. Exit code 2: there is no such account. */
  accountsOf: async (ids: readonly string[]): Promise<string> =>
    (await runCommand(['getent', 'passwd', ...ids], { accept: [2] })).stdout,
});
