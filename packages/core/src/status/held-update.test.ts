import { expect, test } from '@jest/globals';
import { describeHeldUpdate, heldFault } from './held-update.ts';

const held = { session: 's', serial: 7, of: 225, removed: 110, points: ['x/', 'y/'] };
const losses = [
  { what: 'ROA payloads', lost: 12, of: 300 },
  { what: 'ASPAs', lost: 0, of: 4 },
];

test('the description of a held update lists the losses of relying parties', () => {
  const rest = 'would vanish, with all of x/ and of 1 more';
  expect(describeHeldUpdate(held)).toBe(`110 of 225 objects ${rest}`);
  expect(describeHeldUpdate({ ...held, losses })).toBe(`12 of 300 ROA payloads ${rest}`);
});

test('its fault begins with what would vanish, and names its end and both ways on', () => {
  const review = { isHarmless: false, losses, points: [], example: '10.0.0.0/8 => 1', waiting: 2 };
  const known = { ...held, review, since: '12:00', endsAt: '12:30', backup: '/b.tgz' };
  expect(heldFault(known, '10.0.0.1')).toEqual({
    code: 'update-held',
    what: '12 of 300 ROA payloads would vanish, such as 10.0.0.0/8 => 1, so serial 7 is held; that delays 2 new or repaired payloads; it is published by itself at 12:30',
    todo: 'if Krill is right, run "krillmanager accept". If not, correct Krill, or restore the last backup from before 12:00: "krillmanager restore /b.tgz" on 10.0.0.1',
  });
});

test('before its review, it says that the loss is not certain', () => {
  expect(heldFault(held, '10.0.0.1').what).toContain('whether they are replaced or invalid');
});
