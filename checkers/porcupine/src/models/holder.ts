/**
 * Identifies the requester of a lock operation: the client name, or else the process. The requester is part of the
 * input because the model also needs it for operations of unknown outcome. A history with neither cannot be checked.
 */
import type { Value } from './value.ts';

export interface LockInput {
  readonly f: 'acquire' | 'release';
  readonly key?: string;
  /** The lock holder, if different from the process. Several connections may share a session. */
  readonly client?: string | number;
  readonly process?: string | number;
  readonly value?: Value;
}

export type Holder = string | number;

export function holderOf({ f, client, process }: LockInput): Holder {
  const holder = client ?? process;
  if (holder === undefined) throw new TypeError(`${f}: a lock operation requires a client or process`);
  return holder;
}
