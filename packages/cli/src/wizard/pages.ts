import type { Answers } from './answers.ts';
import type { Page } from './ask-pages.ts';
import { arbiter } from './pages/arbiter.ts';
import { backup } from './pages/backup.ts';
import { certificates } from './pages/certificates.ts';
import { clients } from './pages/clients.ts';
import { domains } from './pages/domains.ts';
import { join } from './pages/join.ts';
import { krill } from './pages/krill.ts';
import { lifetimes } from './pages/lifetimes.ts';
import { ownPublishers } from './pages/own-publishers.ts';
import { servers } from './pages/servers.ts';
import type { Surroundings } from './pages/surroundings.ts';

/** The page to begin with if the command line names the servers. Esc still leads back to them. */
export const afterServers = servers.length;

export const pagesFor = (server: Surroundings): readonly Page<Answers>[] =>
  [
    ...servers,
    ...join,
    backup,
    arbiter,
    ...krill,
    ownPublishers,
    ...domains,
    ...certificates,
    ...clients,
    lifetimes,
  ].map((page) => page(server));
