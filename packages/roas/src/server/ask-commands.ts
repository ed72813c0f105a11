/** Asks Krill for the commands that have changed a CA's ROAs or ASPAs. */
import { Readable } from 'node:stream';
import type { HistoryRecord, KrillApi, PayloadOrder } from '@krillmanager/krill-api';
import type { PayloadCommand } from '../ports.ts';

type Api = Pick<KrillApi, 'history' | 'commandOrder'>;

/** An unpatched Krill reserves memory for all rows that it is asked for. */
const pageRows = 50_000;
const payloadLabel = /^cmd-ca-(roas-updated|aspas-(update|update-existing|remove))$/;

export async function askCommands(api: Api, ca: string): Promise<readonly PayloadCommand[]> {
  let records: readonly HistoryRecord[] = [];
  for (;;) {
    const { total, commands } = await api.history(ca, pageRows, records.length);
    records = records.concat(commands);
    if (records.length >= total || commands.length === 0) break;
  }
  const commandOf = async ({ actor, timestamp, version, summary }: HistoryRecord) => ({
    actor,
    atMs: timestamp,
    version,
    // The summary is preferred: a command's details have every signed object, and cost one more request.
    order: orderIn(summary) ?? (await api.commandOrder(ca, version)),
  });
  const successfulChanges = records.filter(
    ({ summary, effect }) => payloadLabel.test(summary.label) && 'Ok' in effect,
  );
  return Readable.from(successfulChanges).map(commandOf, { concurrency: 4 }).toArray();
}

const roaPattern = / ([\da-f.:]+\/\d+)(?:-(\d+))? => (\d+)(?= |$)/g;

/**
 * Reads "Update ROAs  ADD: 192.0.2.0/24 => 64496 # office  REMOVE: …".
 * @returns null for another command, and if a comment looks like a ROA: the counts differ then
 */
function orderIn({ label, msg, args }: HistoryRecord['summary']): PayloadOrder | null {
  if (label !== 'cmd-ca-roas-updated') return null;
  const matches = [...msg.matchAll(roaPattern)];
  const addedCount = Number(args['added']);
  if (matches.length !== addedCount + Number(args['removed'])) return null;
  const roas = matches.map(({ 0: text, 1: prefix = '', 2: longest, 3: asn, index }, at) => {
    const next = matches[at + 1]?.index;
    const precedesRemovals = next !== undefined && at === addedCount - 1;
    const commentEnd = precedesRemovals ? next - '  REMOVE:'.length : next;
    return {
      asn: Number(asn),
      prefix,
      max_length: longest === undefined ? null : Number(longest),
      comment: msg.slice(index + text.length + ' # '.length, commentEnd),
    };
  });
  const updates = { added: roas.slice(0, addedCount), removed: roas.slice(addedCount) };
  return { type: 'roa_definition_updates', updates };
}
