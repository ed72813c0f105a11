import { describe, expect, test } from '@jest/globals';
import { type HeldUpdate, type Ip, type NodeStatus, parseIp } from '../index.ts';
import { heldTogether } from './held-together.ts';

const [a, b, c] = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp) as [Ip, Ip, Ip];
const held: HeldUpdate = { session: 's', serial: 7, of: 100, removed: 40, points: ['x/'] };
const status = (its?: HeldUpdate) => (its ? { held: its } : {}) as NodeStatus;
const together = (...answers: [Ip, NodeStatus][]) => heldTogether(new Map(answers));

describe('what the nodes hold', () => {
  test('is null if no node holds an update or no node answers', () => {
    expect(together([a, status()])).toBeNull();
  });

  test('is the update that all nodes hold', () => {
    const answers: [Ip, NodeStatus][] = [a, b, c].map((ip) => [ip, status(held)]);
    expect(together(...answers)).toEqual({ update: held, nodes: [a, b, c] });
  });

  test('has the oldest serial and the largest removal', () => {
    const later = { ...held, serial: 9, removed: 41, points: ['y/'] };
    expect(together([a, status(later)], [b, status(held)])).toEqual({
      update: { ...held, removed: 41, points: ['x/', 'y/'] },
      nodes: [a, b],
    });
  });

  test('has the losses of relying parties, also if one node runs an earlier release', () => {
    const loss = (lost: number) => ({ what: 'ROA payloads', lost, of: 90 });
    const [some, more] = [12, 14].map((lost) => ({ ...held, losses: [loss(lost)] }));
    const found = together([a, status(held)], [b, status(some)], [c, status(more)]);
    expect(found?.update).toEqual({ ...held, losses: [loss(14)] });
  });

  test('is an error if the sessions differ', () => {
    const other = { ...held, session: 't' };
    expect(() => together([a, status(held)], [b, status(other)])).toThrow('different sessions');
  });
});
