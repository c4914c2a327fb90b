/** Classifies the errors of MongoDB's client library. README.md gives the sources. */
import { shortLine, type Outcome } from '../kit/outcome.ts';
import type { MongoError } from './library.ts';

export const NOT_WRITABLE_PRIMARY = 10_107;
/** The node is not the primary, or is stepping or shutting down. */
const WRONG_NODE = [NOT_WRITABLE_PRIMARY, 13_435, 13_436, 11_600, 11_602, 189, 91];
/** The error codes WriteConflict and NoSuchTransaction. */
const ABORT_CODES = [112, 251];
export const DUPLICATE_KEY = 11_000;

/**
 * The kind of request that had been sent when an error occurred. A `retried write` may have had an earlier attempt with
 * an unknown outcome.
 */
export type RequestStage = 'no effect' | 'commit' | 'write' | 'retried write';

export function outcomeOf(error: MongoError, stage: RequestStage): Outcome {
  const { name, code = 0, codeName, errorLabels = [], message } = error;
  // Errors of the write concern and of the network have other names.
  const isAnswer = name === 'MongoServerError';
  const text = shortLine(isAnswer ? `${code} ${codeName ?? message}` : `${name}: ${message}`);
  const isAborted =
    ABORT_CODES.includes(code) &&
    errorLabels.includes('TransientTransactionError') &&
    !errorLabels.includes('UnknownTransactionCommitResult');
  const hadNoEffect =
    stage === 'no effect' ||
    (stage === 'commit' && isAborted) ||
    (stage === 'write' && code === NOT_WRITABLE_PRIMARY);
  if (!isAnswer || !hadNoEffect) return { kind: 'error', error: text };
  return { kind: WRONG_NODE.includes(code) ? 'refused' : 'declined', error: text };
}
