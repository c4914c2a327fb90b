import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { CONSENSUS_RULES } from '../../../checkers/invariants/consensus/rules.ts';
import { InvariantsChecker } from '../../../checkers/invariants/invariants.ts';
import { PerGroupInvariant } from '../../../checkers/invariants/status/in-groups.ts';
import { createModelByName } from '../../../checkers/linearizable/models.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import type { Json, Op } from '../../../history/op.ts';
import { kv } from '../../../workloads/kv.ts';
import { failureTimeOf } from '../../diagnose/recording/proof.ts';
import { storedFindings } from '../findings.ts';
import { explanationToShow } from '../findings/shown.ts';
import { judge } from '../judge.ts';
import { withLinearizableAnomalies } from '../findings/linearizable-kinds.ts';
import { explainFile } from './index.ts';
import { withLaterExplanations } from './later-findings.ts';

const COMMIT = 'invariants: commit-never-decreases';
const TERM = 'invariants: term-never-decreases';

function historyFile(ops: readonly Op[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-later-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'history.jsonl');
  writeFileSync(file, ops.map((op) => `${JSON.stringify(op)}\n`).join(''));
  return file;
}

/** The commit index falls at 2 s and the term at 4 s, and n2 crashes at 6 s. The power fails at 1, 3, 5 and 7 s. */
async function explainedRun(known: readonly string[]) {
  const statuses = [
    { term: 3, commit: 6 },
    { term: 3, commit: 5 },
    { term: 2, commit: 5 },
  ];
  const reports = statuses.map((status, nth) => ({
    ...{ time: nth * 2e9, process: 'host', type: 'info', f: 'node.status', node: 'n1' },
    value: { role: 'follower', incarnation: 1, ...status },
  }));
  const losses = [1, 3, 5, 7].flatMap((second) => {
    const lost = { n2: { loses: 'unsynced', files: [{ file: 'log', bytes: second }] } };
    const fault = {
      time: second * 1e9,
      process: 'nemesis-0',
      value: { targets: ['n2'], evidence: { lost } },
    };
    return ['start', 'stop'].flatMap((phase) =>
      ['invoke', 'ok'].map((type) => ({ ...fault, type, f: `power-loss.${phase}` })),
    );
  });
  const ops = [...reports, ...losses]
    .sort((a, b) => a.time - b.time)
    .map((op, index) => ({ ...op, index }) as Op);
  const file = historyFile(ops);
  const invariants = (['term-never-decreases', 'commit-never-decreases'] as const).map(
    (name) => () =>
      new PerGroupInvariant({
        name,
        createRule: () => CONSENSUS_RULES[name].create('leader'),
        groupOf: () => '',
        isDefault: true,
      }),
  );
  const checker = new InvariantsChecker({ system: 'store', invariants });
  for (const op of ops) checker.push(op);
  const crash: CheckResult = {
    checker: 'nodes',
    verdict: 'invalid',
    summary: 'n2 crashed',
    anomalies: [{ kind: 'crash', summary: 'n2 crashed' }],
    details: {
      ended: [
        { node: 'n2', time: 6e9, index: 14, reason: 'it exited with code 1', because: null, isCrash: true },
      ],
    },
  };
  const checks = [checker.finish(), crash];
  const { pattern, sentences } = (await explainFile(file, checks))!;
  return {
    explanation: { pattern, sentences: [...sentences] },
    findings: await withLaterExplanations(
      storedFindings({ checks }, { known: new Set(known) }),
      checks,
      file,
      {},
    ),
  };
}

test.each([
  [[], undefined, 'fell from 6 to 5', '1'],
  [[], TERM, 'fell from 3 to 2', '13'],
  [[COMMIT], undefined, 'fell from 3 to 2', '13'],
  [[COMMIT, TERM], undefined, 'n2 exited at 6', '135'],
  [[COMMIT, TERM, 'nodes: crash'], undefined, 'fell from 6 to 5', '1'],
])(
  'with %j known and %s asked for, a run explains "%s" and no later power loss',
  async (known, signature, fact, losses) => {
    const text = explanationToShow(await explainedRun(known), signature)!.sentences.join('\n');
    expect(text).toContain(fact);
    expect(Array.from(text.matchAll(/(\d) bytes? of log/g), ([, bytes]) => bytes).join('')).toBe(losses);
  },
);

