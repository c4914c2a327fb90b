/** Violations on keys with appends that had no name in earlier releases. */
import { expect, test } from 'vitest';
import { LinearizabilityChecker } from '../../../checkers/linearizable/linearizable.ts';
import type { Op } from '../../../history/op.ts';
import { workloadOf } from '../../../workloads/index.ts';
import { findingsOf } from '../../judge/findings.ts';
import { matchesAnySignature } from '../../judge/findings/finding.ts';
import { withLinearizableAnomalies } from '../../judge/findings/linearizable-kinds.ts';

/** Commas separate operations in sequence, and `&` concurrent ones. */
function historyOf(script: string): Op[] {
  const entries = script.split(', ').flatMap((group) =>
    (['invoke', 'ok'] as const).flatMap((type) =>
      group.split(' & ').map((text, process) => {
        const [f = '', first = '', second] = text.split(' ');
        const value = second === undefined ? first : [first, second];
        return { process, type, f, key: 'k', value: f === 'get' && type === 'invoke' ? null : value };
      }),
    ),
  );
  return entries.map((entry, index) => ({ ...entry, index, time: index }));
}

test.each([
  ['append +a, put old, put x & put y, get old', 'stale read', true],
  ['put old, put x & put y, get old', 'stale read', false],
  ['put 1, put 2, put 12, append +13, get 12+13+13', 'duplicate append', true],
  ['put a, cas a b, append +c, get b+c+c', 'duplicate append', true],
  [
    'put a, cas a b+c, append +c & append +d, append +e & append +f, get b+c+e+f+c+d',
    'no order explains it',
    true,
  ],
])('%s is a %s, and matches the former signature: %s', async (script, kind, matches) => {
  const ops = historyOf(script);
  const workload = workloadOf({ name: 'kv' });
  const options = { workload, timeout: 60_000 };
  const checker = new LinearizabilityChecker(workload.model!, options);
  for (const op of ops) checker.push(op);
  const checks = await withLinearizableAnomalies(
    [await checker.finish()],
    (onOp) => ops.forEach(onOp),
    options,
  );
  const known = new Set(['linearizable: no order explains it']);
  expect(
    findingsOf({ checks }).map((finding) => [finding.kind, matchesAnySignature(finding, known)]),
  ).toEqual([[kind, matches]]);
});
