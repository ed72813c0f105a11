/**
 * Stores the record of a version that is held (not published) because it removes too much. The
 * record is in held.json, and moves to accepted.json when the version is accepted for this node.
 *
 * Invariant: each file is replaced atomically, and an unreadable file counts as missing.
 */

import { existsSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Version } from '@krillmanager/rrdp/rrdp-root';
import { replaceFile } from '../durable.ts';
import { type HeldVersion, parseHoldRecord } from './hold-record.ts';

const heldPath = (stateDir: string): string => join(stateDir, 'held.json');
const acceptedPath = (stateDir: string): string => join(stateDir, 'accepted.json');

function readHoldRecord(path: string): HeldVersion | undefined {
  try {
    return parseHoldRecord(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}

const writeHoldRecord = (path: string, record: HeldVersion): void =>
  replaceFile(path, `${JSON.stringify(record)}\n`);

export const readHeld = (stateDir: string) => readHoldRecord(heldPath(stateDir));
export const readAccepted = (stateDir: string) => readHoldRecord(acceptedPath(stateDir));
export const writeHeld = (stateDir: string, record: HeldVersion) =>
  writeHoldRecord(heldPath(stateDir), record);

export const isHeld = (stateDir: string): boolean => readHeld(stateDir) !== undefined;

/** @returns the accepted version, or undefined if none is held. */
export function accept(stateDir: string): Version | undefined {
  const held = readHeld(stateDir);
  if (!held) return undefined;
  writeHoldRecord(acceptedPath(stateDir), held);
  rmSync(heldPath(stateDir), { force: true });
  return { session: held.session, serial: held.serial };
}

/** A value that changes when a version is accepted for this node. */
export const acceptedStamp = (stateDir: string): number =>
  statSync(acceptedPath(stateDir), { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** Removes the hold record and the acceptance, once clients get the offered version. */
export function clearHeld(stateDir: string): void {
  for (const path of [heldPath(stateDir), acceptedPath(stateDir)]) rmSync(path, { force: true });
}

/**
 * Where the hold record is kept while this node copies from a peer instead of its own source:
 * 1. `parkHold` moves held.json here, because such a node holds nothing that could be accepted.
 * 2. `writeParkedHold` replaces it with the record of the peer whose version is copied.
 * 3. `resumeHold` moves it back, when the node returns to its source.
 *
 * The record is kept because `mayPublish` needs its `interim.base` to recognise a used acceptance.
 */
const parkedPath = (stateDir: string): string => join(stateDir, 'parked-hold.json');

function moveIfPresent(from: string, to: string): void {
  if (existsSync(from)) renameSync(from, to);
}

export const parkHold = (stateDir: string) =>
  moveIfPresent(heldPath(stateDir), parkedPath(stateDir));
export const resumeHold = (stateDir: string) =>
  moveIfPresent(parkedPath(stateDir), heldPath(stateDir));
export const readParkedHold = (stateDir: string) => readHoldRecord(parkedPath(stateDir));

export function writeParkedHold(stateDir: string, record: HeldVersion | undefined): void {
  if (record) writeHoldRecord(parkedPath(stateDir), record);
  else rmSync(parkedPath(stateDir), { force: true });
}
