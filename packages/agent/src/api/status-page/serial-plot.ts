import type { Ip } from '@krillmanager/core';
import { daySlots, type History, slotMs } from '../../status/history.ts';

const height = 20;

/**
 * Draws each node's serials of the last day as an SVG path, `daySlots` wide. All nodes have the same
 * scale, so a node that stays behind shows. The line is broken where the node has no serial, and
 * where a new session begins.
 */
export function serialPlots(
  histories: ReadonlyMap<Ip, History>,
  nowMs: number,
): ReadonlyMap<Ip, string> {
  const first = Math.floor(nowMs / slotMs) - daySlots + 1;
  const today = new Map(
    [...histories].map(([ip, { serials }]) => [ip, serials.filter(([slot]) => slot >= first)]),
  );
  const all = [...today.values()].flat().map(([, serial]) => serial);
  const [least, most] = [Math.min(...all), Math.max(...all)];
  const y = (serial: number): number =>
    most === least ? height / 2 : round(height - ((serial - least) / (most - least)) * height);
  return new Map(
    [...today].map(([ip, points]) => {
      const steps = points.map(([slot, serial], at) => {
        const before = points[at - 1];
        const goesOn = before !== undefined && before[0] === slot - 1 && before[1] <= serial;
        // "h0" makes a dot of a single point.
        const place = `${slot - first} ${y(serial)}`;
        return goesOn ? `L${place}` : `M${place}h0`;
      });
      return [ip, steps.join('')];
    }),
  );
}

const round = (value: number): number => Math.round(value * 10) / 10;
