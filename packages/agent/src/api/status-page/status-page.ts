import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock, Ip, NodeStatus } from '@krillmanager/core';
import { pageRenderer } from '@krillmanager/host';
import { sharedAnswer } from '@krillmanager/peers/limit-answers';
import type { History } from '../../status/history.ts';
import type { Routes } from '../serve.ts';
import { latestAnswers } from './latest-answers.ts';
import { pageView } from './page-view.ts';

/** Several people may look at the page. */
const cacheMs = 1000;

export interface PagePorts {
  /** The directory of the release's templates. */
  readonly templates: string;
  /** Empty if this server is in no cluster. */
  readonly nodes: () => readonly Ip[];
  readonly self: () => Ip | null;
  /** Null if the node's agent does not answer. */
  readonly status: (ip: Ip) => Promise<NodeStatus | null>;
  readonly history: (ip: Ip) => Promise<History | null>;
  readonly ownHistory: () => History | null;
  readonly doing: () => string;
  readonly clock: Clock;
}

/** A page that shows the whole cluster, made by any of its nodes. */
export function statusPage(ports: PagePorts): Pick<Routes, '/' | '/history'> {
  const { templates, nodes, self, doing, clock } = ports;
  const directory = join(templates, 'status-page');
  const render = pageRenderer(directory);
  const statuses = latestAnswers(ports.status, clock);
  const histories = latestAnswers(ports.history, clock);
  const [style, script] = ['page.css', 'page.js'].map((name) =>
    readFileSync(join(directory, name), 'utf8'),
  ) as [string, string];
  const renderPage = async () => {
    const [answers, nodeHistories] = await Promise.all([statuses(nodes()), histories(nodes())]);
    const view = pageView({
      self: self(),
      doing: doing(),
      nowMs: clock.now(),
      answers,
      histories: nodeHistories,
    });
    const body = render('page.eta', { ...view, style, script });
    return { body, headers: { ...usualHeaders, 'content-security-policy': policy(style, script) } };
  };
  const cachedPage = sharedAnswer(renderPage, clock, cacheMs);
  return {
    '/': async () => ({ status: 200, type: 'text/html; charset=utf-8', ...(await cachedPage()) }),
    '/history': () => ({ status: 200, body: ports.ownHistory() }),
  };
}

const usualHeaders = { 'referrer-policy': 'no-referrer', 'x-content-type-options': 'nosniff' };

/** Only the page's own style and script run, whatever a name or a message contains. */
const policy = (style: string, script: string): string =>
  [
    "default-src 'none'",
    `style-src '${hashOf(style)}'`,
    `script-src '${hashOf(script)}'`,
    "connect-src 'self'",
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ');

const hashOf = (text: string): string =>
  `sha256-${createHash('sha256').update(text).digest('base64')}`;
