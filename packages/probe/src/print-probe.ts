import { table } from '@krillmanager/core';
import type { ProbeResult } from './probe.ts';

export function probeText(result: ProbeResult): string {
  const { ok, uri, addresses, problems, notes, validUntil } = result;
  const remarks = [
    ...problems.map((problem) => `  ✗ ${problem}`),
    ...addresses.flatMap((each) =>
      each.problems.map((problem) => `  ✗ ${label(each)}: ${problem}`),
    ),
    ...notes.map((note) => `  ! ${note}`),
    ...addresses.flatMap((each) => each.notes.map((note) => `  ! ${label(each)}: ${note}`)),
  ];
  return [
    `${ok ? '✓ all addresses serve the same' : '✗ not all is well'}  (${uri})`,
    ...(addresses.length > 0 ? ['', ...table(addresses.map(row))] : []),
    ...(validUntil === null ? [] : ['', `  the first manifest expires at ${validUntil}`]),
    ...(remarks.length > 0 ? ['', ...remarks] : []),
    '',
  ].join('\n');
}

type Row = ProbeResult['addresses'][number];

const label = ({ address, transport }: Row): string => `${address} over ${transport}`;

function row(result: Row): readonly string[] {
  const { address, transport, ok, serial, ageSeconds, certificate, ms } = result;
  return [
    ok ? (ms === null ? '!' : '✓') : '✗',
    address,
    transport,
    serial === null ? '' : `serial ${serial}`,
    ageSeconds === null ? '' : `${duration(ageSeconds)} old`,
    certificate === null ? '' : `certificate until ${certificate.notAfter.slice(0, 10)}`,
    ms === null ? '' : times(ms),
  ];
}

const times = ({ total, ...steps }: NonNullable<Row['ms']>): string =>
  [...Object.entries(steps), ['all', total]].map(([step, ms]) => `${step} ${ms} ms`).join(', ');

function duration(seconds: number): string {
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  return `${Math.floor(seconds / 3600)} h`;
}
