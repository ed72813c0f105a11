/** What a brick stores to detect a revert. `reverts/judge-stamps.ts` explains them. */
import { field, schemaOf } from '@krillmanager/core';

export type Stamps = Readonly<Record<'own' | 'seen', number>>;

export type StampsByNode = Readonly<Record<string, Stamps>>;

export const stampFields = { own: field.number, seen: field.number };
export const stampsSchema = schemaOf(() => field.map(field.object(stampFields)));
