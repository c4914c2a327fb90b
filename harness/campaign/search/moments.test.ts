import { expect, test } from 'vitest';
import { FileTracer } from '../../../nemesis/moments/file-trace.ts';
import { momentText, parseOperation } from '../../../nemesis/moments/moment.ts';
import { planFrom, SMALL_PLAN } from '../workers/fixtures/plans.ts';
import { withFaultAt, candidateMoments } from './moments.ts';
import { findOperationSequences } from '../report/observed.ts';

test('explore --moments tries a crash at each kind of file operation, and again at a common kind that follows a rare one', () => {
  const snapshot = (number: number): string[] => [
    'sync log',
    'sync log',
    'sync log',
    `create ${number}.snap`,
  ];
  const operations = [...snapshot(1), ...snapshot(2), 'rename received to db', ...snapshot(3).slice(2)];
  const tracer = new FileTracer();
  for (const text of operations) tracer.add(parseOperation(text)!, 0);
  const observed = {
    ...findOperationSequences({ n1: tracer.trace }),
    writes: ['write log'],
    features: [],
  };
  expect(candidateMoments(observed).map(momentText)).toEqual([
    'after reply',
    'before sync log',
    'before rename received to db',
    'before sync log following [rename received to db]',
    'before create #.snap following [rename received to db, sync log]',
    'before create #.snap',
    'before sync log following [create #.snap]',
    'after rename received to db',
    'after create #.snap',
    'after sync log',
    'after write log',
  ]);
});

test('explore --moments aims each fault at the node that performed the triggering file operation', () => {
  const { nemesis } = withFaultAt(planFrom(SMALL_PLAN), { when: 'before', operation: 'sync' }, 'torn');
  expect(nemesis).toMatchObject([{ fault: 'power-loss', loses: 'torn', target: 'trigger' }]);
});
