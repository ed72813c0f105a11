/*
 * A record is JSON that is stored, or sent to another node. Its schema is its only declaration, and
 * `RecordOf` gives its type.
 *
 * Invariant: a schema accepts what every other release writes. So a field that was added later is
 * optional, a `word` takes any text, and unknown fields stay.
 */
import { z } from 'zod';
import type { Ip } from './ip.ts';

/** Whether a value is such a record. The value stays as it is, with all that other releases add. */
export type RecordSchema<T> = (value: unknown) => value is T;

export type RecordOf<Schema> = Schema extends RecordSchema<infer T> ? T : never;

/** The type of a part of a record, from the function that makes its schema. */
export type ValueOf<Make extends () => z.ZodType> = Stored<z.infer<ReturnType<Make>>>;

/** Marks a field whose type is declared elsewhere, and stays as it is. */
interface Declared<T> {
  readonly declaredAs: T;
}

/** As JSON has it: nothing is `undefined`. Records are cached, so nobody may change one. */
export type Stored<T> =
  T extends Declared<infer Type>
    ? Type
    : T extends object
      ? { readonly [Key in keyof T]: Stored<Exclude<T[Key], undefined>> }
      : T;

/** @param make is called at the first use, because most processes read few kinds of record */
export function schemaOf<T>(make: () => z.ZodType<T>): RecordSchema<Stored<T>> {
  let schema: z.ZodType | undefined;
  return (value): value is Stored<T> => {
    schema ??= make();
    return schema.safeParse(value).success;
  };
}

export const recordOf = <Shape extends z.ZodRawShape>(fields: () => Shape) =>
  schemaOf(() => z.object(fields()));

const text = z.string();
const anything = z.unknown().optional();
const trusted = <T>(schema: z.ZodType) => schema as z.ZodType<Declared<T>>;

/** The usual kinds of field. */
export const field = {
  text,
  textOrNull: text.nullable(),
  texts: z.array(text),
  ip: trusted<Ip>(text),
  ips: trusted<readonly Ip[]>(z.array(text)),
  number: z.number(),
  numberOrNull: z.number().nullable(),
  flag: z.boolean(),
  object: <Shape extends z.ZodRawShape>(fields: Shape) => z.object(fields),
  list: <Shape extends z.ZodRawShape>(fields: Shape) => z.array(z.object(fields)),
  map: <Value extends z.ZodType>(values: Value) => z.record(text, values),
  record: <T>(schema: RecordSchema<T>) => trusted<T>(z.custom(schema)),
  /** Gives a schema a narrower type than it checks. */
  trusted,
  /** One of a few words. Any text passes, because another release may know more of them. */
  word: <Word extends string>() => trusted<Word>(text),
  /** An object whose type is declared elsewhere. Only these of its fields are checked. */
  partOf: <T>(fields: { readonly [Key in keyof T]?: z.ZodType } = {}) =>
    trusted<T>(z.object(fields as z.ZodRawShape)),
  /** An optional field that is not checked, so that another form of it does not void the record. */
  extra: <T>() => trusted<T>(anything).optional(),
};
