import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { CONSENSUS_RULES } from '../../../../checkers/invariants/consensus/rules.ts';
import { InvariantsChecker } from '../../../../checkers/invariants/invariants.ts';
import { PerGroupInvariant } from '../../../../checkers/invariants/status/in-groups.ts';
import type { Op } from '../../../../history/op.ts';
import { StatusInterval } from './status-interval.ts';
import { sentencesOf } from '../../story/wording.ts';

function sentencesFor(statuses: readonly object[], output: readonly string[]): readonly string[] {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-interval-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'nodes/n1'), { recursive: true });
  writeFileSync(
    join(folder, 'nodes/n1/node.log'),
    output.map((event) => `${JSON.stringify({ time: 1, incarnation: 0, event })}\n`).join(''),
  );
  const ops = statuses.map((status, index): Op => ({
    index,
    time: index,
    process: 'host',
    type: 'info',
    f: 'node.status',
    node: 'n1',
    value: { role: 'leader', incarnation: 1, ...status },
  }));
  const name = 'commit-never-decreases';
  const rule = { name, createRule: CONSENSUS_RULES[name].create, groupOf: () => '', isDefault: true };
  const checker = new InvariantsChecker({ system: 'store', invariants: [() => new PerGroupInvariant(rule)] });
  for (const op of ops) checker.push(op);
  const interval = StatusInterval.forCheck(checker.finish())!;
  for (const op of ops) interval.push(op);
  return interval
    .facts(join(folder, 'history.jsonl'))
    .flatMap(sentencesOf)
    .map(({ text }) => text);
}

test('an explanation shows the fields that changed and only the lines between the two statuses', () => {
  const statuses = [
    { term: 1, commit: 6, matchIndex: { n2: 6, n3: 2 }, lines: 1 },
    { term: 1, commit: 0, matchIndex: { n2: 0, n3: 2 }, lines: 2 },
  ];
  expect(sentencesFor(statuses, ['started', 'reloaded', 'later'])).toEqual([
    'Between these statuses, n1 changed commit from 6 to 0, matchIndex.n2 from 6 to 0.',
    'In that time, n1 printed “reloaded”.',
  ]);
});

test('of many lines an explanation shows the last, without the printed status itself', () => {
  const statuses = [
    { commit: 6, lines: 1 },
    { commit: 0, lines: 22 },
  ].map((one) => ({ ...one, isPrinted: true }));
  const sentences = sentencesFor(
    statuses,
    Array.from({ length: 30 }, (_, at) => `line ${at + 1}`),
  );
  expect(sentences[1]).toBe(
    'In that time, n1 printed 20 lines, ending with “line 19”, “line 20” and “line 21”.',
  );
});
