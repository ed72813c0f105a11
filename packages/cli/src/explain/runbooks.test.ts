import { readFileSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { text as textOf } from 'node:stream/consumers';
import { describe, expect, test } from '@jest/globals';
import { faultCodes } from '@krillmanager/core';
import { runProgram } from '../program.ts';
import type { CommandMachine } from '../run/machine.ts';
import { readRunbooks } from './read-runbooks.ts';

const runbooks = await readRunbooks('.');
const alertRules = readFileSync('docs/monitoring/alerts.yml', 'utf8');
const rules = alertRules
  .split('- alert: ')
  .slice(1)
  .map((rule) => ({ alert: rule.split('\n')[0], manual: /manual: "(.*)"/.exec(rule)?.[1] }));

test.each([
  ['faults', Object.entries(faultCodes).map(([code, { manual }]) => `${code} docs/${manual}`)],
  ['alerts', rules.map(({ alert, manual }) => `${alert} ${manual}`)],
] as const)('all %s link to the one runbook that lists them', (kind, links) => {
  const listed = runbooks.flatMap((each) => each[kind].map((name) => `${name} ${each.manual}`));
  expect(listed.toSorted()).toEqual(links.toSorted());
});

test.each(runbooks)('$name has the four sections, and is in the index', (runbook) => {
  const { name, title, markdown } = runbook;
  const sections = markdown.match(/(?<=^## ).*/gm);
  expect(sections).toEqual(['Impact', 'Diagnosis', 'Repair', 'Verification']);
  expect(readFileSync('docs/troubleshooting.md', 'utf8')).toContain(
    `[${title}](runbooks/${name}.md)`,
  );
});

describe('commands', () => {
  /** Those in backticks, in quotes, or on a line of their own, up to a comment, a pipe or a redirection. */
  const commandsIn = (text: string): readonly string[] =>
    text.match(/(?<=(?:[`"]|^ *)krillmanager )[^`"|>#\n]+/gm)?.map((each) => each.trim()) ?? [];

  /** Each command first asks for the server's role or release. This server ends it there, so nothing runs. */
  async function usageErrorOf(command: string): Promise<string | null> {
    const parsed = new Error('parsed');
    const machine = {
      stdout: new PassThrough(),
      stderr: new PassThrough(),
      get role(): never {
        throw parsed;
      },
      release: () => Promise.reject(parsed),
    } as unknown as CommandMachine;
    const error = await runProgram(command.split(' '), machine).catch((each) => each);
    return error === parsed ? null : `${command}: ${error}`;
  }

  test('each alert says how to print its own runbook', () => {
    const named = alertRules.match(/(?<=Runbook: "krillmanager explain )\w+/g) ?? [];
    expect(named.map((name) => `KrillManager${name}`)).toEqual(
      rules.map(({ alert }) => alert).filter((alert) => alert !== 'KrillManagerProblem'),
    );
  });

  test.each(['statsu', 'status --al', 'drain a b', 'restore'])('"%s" fails', async (command) => {
    expect(await usageErrorOf(command)).not.toBeNull();
  });

  test.each([
    ...runbooks.map(({ name, markdown }) => [name, markdown] as const),
    ['the alerts', alertRules],
  ])('those of %s parse', async (_name, text) => {
    // Messages of `status` are quoted as they are, and may name a command without its argument.
    const commands = commandsIn(text.replaceAll(/^```text\n.*?^```$/gms, ''));
    expect(commands).not.toEqual([]);
    expect((await Promise.all(commands.map(usageErrorOf))).filter(Boolean)).toEqual([]);
  });
});

describe('explain', () => {
  /** This machine has only the release's files: no agent, volume or network. */
  async function explain(...words: string[]): Promise<string> {
    const stdout = new PassThrough();
    const release = async () => ({ directory: '.' });
    const machine = { role: 'member', readRunbooks: async () => runbooks, release, stdout };
    expect(await runProgram(['explain', ...words], machine as unknown as CommandMachine)).toBe(0);
    return textOf(stdout.end());
  }

  test('finds the runbook of each code, alert and link', async () => {
    for (const { name, faults, alerts } of runbooks) {
      const shortAlerts = alerts.map((alert) => alert.replace('KrillManager', ''));
      for (const word of [name, ...faults, ...alerts, ...shortAlerts]) {
        expect([word, JSON.parse(await explain(word, '--json')).name]).toEqual([word, name]);
      }
    }
  });

  test('prints text, with a command or a path for each link', async () => {
    const text = await explain('[Node-Down]');
    expect(text).toMatch(/^A NODE IS DOWN\n.*\nIMPACT\n.*\nVERIFICATION\n/s);
    expect(text).toContain('(`krillmanager explain node-cut-off`)');
    expect(text).toContain('(/opt/krillmanager/current/docs/install.md#replace-a-dead-server)');
    expect(text).toMatch(/^1\. Start the server.{40,61}\n {3}\S/m);
    expect(text).not.toMatch(/```|\*\*|\]\(/);
  });

  test('gives the Markdown with --json', async () => {
    expect(JSON.parse(await explain('--json', 'node-down'))).toEqual({
      name: 'node-down',
      title: 'A node is down',
      faults: ['node-down', 'address-taken'],
      alerts: ['KrillManagerNodeDown'],
      manual: 'docs/runbooks/node-down.md',
      markdown: readFileSync('docs/runbooks/node-down.md', 'utf8'),
    });
  });

  test('lists all codes and alerts without an argument', async () => {
    const names = [...Object.keys(faultCodes), ...rules.map(({ alert }) => alert)];
    expect((await explain()).split(/[\s,]+/)).toEqual(expect.arrayContaining(names));
    expect(JSON.parse(await explain('--json')).runbooks).toHaveLength(runbooks.length);
  });

  test.each([
    ['disk-ful', 'did you mean disk-full?'],
    ['KrillManagerNodeDwon', 'did you mean KrillManagerNodeDown?'],
    ['../../README', expect.stringContaining('"krillmanager explain" lists all')],
  ])('refuses %s, and says what to type', async (word, hint) => {
    await expect(explain(word)).rejects.toMatchObject({ exitCode: 2, hint });
  });
});
