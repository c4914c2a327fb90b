/** Wire format of the responses of a service with sessions, shared by nodes and clients. */
import type { Json, Message, NodeId } from '../contract.ts';
import { isObject } from '../../history/json.ts';

/** The state machine's result for a command. Stored in the session, so that a retry gets the same result. */
export type Outcome =
  | { readonly ok: Json }
  /** A cas found a different value. */
  | { readonly mismatch: true }
  | { readonly refused: 'session-expired' | 'stale-request' | 'value-too-large' | 'conflict' };

export type Response =
  | Outcome
  /** The request had no effect and never will. */
  | { readonly refused: 'not-leader'; readonly leader: NodeId | null }
  | { readonly refused: 'overloaded' }
  | { readonly refused: 'bad-request'; readonly why: string }
  /** The request may have taken effect, or still may. */
  | { readonly unknown: 'lost-leadership' };

/** Parses a node's response. Returns `undefined` if it is invalid. */
export function parseResponse(body: Message): Response | undefined {
  if (!isObject(body)) return undefined;
  if (body.ok !== undefined) return { ok: body.ok };
  if (body.mismatch === true) return { mismatch: true };
  if (body.unknown === 'lost-leadership') return { unknown: body.unknown };
  switch (body.refused) {
    case 'not-leader':
      return { refused: body.refused, leader: typeof body.leader === 'string' ? body.leader : null };
    case 'bad-request':
      return { refused: body.refused, why: String(body.why) };
    case 'overloaded':
    case 'session-expired':
    case 'stale-request':
    case 'value-too-large':
    case 'conflict':
      return { refused: body.refused };
    default:
      return undefined;
  }
}
