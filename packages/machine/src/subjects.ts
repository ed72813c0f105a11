import { auditSubject } from '@krillmanager/audit/subject';
import { backupSubject } from '@krillmanager/backup/subject';
import { healthSubject } from '@krillmanager/health/subject';
import { logsSubject } from '@krillmanager/logs/subject';
import { roasSubject } from '@krillmanager/roas/subject';
import { storageSubject } from '@krillmanager/storage/subject';
import { tlsSubject } from '@krillmanager/tls/subject';

/** The subjects that have a package. `status` shows their faults in this order. */
export const subjects = [
  healthSubject,
  storageSubject,
  auditSubject,
  roasSubject,
  tlsSubject,
  logsSubject,
  backupSubject,
] as const;
