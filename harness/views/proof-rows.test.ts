/**
 * The table and the page of a counterexample have every operation that its explanation cites.
 *
 * @module-tag drawn
 */
import { stripVTControlCharacters } from 'node:util';
import { models } from 'porcupine-ts';
import { expect, test } from 'vitest';
import { twinHistory } from '../../bench/twins/history.ts';
import { TWINS } from '../../bench/twins/stores.ts';
import { LinearizabilityChecker } from '../../checkers/linearizable/linearizable.ts';
import { createModelByName } from '../../checkers/linearizable/models.ts';
import { indicesInText } from '../../checkers/named-operations.ts';
import type { Op } from '../../history/op.ts';
import { caseCount } from '../../testing/same-draws.ts';
import { Explainer } from '../judge/explain/linearizable.ts';
import { randomOps } from '../judge/explain/testing/broken.ts';
import { historyOf } from '../judge/explain/testing/explained.ts';
import type { RunVerdict } from '../store/verdict.ts';
import { counterexampleSection } from './html/violation-sections.ts';
import { counterexampleOf } from './report/counterexample.ts';
import { proofLines } from './terminal/verdict.ts';

/** Returns undefined if the history is valid. */
async function viewsOf(name: string, ops: readonly Op[]) {
  const model = createModelByName(name)!;
  const checker = new LinearizabilityChecker(model);
  for (const op of ops) checker.push(op);
  const checks = [await checker.finish()];
  const explainer = Explainer.forChecks(checks);
  if (explainer === undefined) return undefined;

  for (const op of ops) explainer.push(op);
  const explanation = explainer.finish();
  return {
    explanation,
    table: stripVTControlCharacters(proofLines(checks, explanation).join('\n')),
    page: counterexampleOf(checks as RunVerdict['checks'], model, explanation)!,
  };
}

/** Returns whether the history has a violation. */
async function expectAgreement(name: string, ops: readonly Op[], seed: number): Promise<boolean> {
  const views = await viewsOf(name, ops);
  if (views === undefined) return false;

  const { explanation, table, page } = views;
  const cited = explanation.sentences.flatMap(indicesInText);
  const message = [`seed ${seed}`, ...explanation.sentences, table].join('\n');
  const listed = Array.from(table.matchAll(/op (\d+) +process/g), ([, op]) => Number(op));
  for (const rows of [listed, page.operations.map(({ id }) => id)]) {
    expect(rows, message).toEqual(expect.arrayContaining(cited));
    expect(new Set(rows).size, message).toBe(rows.length);
  }
  expect(cited, message).toEqual(
    expect.arrayContaining(explanation.context?.map(({ invoke }) => invoke) ?? []),
  );
  return true;
}

test.for(Object.keys(models))('a short history of the model %s shows each cited operation', async (name) => {
  let violations = 0;
  for (let seed = 1; seed <= caseCount(500, 40); seed++)
    violations += Number(await expectAgreement(name, randomOps(name, seed), seed));
  expect(violations).toBeGreaterThan(0);
});

test.for([...TWINS].filter(([name]) => name.startsWith('model ')))(
  'a long history of the %s shows each cited operation',
  async ([, { model, create }]) => {
    for (let seed = 1; seed <= caseCount(10, 1); seed++) {
      const ops = [...twinHistory(create, 'late', { operations: 1700, timeouts: 400, seed })];
      await expectAgreement(model!, ops, seed);
    }
  },
);

test('a failed write that was read is a context row, which the steps leave out', async () => {
  const history = '0 write 1; 0 ok; 1 write 2; 1 fail no-leader; 2 read; 2 ok 2';
  const { table, page } = (await viewsOf('register', historyOf(history.split('; '))))!;
  expect(table).toMatch(/the proof needs 1.*\n +op 2 +process 1 +write 2 → failed .*context only\n +✗ +op 4/);
  expect(page.size).toEqual({ operations: 2, context: [2] });
  expect(JSON.stringify(counterexampleSection(page).body)).toContain('The steps leave out op 2');
});

test('a proof that has all cited operations gets no further row', async () => {
  const history = '0 write 1; 0 ok; 0 write 2; 0 ok; 2 read; 2 ok 1';
  const { explanation, table, page } = (await viewsOf('register', historyOf(history.split('; '))))!;
  expect(explanation).not.toHaveProperty('context');
  expect(table).toContain('could only have been');
  expect(JSON.stringify(counterexampleSection(page).body)).not.toContain('The steps leave out');
});
