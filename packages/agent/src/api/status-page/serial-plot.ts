import type { Ip } from '@krillmanager/core';
import { daySlots, type History, slotMs } from '../../status/history.ts';

// A slot is a 10-minute interval. A node's history has one point, [slot, RRDP serial], for each slot of the last day.

const height = 20;

/** The time that the plots cover: since the oldest serial, and a day at most. */
export function plottedMs(histories: ReadonlyMap<Ip, History>, nowMs: number): number {
  const currentSlot = Math.floor(nowMs / slotMs);
  const ages = [...histories.values()].flatMap(({ serials }) =>
    serials.map(([slot]) => currentSlot - slot),
  );
  return Math.max(0, ...ages.filter((age) => age < daySlots)) * slotMs;
}

/**
 * Draws each node's serials of the last day as an SVG path, `daySlots` wide. All nodes have the same
 * scale, so a node that stays behind shows. The line is broken where the node has no serial, and
 * where a new session begins. A shorter history is stretched, or it would look like a "!".
 */
export function serialPlots(
  histories: ReadonlyMap<Ip, History>,
  nowMs: number,
): ReadonlyMap<Ip, string> {
  const slots = plottedMs(histories, nowMs) / slotMs;
  if (slots === 0) return new Map([...histories.keys()].map((ip) => [ip, '']));
  const firstSlot = Math.floor(nowMs / slotMs) - slots;
  const x = (slot: number): number => round(((slot - firstSlot) / slots) * (daySlots - 1));
  const pointsByNode = new Map(
    [...histories].map(([ip, { serials }]) => [ip, serials.filter(([slot]) => slot >= firstSlot)]),
  );
  const allSerials = [...pointsByNode.values()].flat().map(([, serial]) => serial);
  const [minSerial, maxSerial] = [Math.min(...allSerials), Math.max(...allSerials)];
  const y = (serial: number): number =>
    maxSerial === minSerial
      ? height / 2
      : round(height - ((serial - minSerial) / (maxSerial - minSerial)) * height);
  return new Map(
    [...pointsByNode].map(([ip, points]) => {
      const steps = points.map(([slot, serial], index) => {
        const previousPoint = points[index - 1];
        const continuesLine =
          previousPoint !== undefined &&
          previousPoint[0] === slot - 1 &&
          previousPoint[1] <= serial;
        // "h0" makes a dot of a single point.
        const place = `${x(slot)} ${y(serial)}`;
        return continuesLine ? `L${place}` : `M${place}h0`;
      });
      return [ip, steps.join('')];
    }),
  );
}

const round = (value: number): number => Math.round(value * 10) / 10;
