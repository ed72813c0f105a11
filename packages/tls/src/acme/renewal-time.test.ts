import { describe, expect, test } from '@jest/globals';
import { dayMs, hourMs, minuteMs } from '@krillmanager/core';
import type { AcmeContext, AcmePorts } from './acme-state.ts';
import { fetchRenewalSuggestion } from './order-certificate.ts';
import { nextTry, suggestedRenewal, usualRenewal } from './renewal-time.ts';

describe('a renewal', () => {
  test.each([
    [90, 57, 60],
    [47, 29.7, 31.4],
    [6, 3.8, 4],
  ])(
    'of a certificate of %i days is due when a third is left, or a little earlier',
    (days, earliest, latest) => {
      const lifetime = { notBeforeMs: 0, notAfterMs: days * dayMs };
      for (const chance of [0, 0.5, 1]) {
        const day = usualRenewal(lifetime, chance) / dayMs;
        expect(day).toBeGreaterThanOrEqual(earliest);
        expect(day).toBeLessThanOrEqual(latest);
      }
    },
  );

  test('is in the window that the authority suggests, but never after the end', () => {
    const lifetime = { notBeforeMs: 0, notAfterMs: 90 * dayMs };
    const window = { startMs: 50 * dayMs, endMs: 52 * dayMs };
    expect(suggestedRenewal(lifetime, window, 0.5)).toBe(51 * dayMs);
    const late = { startMs: 95 * dayMs, endMs: 99 * dayMs };
    expect(suggestedRenewal(lifetime, late, 0.5)).toBe(81 * dayMs);
  });
});

describe('if an issuer expires first, on day 30', () => {
  const renewalOf = async (notBeforeMs: number, nowMs: number, renewAtMs: number) => {
    const lifetime = { notBeforeMs, notAfterMs: notBeforeMs + 90 * dayMs };
    const served = { ...lifetime, id: null, names: [], issuerNotAfterMs: 30 * dayMs };
    const ports = { clock: { now: () => nowMs } } as AcmePorts;
    return (await fetchRenewalSuggestion({} as AcmeContext, served, ports, { renewAtMs }))
      .renewAtMs;
  };

  test('a stored renewal comes forward, and a later check does not put it off', async () => {
    expect(await renewalOf(0, dayMs, 60 * dayMs)).toBe(20 * dayMs);
    expect(await renewalOf(0, 20 * dayMs - hourMs, 20 * dayMs)).toBe(20 * dayMs);
  });

  test.each([0, dayMs])(
    'an ACME server that keeps this issuer, and backdates by %i ms, gets no orders in a loop',
    async (backdatedMs) => {
      const orders = [0];
      for (let nowMs = 0; nowMs < 30 * dayMs && orders.length < 100; orders.push(nowMs))
        nowMs = await renewalOf(nowMs - backdatedMs, nowMs, nowMs + 60 * dayMs);
      const pauses = orders.slice(1).map((atMs, at) => atMs - (orders[at] as number));
      expect(Math.min(...pauses)).toBeGreaterThanOrEqual(6 * hourMs);
      expect(orders.length).toBeLessThan(10);
      expect(orders.at(-2)).toBeGreaterThan(29 * dayMs);
    },
  );
});

describe('after a failure, the next try', () => {
  const minutes = (times: number, leftMs: number, notBeforeMs = 0) =>
    nextTry({ times, notBeforeMs }, 0, leftMs, 0) / minuteMs;

  test('waits twice as long each time, up to 6 hours', () => {
    expect([1, 2, 3, 4, 20].map((times) => minutes(times, 30 * dayMs))).toEqual([
      5, 10, 20, 40, 360,
    ]);
  });

  test('does not wait long if the certificate expires soon', () => {
    expect(minutes(20, 8 * hourMs)).toBe(60);
    expect(minutes(20, 0)).toBe(15);
  });

  test('is not before the time that the authority names', () => {
    expect(minutes(1, 30 * dayMs, 2 * dayMs)).toBe(2 * 24 * 60);
  });
});
