import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals';
import type { Ip, NodeStatus } from '@krillmanager/core';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { httpServer } from '../serve.ts';
import { statusPage } from './status-page.ts';
import { openBrowser } from './testing/browser.ts';
import {
  event,
  first,
  historyOf,
  ips,
  nowMs,
  statusOf,
  third,
  usualHistories,
} from './testing/example-cluster.ts';

const templates = fileURLToPath(new URL('../../../../../templates', import.meta.url));

let browser: Browser;
let server: Server;
let at: string;
/** What the nodes answer; null: nothing. */
let answers: Map<Ip, NodeStatus | null>;
let histories = usualHistories();
let clockMs = nowMs;

beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser?.close());

beforeEach(async () => {
  answers = new Map(ips.map((ip) => [ip, statusOf(ip)]));
  histories = usualHistories();
  clockMs = nowMs;
  const page = statusPage({
    templates,
    nodes: () => ips,
    self: () => first,
    doing: () => 'nothing to do',
    status: async (ip) => answers.get(ip) ?? null,
    history: async (ip) => histories.get(ip) ?? null,
    ownHistory: () => histories.get(first) ?? null,
    clock: {
      now: () => clockMs,
      sleep: async (ms) => void (await sleep(ms, null, { ref: false })),
    },
  });
  server = httpServer(page).listen(0);
  at = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
});
afterEach(() => {
  server.close();
  server.closeAllConnections();
});

/** @returns the page, and what its console said: refused scripts, or files that it lacks */
async function open(options: BrowserContextOptions = {}) {
  const page = await browser.newPage(options);
  const complaints: string[] = [];
  page.on('console', (message) => complaints.push(message.text()));
  page.on('pageerror', (error) => complaints.push(String(error)));
  await page.clock.install();
  await page.goto(at);
  return { page, complaints };
}

const headline = (page: Page) => page.locator('h1').textContent();

test('it goes on by itself while people look at it', async () => {
  const { page, complaints } = await open();
  expect(await headline(page)).toBe('All is well');
  answers.set(third, null);
  clockMs += 10_000;
  await page.clock.runFor(10_000);
  await page.getByText('One problem').first().waitFor();
  expect(await page.title()).toBe('One problem · rpki.example.net');
  expect(await page.locator('.problems').textContent()).toContain(
    'See whether the server is up and has a network.',
  );
  expect(complaints).toEqual([]);

  server.close();
  server.closeAllConnections();
  await page.clock.runFor(10_000);
  await page.getByText('This node does not answer any more.').waitFor();
  await page.close();
});

test('the tab of a dead node says so, also in the background', async () => {
  const { page } = await open();
  await page.evaluate("Object.defineProperty(document, 'hidden', { value: true })");
  server.close();
  server.closeAllConnections();
  await page.clock.runFor(10_000);
  await page.getByText('This node does not answer any more.').waitFor();
  expect(await page.title()).toBe('No answer · rpki.example.net');
  expect(await page.locator('link').getAttribute('href')).toContain('c53030');
  await page.close();
});

test('it works without JavaScript', async () => {
  const { page } = await open({ javaScriptEnabled: false });
  expect(await page.locator('tbody tr').count()).toBe(3);
  expect(await page.locator('meta[http-equiv=refresh]').getAttribute('content')).toBe('10');
  await page.close();
});

const attack = `"'><img src=x onerror="window.got=1"></style></script><script>window.got=1</script>`;

test('nothing that a name or a log line contains becomes markup', async () => {
  const own = statusOf(first);
  answers.set(first, {
    ...own,
    problems: [`${attack}; see ${attack}`],
    faults: [{ code: attack, what: attack, todo: `see ${attack}` }],
    notes: [attack],
    release: attack,
    hostname: attack,
    domains: { krill: attack, rrdp: attack, rsync: attack },
  });
  answers.set(ips[1] as Ip, { ...statusOf(ips[1] as Ip), ca: { handle: attack, lacks: 'roas' } });
  histories = new Map([[first, historyOf([event(first, 'problem', [1, null], attack)])]]);
  const { page, complaints } = await open();
  for (const part of ['.problems', '.notes', '.next', '.events', 'dl >> nth=-1', 'header']) {
    expect(await page.locator(part).textContent()).toContain(attack);
  }
  expect(await page.locator('img').count()).toBe(0);
  expect(await page.evaluate('window.got')).toBeUndefined();
  expect(complaints).toEqual([]);
  await page.close();
});

test.each([
  ['a phone', 360],
  ['a laptop', 1200],
  ['a wall', 3840],
])('nothing is cut off on %s', async (_what, width) => {
  answers.set(first, statusOf(first, { hostname: 'a'.repeat(64) }));
  answers.set(third, null);
  const { page } = await open({ viewport: { width, height: 800 } });
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
  await page.close();
});

test('a node has its host name', async () => {
  answers.set(first, statusOf(first, { hostname: 'rpki-a' }));
  const { page } = await open();
  expect(await page.locator('tbody th').allTextContents()).toEqual([
    '10.0.0.1 rpki-a',
    '10.0.0.2 rpki-2 Krill',
    '10.0.0.3 rpki-3',
  ]);
  await page.close();
});
