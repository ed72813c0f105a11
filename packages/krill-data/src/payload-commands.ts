/**
 * Reads from a CA's history the commands that have changed its ROAs or ASPAs.
 *
 * A command is stored as its actor, time and order (the requested change), and then its effect. The effect has
 * every signed object, so it may have megabytes for one changed ROA. Only its first line, the result, is needed.
 */
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { readText } from '@krillmanager/host';
import { z } from 'zod';
import { layout } from './layout.ts';
import { listCommands, readCommandHead, readStored } from './stored-json.ts';

const asns = z.array(z.int());
const roas = z.array(
  z.object({
    asn: z.int(),
    prefix: z.string(),
    max_length: z.int().nullish(),
    comment: z.string().nullish(),
  }),
);

const payloadOrder = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('roa_definition_updates'),
    updates: z.object({ added: roas, removed: roas }),
  }),
  z.object({
    type: z.literal('aspas_update'),
    updates: z.object({
      add_or_replace: z.array(z.object({ customer: z.int(), providers: asns })),
      remove: asns,
    }),
  }),
  z.object({
    type: z.literal('aspas_update_existing'),
    customer: z.int(),
    update: z.object({ added: asns, removed: asns }),
  }),
  z.object({ type: z.literal('aspa_remove'), customer: z.int() }),
]);
const payloadTypes = new Set<string>(payloadOrder.options.map(({ shape }) => shape.type.value));

const commandFile = z.object({
  actor: z.string(),
  time: z.string(),
  version: z.int(),
  details: z
    .looseObject({ type: z.string() })
    .transform((order): unknown => (payloadTypes.has(order.type) ? order : null))
    .pipe(payloadOrder.nullable()),
  effect: z.object({ result: z.string() }),
});

/** Matches a command up to its result; two braces complete it. A JSON string has no line break, so none can match. */
const untilResult = /^.*?\n {2}"details": .*?\n {2}"effect": \{\n {4}"result": "\w+"/s;

/** Only those that succeeded, oldest first. @throws UnknownData */
export async function readPayloadCommands(data: string, ca: string) {
  const commands: z.infer<typeof commandFile>[] = [];
  for (const { number, file } of await listCommands(data, join(layout.cas, ca))) {
    const path = `${data}/${file}`;
    const [head] = untilResult.exec(readCommandHead(path)) ?? [];
    commands.push(readStored(head ? `${head}}}` : await readText(path), commandFile, file));
    // Yield to the event loop, so that the CLI can show its progress.
    if (number % 100 === 99) await setImmediate();
  }
  return commands.flatMap(({ actor, time, version, details: order, effect }) =>
    order && effect.result === 'success' ? { actor, atMs: Date.parse(time), version, order } : [],
  );
}