test.each([
  ['another key', 'b'],
  ['the same key', 'a'],
])('after a known stale read, a phantom value of %s has its own explanation and proof', async (_, key) => {
  const calls = [
    ['put', 'a', '1'],
    ['put', 'a', '2'],
    ['get', 'a', '1'],
    ['put', key, '3'],
    ['get', key, '9'],
  ] as const;
  const history = calls.flatMap(([f, key, value], nth) =>
    (['invoke', 'ok'] as const).map((type, step): Op => ({
      ...{ index: 2 * nth + step, time: 2 * nth + step, process: 0, type, f, key },
      value: f === 'get' && type === 'invoke' ? null : value,
    })),
  );
  const file = historyFile(history);
  const judged = await judge(file, {
    checks: ['linearizable'],
    workload: kv,
    require: undefined,
    timeout: 60_000,
  });
  const checks = await withLinearizableAnomalies(judged.checks, (onOp) => history.forEach(onOp), {
    workload: kv,
    timeout: 60_000,
  });
  const stored = storedFindings({ checks }, { known: new Set(['linearizable: stale read']) });
  const findings = await withLaterExplanations(stored, checks as readonly CheckResult[], file, {});
  const { pattern, sentences } = explanationToShow({ findings, explanation: null })!;
  expect([pattern, sentences.join(' ')]).toEqual(['phantom value', expect.stringContaining('"9"')]);
  const timeOf = (kind: string) =>
    failureTimeOf(
      { checks, history: [...history, { ...history[0]!, index: 10, time: 99 }] },
      { checker: 'linearizable', kind },
    );
  expect([timeOf('stale read'), timeOf('phantom value')]).toEqual([5, 9]);
});

/** Each call is `[f, argument, result]`, and none overlaps another. `final-reads` is the runner's entry. Returns the kind and the text of each finding. */
async function findingsPast(modelName: string, calls: readonly (readonly [string, Json?, Json?])[]) {
  const history = calls
    .flatMap(([f, argument, result], nth): Op[] => [
      { index: 2 * nth, time: 2 * nth, process: 0, type: 'invoke', f, value: argument },
      { index: 2 * nth + 1, time: 2 * nth + 1, process: 0, type: 'ok', f, value: result ?? argument },
    ])
    .map((op): Op => (op.f === 'final-reads' ? { ...op, process: 'runner', type: 'info' } : op));
  const file = historyFile(history);
  const options = { workload: { model: createModelByName(modelName)! }, timeout: 60_000, goesOn: true };
  const judged = await judge(file, { ...options, checks: ['linearizable'], require: undefined });
  const checks = await withLinearizableAnomalies(judged.checks, (onOp) => history.forEach(onOp), options);
  const findings = await withLaterExplanations(
    storedFindings({ checks }, {}),
    checks as readonly CheckResult[],
    file,
    {},
  );
  return findings.map(({ signature, explanation }) => [
    signature.split(': ')[1],
    explanation?.sentences.join(' '),
  ]);
}

test.each([
  ['that is lost', [1, 2], ['stale read', 'lost element']],
  ['that is only late', [1, 2, 3], ['stale read']],
])('after a stale read of a set, an element %s gives its own findings', async (_, last, kinds) => {
  const findings = await findingsPast('set', [
    ['add', 1],
    ['add', 2],
    ['read', null, [1]],
    ['add', 3],
    ['read', null, [1, 2]],
    ['read', null, last],
  ]);
  expect(findings.map(([kind]) => kind)).toEqual(kinds);
});

test('a known stale read of several registers does not hide a value that nobody can have seen', async () => {
  const findings = await findingsPast('multi-register', [
    ['write', { x: 1 }],
    ['write', { x: 2 }],
    ['read', ['x'], { x: 1 }],
    [
      'txn',
      [
        ['w', 'x', 3],
        ['r', 'x', null],
      ],
      [
        ['w', 'x', 3],
        ['r', 'x', 2],
      ],
    ],
  ]);
  expect(findings.map(([kind]) => kind)).toEqual(['stale read', 'own write not seen']);
});

test('the explanation of a later finding does not rely on a result that was set aside', async () => {
  const findings = await findingsPast('counter', [
    ['add', 5],
    ['read', null, 0],
    ['read', null, 5],
    ['read', null, 6],
  ]);
  expect(findings).toEqual([
    ['count too low', undefined],
    ['count too high', expect.not.stringContaining('(op 2)')],
  ]);
});

test.each([
  ['a stale read', 0, 12, ['count too low']],
  ['a lost addition', 10, 10, ['lost addition']],
  ['both', 0, 10, ['count too low', 'lost addition']],
])('a counter with %s has a finding for each', async (_, first, last, kinds) => {
  const findings = await findingsPast('counter', [
    ['add', 10],
    ['read', null, first],
    ['add', 2],
    ['read', null, last],
    ['final-reads'],
    ['read', null, last],
  ]);
  expect(findings.map(([kind]) => kind)).toEqual(kinds);
});
