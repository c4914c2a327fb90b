import { expect, test } from 'vitest';
import { outcomeOf, type RequestStage } from './outcomes.ts';

const TRANSIENT_LABELS = ['TransientTransactionError'];

test.each<[RequestStage, string, number, readonly string[], string]>([
  ['no effect', 'MongoServerError', 112, TRANSIENT_LABELS, 'declined'],
  ['no effect', 'MongoServerError', 10_107, TRANSIENT_LABELS, 'refused'],
  ['commit', 'MongoServerError', 112, TRANSIENT_LABELS, 'declined'],
  ['commit', 'MongoServerError', 251, TRANSIENT_LABELS, 'declined'],
  ['commit', 'MongoServerError', 251, [], 'error'],
  ['commit', 'MongoServerError', 10_107, ['UnknownTransactionCommitResult'], 'error'],
  ['commit', 'MongoWriteConcernError', 251, TRANSIENT_LABELS, 'error'],
  ['commit', 'MongoNetworkError', 0, TRANSIENT_LABELS, 'error'],
  ['write', 'MongoServerError', 10_107, [], 'refused'],
  ['write', 'MongoWriteConcernError', 10_107, [], 'error'],
  ['write', 'MongoServerError', 11_602, [], 'error'],
  ['retried write', 'MongoServerError', 10_107, [], 'error'],
])(
  'the MongoDB error "%s" (%s %d with labels %j) has the outcome %s',
  (stage, name, code, errorLabels, kind) => {
    expect(outcomeOf(Object.assign(new Error('no'), { name, code, errorLabels }), stage).kind).toBe(kind);
  },
);
