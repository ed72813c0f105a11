import { z } from 'zod';

/** Whether a value is such a record. The value stays as it is, with all that other releases add. */
export type RecordSchema<T> = (value: unknown) => value is T;

/** A schema for each required field, and for those optional ones that could do harm. */
type Fields<T> = { readonly [Key in keyof T]: z.ZodType };

/** @param make is called at the first use, because most processes read few kinds of record */
export function schemaOf<T>(make: () => z.ZodType): RecordSchema<T> {
  let schema: z.ZodType | undefined;
  return (value): value is T => {
    schema ??= make();
    return schema.safeParse(value).success;
  };
}

/**
 * The schema of an object. To tolerate other releases, a field that was added later is optional, and
 * one with a few possible words takes any text.
 */
export const recordOf = <T>(fields: () => Fields<T>): RecordSchema<T> =>
  schemaOf(() => z.object(fields() as z.ZodRawShape));

/** The usual kinds of field. */
export const field = {
  text: z.string(),
  textOrNull: z.string().nullable(),
  texts: z.array(z.string()),
  number: z.number(),
  numberOrNull: z.number().nullable(),
  flag: z.boolean(),
  object: (fields: z.ZodRawShape = {}) => z.object(fields),
  list: (fields: z.ZodRawShape = {}) => z.array(z.object(fields)),
  map: (values: z.ZodType) => z.record(z.string(), values),
  record: <T>(schema: RecordSchema<T>) => z.custom(schema),
};
