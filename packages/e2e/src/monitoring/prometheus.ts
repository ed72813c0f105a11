import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';

/** Debian's Prometheus, unpacked by scripts/bootstrap and never installed. */
export const prometheusPrograms = join(
  process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'),
  'krillmanager/prometheus/root/usr/bin',
);

const inDocs = (file: string): string =>
  fileURLToPath(new URL(`../../../../docs/monitoring/${file}`, import.meta.url));
export const alertRules = inDocs('alerts.yml');
export const dashboard = inDocs('dashboard.json');

/** Whether that alert fires for a real release depends on today's date. */
export const exceptOldImages = 'alertname!="KrillManagerImagesOld"';

interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [number, string];
}

export interface Target {
  readonly labels: Readonly<Record<string, string>>;
  readonly health: string;
  readonly lastError: string;
}

/** A Prometheus on this machine, configured as the manual says. */
export class Prometheus {
  readonly #at: string;
  readonly #port: number;
  #process: ChildProcess | null = null;

  constructor(port: number) {
    this.#at = temporaryDirectory();
    this.#port = port;
  }

  /**
   * @param nodes addresses of nodes that know the others
   * @param speed alerts that wait for up to five minutes fire this many times sooner
   */
  start(nodes: readonly string[], speed: 1 | 5 | 100): void {
    const program = join(prometheusPrograms, 'prometheus');
    if (!existsSync(program)) throw new Error(`no ${program}: run scripts/bootstrap`);
    const discovery = nodes.map((ip) => ({
      url: `http://${ip}:9655/targets`,
      refresh_interval: '10s',
    }));
    const rules = join(this.#at, 'alerts.yml');
    const shorten = (_: string, minutes: string) => `for: ${(60_000 * Number(minutes)) / speed}ms`;
    writeFileSync(rules, readFileSync(alertRules, 'utf8').replaceAll(/for: ([1-5])m$/gm, shorten));
    const configuration = {
      global: {
        scrape_interval: speed === 100 ? '1s' : '10s',
        evaluation_interval: `${10_000 / speed}ms`,
      },
      rule_files: [rules],
      scrape_configs: [{ job_name: 'krillmanager', http_sd_configs: discovery }],
    };
    const file = join(this.#at, 'prometheus.yml');
    writeFileSync(file, JSON.stringify(configuration));
    const started = spawn(
      program,
      [
        `--config.file=${file}`,
        `--storage.tsdb.path=${this.#at}/data`,
        `--web.listen-address=127.0.0.1:${this.#port}`,
        '--log.level=error',
      ],
      { stdio: ['ignore', 'ignore', 'pipe'] },
    );
    // It logs each try to ask a node that is off.
    createInterface(started.stderr).on('line', (line) => {
      if (!line.includes('Unable to refresh target groups')) process.stderr.write(`${line}\n`);
    });
    this.#process = started;
  }

  async stop(): Promise<void> {
    if (this.#process?.exitCode === null) {
      const ended = once(this.#process, 'exit');
      this.#process.kill();
      await ended;
    }
    rmSync(this.#at, { recursive: true, force: true });
  }

  async query(expression: string): Promise<readonly Sample[]> {
    const { result } = await this.#ask<{ result: readonly Sample[] }>(
      `query?${new URLSearchParams({ query: expression })}`,
    );
    return result;
  }

  async targets(): Promise<readonly Target[]> {
    return (await this.#ask<{ activeTargets: readonly Target[] }>('targets')).activeTargets;
  }

  /** The names of the alerts that fired at any moment of the last seconds. */
  async fired(seconds: number, severity = '.*'): Promise<readonly string[]> {
    const alerts = `count by (alertname) (count_over_time(ALERTS{alertstate="firing",severity=~"${severity}",${exceptOldImages}}[${seconds}s]))`;
    return (await this.query(alerts)).map(({ metric }) => metric['alertname'] ?? '').toSorted();
  }

  async #ask<T>(question: string): Promise<T> {
    const answer = await fetch(`http://127.0.0.1:${this.#port}/api/v1/${question}`);
    const { data, error } = (await answer.json()) as { data: T; error?: string };
    if (error !== undefined) throw new Error(`Prometheus: ${error}`);
    return data;
  }
}
