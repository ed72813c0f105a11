import { expect, test } from '@jest/globals';
import { parseIp } from '../base/ip.ts';
import { mebibyte } from '../base/units.ts';
import { usualSettings } from '../config/service-settings.ts';
import { nginxMemoryBytes, requestLimits } from './request-limits.ts';

const cluster = (nodes: number, limits = {}, settings = {}) => ({
  nodes: Array(nodes).fill(parseIp('10.0.0.1')),
  limits: { ...usualSettings.limits, ...limits },
  krill: { mode: 'repository', settings } as const,
});

test.each([
  [1, {}, 512],
  [3, {}, 448],
  [7, {}, 192],
  [7, { krillMiB: 4096 }, 384],
  [3, { nginxMiB: 128 }, 128],
  [64, {}, 192],
])('each of %i nodes with %j takes %i requests', (nodes, limits, total) => {
  expect(requestLimits(cluster(nodes, limits)).perWorker * 8).toBe(total);
});

test.each([
  [{}, {}, 512],
  [{ nginxMiB: 128 }, {}, 256],
  [{}, { post_limit_rfc8181: 512 * mebibyte }, 920],
])('with %j and %j, NGINX gets %i MiB', (limits, settings, memoryMiB) => {
  expect(nginxMemoryBytes(cluster(3, limits, settings))).toBe(memoryMiB * mebibyte);
});
