/** Runs with a known finding and something else, which the known one must neither hide nor explain. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { CheckerName } from '../../../checkers/catalogue.ts';
import { LogPatternChecker } from '../../../checkers/run/crashes/log-pattern.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import type { Json, Op } from '../../../history/op.ts';
import { kv } from '../../../workloads/kv.ts';
import { failureTimeOf, onsetOf } from '../../diagnose/recording/proof.ts';
import { proofLines } from '../../views/terminal/verdict.ts';
import { withLinearizableAnomalies } from './linearizable-kinds.ts';
import { withLaterExplanations } from '../explain/later-findings.ts';
import { decideRun, findingsOf, storedFindings } from '../findings.ts';
import { judge } from '../judge.ts';
import { signatureOf } from './finding.ts';
import { narrowToKind } from './narrow.ts';
import { checksToShow, explanationToShow } from './shown.ts';

/** `text` lists sequential operations as `FUNCTION KEY JSON`. The time of an op is its index. */
async function judged(check: CheckerName, text: string) {
  const history = text.split('; ').flatMap((step, nth) => {
    const [f = '', key = '', value = ''] = step.split(' ');
    return (['invoke', 'ok'] as const).map((type, half): Op => ({
      ...{ index: 2 * nth + half, time: 2 * nth + half, process: 0, type, f, key },
      value: type === 'invoke' && ['get', 'read', 'drain'].includes(f) ? null : (JSON.parse(value) as Json),
    }));
  });
  const folder = mkdtempSync(join(tmpdir(), 'faultline-several-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'history.jsonl');
  writeFileSync(file, history.map((op) => `${JSON.stringify(op)}\n`).join(''));
  const options = { checks: [check], workload: kv, require: undefined, timeout: 60_000 };
  const checks = await withLinearizableAnomalies(
    (await judge(file, options)).checks,
    (onOp) => history.forEach(onOp),
    options,
  );
  const findings = await withLaterExplanations(storedFindings({ checks }), checks as CheckResult[], file, {});
  return { checks, history, findings, explanation: null };
}

const checkLog = (lines: Iterable<string>) =>
  new LogPatternChecker(/BUG/, () => [{ node: 'n1', file: 'output.log', lines }]).finish();

test.each<[CheckerName, string, string]>([
  ['set', 'add a 26; add a 2; read a [2,99]', 'phantom element'],
  ['set-full', 'add a 26; add a 2; read a [2,99]', 'phantom element'],
  ['set-full', 'add a 26; add a 2; read a [2]; add b 99; read b [99,99]', 'duplicate element'],
  ['regular-set', 'add a 26; read a []; read a [26,99]', 'phantom element'],
  ['total-queue', 'enqueue a 26; drain a [99]', 'phantom element'],
  ['linearizable', 'get a "26"; put a "99"; put a "2"; get a "99"', 'stale read'],
])('the second finding of %s in "%s" is explained as a %s', async (check, text, kind) => {
  const { pattern, sentences } = explanationToShow(await judged(check, text), `${check}: ${kind}`)!;
  expect(pattern).toBe(kind);
  expect(sentences.join()).toContain('99');
  expect(sentences.join()).not.toContain('26');
});

test('a later finding gets neither the proof nor the explanation of another check', async () => {
  const first = await judged('linearizable', 'get a "26"');
  const checks = [...first.checks, checkLog(['BUG one'])] as typeof first.checks;
  const explanation = { pattern: 'phantom value', sentences: ['26'] };
  const run = { checks, explanation, findings: storedFindings({ checks }) };
  const { signature } = run.findings[1]!;
  expect(proofLines(checksToShow(run))).not.toEqual([]);
  expect(proofLines(checksToShow(run, signature))).toEqual([]);
  expect(explanationToShow(run, signature)!.sentences).toEqual([expect.stringContaining('BUG one')]);
});

test('a rare log line keeps its place among many of another kind', () => {
  const check = checkLog([...Array<string>(50).fill('BUG common'), 'BUG rare']);
  expect(narrowToKind(check, check.anomalies![1]!.kind)!.details).toMatchObject({
    matches: { first: [{ line: 51 }] },
  });
});

test.each<[CheckerName, string, string, number]>([
  ['set-full', 'add a 1; read b []; read a []; read a []', 'lost element', 5],
  ['set-full', 'add a 1; read a []; read a [1]; read a []; read a []', 'lost element', 7],
  ['set-full', 'add a 1; read a [1,9]; read a [1,9]', 'phantom element', 3],
  ['set', 'add a 1; add a 2; read a [2]', 'lost element', 5],
])('for %s, "%s" first shows a %s at time %i', async (checker, text, kind, time) => {
  expect(onsetOf(await judged(checker, text), { checker, kind })).toBe(time);
});

const distinctLines = (length: number): string[] =>
  Array.from({ length }, (_, nth) => `BUG ${'x'.repeat(nth)}`);
const invalid = <Details>(checker: string, details: Details) => ({
  checker,
  verdict: 'invalid' as const,
  summary: 'known',
  details,
});
const EXIT = { node: 'n1', how: 'exited', time: 1, reason: 'it exited with code 7', because: null };
const UNDECIDED_KEY = { key: 'b', verdict: 'unknown', reason: { message: 'timeout' } };

function* damagedLog(): Generator<string> {
  yield 'BUG one';
  throw new Error('EIO');
}

test.each([
  ['100 different lines', true, checkLog(distinctLines(100))],
  ['101 different lines', false, checkLog(distinctLines(101))],
  ['an unreadable log', false, checkLog(damagedLog())],
  ['an undecided exit', false, invalid('nodes', { ended: [EXIT] })],
  ['an expected exit', true, invalid('nodes', { ended: [{ ...EXIT, because: 'disk' }] })],
  [
    'an exit before a crash of the same node',
    true,
    invalid('nodes', { ended: [EXIT, { ...EXIT, isCrash: true }] }),
  ],
  [
    'an exit before a crash of another node',
    false,
    invalid('nodes', { ended: [EXIT, { ...EXIT, node: 'n2', isCrash: true }] }),
  ],
  ['an undecided key', false, invalid('linearizable', { keys: [{ verdict: 'invalid' }, UNDECIDED_KEY] })],
  ['an undecided set', false, invalid('set', { objects: [{ key: 'b', verdict: 'unknown', summary: '' }] })],
  ['only decided keys', true, invalid('linearizable', { keys: [{ verdict: 'invalid' }] })],
])('a run with only known findings and %s passes: %s', (_, passes, check) => {
  const run = { verdict: 'invalid' as const, checks: [check] };
  expect(decideRun(run, { known: new Set(findingsOf(run).map(signatureOf)) }).status).toBe(
    passes ? 'passed' : 'unknown',
  );
});

test.each<[Record<string, boolean>, number]>([
  [{}, 2],
  [{ isCrash: true }, 5],
])('a crash that was logged at time 2, before the exit %j at time 5, has the time %i', (fields, time) => {
  const run = {
    checks: [invalid('nodes', { ended: [{ ...EXIT, time: 5, ...fields }] })],
    history: [{ index: 0, time: 9, process: 'runner', type: 'info', f: 'end' }] as const,
    loggedTimes: { 'nodes: crash': 2 },
  };
  expect(failureTimeOf(run, { checker: 'nodes', kind: 'crash' })).toBe(time);
});
