import { expect, test } from 'vitest';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import { GoalsChecker, type Goals } from './goals.ts';

/** One of two operations succeeds, and they cause six messages. The final reads do not count. */
const OPERATIONS = `
  0 0 invoke add 1
  1 0 ok     add 1 @n1
  2 1 invoke add 2
  3 1 fail   add 2`;
const TRAFFIC = `
  4 host info traffic {"messages":6,"types":{"gossip":6}}
  4 host info other {"messages":60}`;
const FINAL_READS = `
  5 runner info   final-reads
  6 0      invoke read
  7 0      ok     read [1] @n1`;
const RUN = OPERATIONS + TRAFFIC + FINAL_READS;

test.each<[goals: Goals, history: string, verdict: string, summary: string, anomalies?: string[]]>([
  [{}, RUN, 'valid', '3 messages per operation'],
  [{}, OPERATIONS, 'valid', 'the plan sets no goals, and the run ended before messages were counted'],
  [{ messagesPerOp: 3 }, RUN, 'valid', '3 messages per operation, within the limit of 3'],
  [
    { messagesPerOp: 2 },
    RUN,
    'invalid',
    '3 messages per operation, over the limit of 2',
    ['messages per operation'],
  ],
  [{ messagesPerOp: 3 }, OPERATIONS, 'unknown', 'messages per operation could not be measured'],
  [{ messagesPerOp: 3 }, TRAFFIC, 'unknown', 'messages per operation could not be measured'],
  [
    { messagesPerOp: 3 },
    `${OPERATIONS}\n4 host info traffic {}`,
    'unknown',
    'messages per operation could not be measured',
  ],
  [
    { availability: 0.5 },
    OPERATIONS + FINAL_READS,
    'valid',
    '50% of all operations succeeded, meeting the required 50%',
  ],
  [
    { availability: 0.6 },
    OPERATIONS + FINAL_READS,
    'invalid',
    '50% of all operations succeeded, below the required 60%',
    ['availability'],
  ],
  [{ availability: 1 }, '0 0 invoke add 1', 'unknown', 'availability could not be measured'],
  [
    { availability: 1, messagesPerOp: 3 },
    OPERATIONS,
    'invalid',
    'messages per operation could not be measured; 50% of all operations succeeded, below the required 100%',
    ['availability'],
  ],
  [
    { stable: { max: 100 } },
    OPERATIONS + FINAL_READS,
    'valid',
    'median propagation time 0 ms; maximum propagation time 0 ms, within the limit of 100 ms',
  ],
])('the goals %j (case %#)', (goals, history, verdict, summary, anomalies) => {
  const result = runCheckerOnHistory(new GoalsChecker(goals), parseOps(history));
  expect([result.verdict, result.summary, result.anomalies?.map(({ kind }) => kind)]).toEqual([
    verdict,
    summary,
    anomalies,
  ]);
});
