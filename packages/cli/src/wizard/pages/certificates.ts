import { keyFault } from '@krillmanager/core';
import { askChoice, askText, log } from '../../ask.ts';
import { type Answers, emptyTls } from '../answers.ts';
import type { Ask } from './surroundings.ts';

const isOwn = ({ tls }: Answers): boolean => tls.mode === 'own';

const askPath =
  (key: 'certificate' | 'key', message: string, isLast: boolean): Ask =>
  ({ certificateFault }) => ({
    when: isOwn,
    ask: async (answers) => {
      const { tls } = answers;
      if (tls.mode !== 'own') return answers;
      const withPath = (path: string): Answers => ({ ...answers, tls: { ...tls, [key]: path } });
      const path = await askText({
        message,
        ...(tls[key] === '' ? {} : { default: tls[key] }),
        fault: async (text) =>
          keyFault(`tls.${key}`, text, { tls: { mode: 'own' } }) ??
          (isLast ? await certificateFault(withPath(text)) : null),
      });
      return withPath(path);
    },
  });

export const certificates: readonly Ask[] = [
  ({ isPrivate }) => ({
    when: ({ tls }) => !isPrivate || tls.mode !== 'private',
    ask: async (answers) => {
      // --private also overrides what an existing file or a backup says.
      if (isPrivate) return { ...answers, tls: emptyTls.private };
      const { tls } = answers;
      const ownFiles = {
        name: 'your own files',
        value: 'own' as const,
        description: 'A certificate for all the domain names. When you renew it, it is taken up.',
      };
      const privateCa = {
        name: "from the cluster's own TLS CA",
        value: 'private' as const,
        description:
          'For a trial, or behind a balancer that has a public certificate: validators do not know this TLS CA.',
      };
      const acme = {
        name: "from Let's Encrypt",
        value: 'acme' as const,
        description: 'The cluster gets and renews it. Port 80 has to be open to the world.',
      };
      const mode = await askChoice(
        'Certificates for HTTPS:',
        [acme, ownFiles, privateCa],
        tls.mode,
      );
      return mode === tls.mode ? answers : { ...answers, tls: emptyTls[mode] };
    },
  }),
  () => ({
    when: ({ tls }) => tls.mode === 'acme',
    ask: async (answers) => {
      const { tls } = answers;
      if (tls.mode !== 'acme') return answers;
      log("  The cluster agrees to Let's Encrypt's Subscriber Agreement in your name:");
      log('  https://letsencrypt.org/repository/');
      const email = await askText({
        message: "Your e-mail address, for Let's Encrypt:",
        ...(tls.email === '' ? {} : { default: tls.email }),
        fault: (text) => keyFault('tls.email', text, { tls: { mode: 'acme' } }),
      });
      return { ...answers, tls: { ...tls, email } };
    },
  }),
  () => ({
    when: ({ tls, backup }) => tls.mode === 'acme' && Boolean(backup?.missingDnsHook),
    ask: async (answers) => {
      const dnsHook = answers.backup?.missingDnsHook;
      if (answers.tls.mode !== 'acme' || !dnsHook) return answers;
      const { dnsHook: current, ...tls } = answers.tls;
      const keep = {
        name: 'keep the key',
        value: true,
        description: 'Put the program on each server. No certificate is renewed until then.',
      };
      const drop = {
        name: 'drop the key',
        value: false,
        description: 'Port 80 has to be open to the world.',
      };
      const question = `This server lacks ${dnsHook} of tls.dnsHook:`;
      const isKept = await askChoice(question, [keep, drop], current !== undefined);
      return { ...answers, tls: isKept ? { ...tls, dnsHook } : tls };
    },
  }),
  askPath('certificate', 'File with the certificate, then its chain (PEM):', false),
  askPath('key', 'File with its private key (PEM):', true),
];
