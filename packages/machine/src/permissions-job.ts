import { hourMs } from '@krillmanager/core';
import type { PermissionReport, RepairRequest } from '@krillmanager/host';
import { repairPermissions } from '@krillmanager/host';
import type { Job } from '@krillmanager/tasks';

export const repairPermissionsJob: Job<RepairRequest, PermissionReport, unknown> = {
  name: 'repair-permissions',
  timeoutMs: hourMs,
  isBackground: true,
  run: repairPermissions,
};
