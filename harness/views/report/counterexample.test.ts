import { expect, test } from 'vitest';
import { SessionChecker } from '../../../checkers/sessions/sessions.ts';
import { runCheckerOnHistory } from '../../../checkers/testing/judge.ts';
import { parseOps } from '../../../checkers/testing/ops.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { counterexampleOf } from './counterexample.ts';

test('the proof of a broken guarantee of sessions is drawn as a counterexample', () => {
  const ops = parseOps('0 0 invoke put x 1\n1 0 ok put x @n1\n2 0 invoke get x\n3 0 ok get x null @n2');
  const checks = [runCheckerOnHistory(new SessionChecker('causal'), ops)] as RunVerdict['checks'];

  expect(counterexampleOf(checks, undefined)).toMatchObject({
    blocked: 2,
    operations: [
      { text: 'put x 1', node: 'n1' },
      { text: 'get x → null', node: 'n2' },
    ],
    proof: { kind: 'own write not seen' },
  });
});
