import { expect } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { Lab } from '@krillmanager/testkit/lab';
import { wizardWithoutBgp } from '../harness/cluster.ts';

/** @param data.name of Krill's interface; the wizard proposes no name of the lab */
export async function migrateByWizard(
  lab: Lab,
  archive: string,
  data: { isLive: boolean; hasFile: boolean; name?: string; lacksCa?: boolean },
) {
  const shown = lab.terminal('h1', wizardWithoutBgp, 80);
  await shown.answer('Servers:');
  await shown.shows('Krill:');
  shown.press('down');
  await shown.answer('from another backup');
  await shown.answer('data directory:', archive);
  if (data.isLive) {
    await shown.shows('Is the Krill that made this data off?', 3 * minuteMs);
    shown.press('down');
    await shown.answer('yes, for good');
  }
  if (data.lacksCa) {
    await shown.shows('Your own CAs:', 3 * minuteMs);
    await shown.answer('Your own CAs:');
  }
  await shown.shows("Krill's interface", 3 * minuteMs);
  await shown.answer("Krill's interface", data.name);
  await shown.shows('Certificates');
  // A present file has chosen it already.
  if (!data.hasFile) for (const key of ['down', 'down'] as const) shown.press(key);
  await shown.answer("from the cluster's own TLS CA");
  await shown.answer('Who may');
  // A present file lets all addresses in, and the wizard keeps that.
  if (!data.hasFile) await shown.answer('Their addresses');
  await shown.shows('Go on with this plan?');
  shown.press('enter');
  // The parents of some archives are gone, so their ROAs cannot be verified.
  await shown.shows('Restored', 8 * minuteMs);
  expect(await shown.end()).toBe(0);
}
