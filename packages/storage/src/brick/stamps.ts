/**
 * Stamps reveal that a brick's disk was reverted to an older state, as by a VM snapshot. A brick stores two for each
 * peer: its `own`, which only rises, and the peer's as last `seen`. An `own` below the peer's `seen` proves a revert.
 */
import { field, schemaOf } from '@krillmanager/core';

export type Stamps = Readonly<Record<'own' | 'seen', number>>;

export type StampsByNode = Readonly<Record<string, Stamps>>;

export const stampFields = { own: field.number, seen: field.number };
export const stampsSchema = schemaOf(() => field.map(field.object(stampFields)));
