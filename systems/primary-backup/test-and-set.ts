/**
 * The test-and-set (VM-FT, §2.3) on the arbiter's record. It is the only way for a replica to go live.
 *
 * The record holds the `epoch`, its `primary`, and the in-sync `backup`, if any. With a backup the flag is armed, and
 * either node may ask to continue alone. The first to ask ends the epoch and becomes the primary of the next, without a
 * backup. A request for an epoch that has ended is refused. So each epoch has exactly one primary, and a primary
 * without a backup cannot be replaced, because the record names no other node. The primary arms the flag again once a
 * new backup is in sync.
 *
 * Initially there is no state to lose, so the first node to ask becomes primary.
 */
import type { Json, NodeId } from '../contract.ts';
import { isCount, isObject } from '../../history/json.ts';

export type ArbiterRecord = {
  readonly epoch: number;
  readonly primary: NodeId | null;
  /** The in-sync node that may take over, or null if the flag is not armed. */
  readonly backup: NodeId | null;
};

export const INITIAL_RECORD: ArbiterRecord = { epoch: 0, primary: null, backup: null };

export type ArbiterCommand =
  /** Test-and-set: end `epoch` and make the sender the primary of the next, without a backup. */
  | { readonly type: 'go-live'; readonly epoch: number }
  /** Arm the flag: from now on `backup` may take over from the primary of `epoch`. */
  | { readonly type: 'arm'; readonly epoch: number; readonly backup: NodeId };

/** Returns the updated record if the request is granted, or undefined if it is refused. */
export function tryGrant(
  record: ArbiterRecord,
  from: NodeId,
  arbiterCommand: ArbiterCommand,
): ArbiterRecord | undefined {
  if (arbiterCommand.epoch !== record.epoch) return undefined;
  switch (arbiterCommand.type) {
    case 'go-live': {
      const mayGo = record.primary === null || record.primary === from || record.backup === from;
      return mayGo ? { epoch: record.epoch + 1, primary: from, backup: null } : undefined;
    }
    case 'arm': {
      const mayArm =
        record.primary === from && (record.backup ?? arbiterCommand.backup) === arbiterCommand.backup;
      return mayArm ? { ...record, backup: arbiterCommand.backup } : undefined;
    }
  }
}

export function isArbiterRecord(json: Json | undefined): json is ArbiterRecord {
  if (!isObject(json) || !isCount(json.epoch)) return false;
  return [json.primary, json.backup].every((node) => node === null || typeof node === 'string');
}
