import { expect, test } from 'vitest';
import { ReplicasChecker } from './replicas.ts';

test.each([
  ['n3', 'status 404', 'invalid'],
  ['n3', 'timeout', 'unknown'],
  ['n2', 'status 404', 'unknown'],
])('after %s has rejoined, a copy of n3 that only gives “%s” is %s', (target, error, verdict) => {
  const checker = new ReplicasChecker();
  const value = {
    keys: 1,
    nodes: ['n1', 'n2'],
    unread: { n3: error },
    isInDoubt: true,
    differing: 0,
    differences: [],
    within: 1,
  };
  checker.push({
    process: 'nemesis-0',
    type: 'ok',
    f: 'rejoin.start',
    value: { targets: [target] },
    index: 0,
    time: 0,
  });
  checker.push({ process: 'runner', type: 'info', f: 'replicas', value, index: 1, time: 1 });
  expect(checker.finish().verdict).toBe(verdict);
});
