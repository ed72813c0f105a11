import type { Metric } from '@krillmanager/core';
// The main module would take 10 MB of each agent's memory, for parts that are not used here.
import Counter from 'prom-client/lib/counter.js';
import Gauge from 'prom-client/lib/gauge.js';
import Registry from 'prom-client/lib/registry.js';

export const metricsType = Registry.PROMETHEUS_CONTENT_TYPE;

/** The metrics in Prometheus' text format. */
export function metricsText(metrics: readonly Metric[]): Promise<string> {
  const registry = new Registry();
  for (const { name, help, samples } of metrics) {
    const known = samples.flatMap(([labels, value]) => (value == null ? [] : [{ labels, value }]));
    if (known.length === 0) continue;
    const labelNames = Object.keys(known[0]?.labels ?? {});
    const options = { name: `krillmanager_${name}`, help, labelNames, registers: [registry] };
    const metric = name.endsWith('_total') ? new Counter(options) : new Gauge(options);
    for (const { labels, value } of known) metric.inc(labels, value);
  }
  return registry.metrics();
}

/** Seconds since 1970; undefined if it is no time. */
export function secondsOf(time: unknown): number | undefined {
  const ms = typeof time === 'string' ? Date.parse(time) : Number.NaN;
  return Number.isNaN(ms) ? undefined : ms / 1000;
}
