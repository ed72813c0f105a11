/*
 * A record is JSON that is stored, or sent to another node. Its schema is its only declaration, and
 * `RecordOf` gives its type.
 *
 * Invariant: a schema accepts what every release has stored, and what the previous and the next one send. So a stored
 * field that was added later is optional, a `word` takes any text, and unknown fields stay.
 *
 * An invalid optional field never reads as healthy, or as a permission:
 * - `orUnknown(x)` drops it. Use it where readers take an absent field for "not known".
 * - `x.optional().catch(value)` replaces it by the cautious value.
 * - `x.optional()` voids the record. Use it where an absent field means "nothing is wrong".
 */
import { z } from 'zod';

export interface RecordSchema<T> {
  /** Null if the value is no such record. Unknown fields, and the order of all fields, stay. */
  readonly parse: (value: unknown) => T | null;
  /** For nesting in another schema. Unlike `parse`, zod's own result has only the known fields. */
  readonly zod: () => z.ZodType<T>;
}

export type RecordOf<Schema> = Schema extends RecordSchema<infer T> ? T : never;

/** The type of an object, from the function that makes its fields. */
export type FieldsOf<Make extends () => z.ZodRawShape> = Stored<
  z.infer<z.ZodObject<ReturnType<Make>>>
>;

/** The type after JSON parsing: no value is `undefined`. It is read-only, because records are cached. */
type Stored<T> = T extends string
  ? T
  : T extends object
    ? { readonly [Key in keyof T]: Stored<Exclude<T[Key], undefined>> }
    : T;

/** @param make is called at the first use, because most processes read few kinds of record */
export function schemaOf<T>(make: () => z.ZodType<T>): RecordSchema<Stored<T>> {
  let schema: z.ZodType | undefined;
  const zod = () => {
    schema ??= make();
    return schema as z.ZodType<Stored<T>>;
  };
  const parse = (value: unknown) => {
    const { success, data } = zod().safeParse(value);
    return success ? (withUnknownFields(data, value) as Stored<T>) : null;
  };
  return { parse, zod };
}

/** zod strips unknown fields. This copies them back from `given` at every depth, and keeps the order of `given`. */
function withUnknownFields(checked: unknown, given: unknown): unknown {
  if (typeof checked !== 'object' || checked === null) return checked;
  if (Array.isArray(checked))
    return checked.map((item, at) => withUnknownFields(item, Object(given)[at]));
  const fields = Object.entries(Object(given)).map(([key, value]) => [
    key,
    Object.hasOwn(checked, key) ? withUnknownFields(Reflect.get(checked, key), value) : value,
  ]);
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}

/** For a record whose loss does no harm: null if the text is missing or damaged. */
export function parseOrNull<T>(text: string | null, schema: RecordSchema<T>): T | null {
  try {
    return schema.parse(JSON.parse(text ?? 'null'));
  } catch {
    return null;
  }
}

export const recordOf = <Shape extends z.ZodRawShape>(fields: () => Shape) =>
  schemaOf(() => z.object(fields()));

const text = z.string();
const ip = text.brand<'Ip'>();

export const field = {
  text,
  textOrNull: text.nullable(),
  texts: z.array(text),
  ip,
  ips: z.array(ip),
  number: z.number(),
  numberOrNull: z.number().nullable(),
  flag: z.boolean(),
  literal: z.literal,
  tuple: z.tuple,
  object: <Shape extends z.ZodRawShape>(fields: Shape) => z.object(fields),
  list: <Shape extends z.ZodRawShape>(fields: Shape) => z.array(z.object(fields)),
  map: <Value extends z.ZodType>(values: Value) => z.record(text, values),
  record: <T>(schema: RecordSchema<T>) => schema.zod(),
  /** One of a few words. Any text passes, because a later release may know more of them. */
  word: <Word extends string>() => text as z.ZodType as z.ZodType<Word>,
  orUnknown: <T>(schema: z.ZodType<T>) => schema.optional().catch(undefined),
};
