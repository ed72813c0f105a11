import type { Subject } from '@krillmanager/tasks';
import { acmeTasks } from './tasks/acme.ts';
import { renewCertificates } from './tasks/certificates.ts';
import { followOwnCertificate } from './tasks/own-certificate.ts';
import type { TlsTaskPorts } from './tasks/ports.ts';
import { checkServedCertificate } from './tasks/served-certificate.ts';

export const tlsSubject = {
  tasks: [renewCertificates, followOwnCertificate, acmeTasks, checkServedCertificate],
} satisfies Subject<TlsTaskPorts>;
