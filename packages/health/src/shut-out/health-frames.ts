import {
  field,
  healthReportSchema,
  parseOrNull,
  type RecordOf,
  type RecordSchema,
  recordOf,
} from '@krillmanager/core';

/** Heartbeats have a fixed size that the previous release relies on. So reports have their own connection. */
export const healthProtocol = 'krillmanager-health';

export type HealthQuestion = RecordOf<typeof questionSchema>;
export const questionSchema = recordOf(() => ({
  askedAt: field.number,
  /** The nodes whose reports the caller lacks, and wants passed on. */
  lacks: field.ips,
}));

export type HealthAnswer = RecordOf<typeof answerSchema>;
export const answerSchema = recordOf(() => ({
  askedAt: field.number,
  reports: field.list({
    ip: field.ip,
    ageMs: field.number.min(0),
    report: field.record(healthReportSchema),
  }),
}));

/** One line of JSON, padded with spaces up to a size. */
export const lineOf = (value: HealthQuestion | HealthAnswer, bytes = 0): string =>
  `${JSON.stringify(value).padEnd(bytes)}\n`;

const maxLineLength = 1_000_000;

/** Cuts a stream into lines. A line that is not valid is left out, so it counts as no answer. */
export function readLines<T>(schema: RecordSchema<T>, onValue: (value: T) => void) {
  let rest = '';
  return (chunk: Buffer): void => {
    const lines = `${rest}${chunk.toString('latin1')}`.split('\n');
    rest = (lines.pop() ?? '').slice(0, maxLineLength);
    for (const value of lines.flatMap((line) => parseOrNull(line, schema) ?? [])) onValue(value);
  };
}
