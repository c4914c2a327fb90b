/**
 * Each row is a pair of histories that differ in one place: `{x|y}` is x in the one that breaks the rule, and y in the nearest
 * one that does not. A status is `NODE ROLE TERM FIELD=VALUE…`. `;` separates statuses in order, and `&` two that may arrive
 * in either order. `start=2` is a later start of the node.
 */
import { describe, expect, test } from 'vitest';
import type { Observation } from '../status/observation.ts';
import { CONSENSUS_RULES } from './rules.ts';

type RuleName = keyof typeof CONSENSUS_RULES;

const neverDecreases = (field: string): string[] => [
  `a F 2 ${field}=5; a F 3 ${field}={4|5}`,
  `a F 2 ${field}=5; a F 2 ${field}={0|-1}`,
  `a F 2 ${field}=5; a F 2 ${field}=4 start={1|2}`,
  `a F 2 ${field}=5; {a|b} F 2 ${field}=4`,
];
const withinTerm = (field: string): string[] => [
  `a F 2 ${field}=1; a F 2 ${field}={3|2}`,
  `a F 2 ${field}={1|0}; a F 2 ${field}=3`,
  `a F 2 ${field}={2|3}; a F 2 ${field}=3`,
  `a F 2 ${field}=1; a F 2 ${field}=3 start={1|2}`,
  `a F 0 ${field}=1; a F {1|0} ${field}=3`,
];

const ROWS: Record<RuleName, readonly string[]> = {
  'one-leader-a-term': [
    'a L 2 & b L {2|3}',
    'a L 2 & b {L|F} 2',
    'a L 2 & {b|a} L 2',
    'a L {0|-1} & b L {0|-1}',
    'a L {2|2.5} & b L {2|2.5}',
  ],
  'term-never-decreases': [
    'a F 3; a F {2|3}',
    'a F 3; a F 2 start={1|2}',
    'a {candidate|pre-candidate} 3; a F 2',
    'b F 1; a L 3; a L {2|3} start=2',
    'b F 1; a {L|F} 3; a L 2 start=2',
    '{b|a} F 1; a L 3; a L 2 start=2',
  ],
  'commit-never-decreases': neverDecreases('commit'),
  'applied-never-decreases': neverDecreases('applied'),
  'snapshot-never-decreases': neverDecreases('snapshot'),
  'committed-entries-survive': [
    'a F 3 commit=5 commitTerm=1 & b F 3 commit={5|6} commitTerm=2',
    'a F 3 commit=5 commitTerm=1 & b F 3 commit=4 commitTerm={2|1}',
    'a F 3 commit=5 commitTerm={1|0} & b F 3 commit=5 commitTerm=2',
    'a F 3 commit=3 commitTerm=1; a F 3 commit={5|4} commitTerm=1 & b F 3 commit=5 commitTerm=2',
    'a F 3 commit=9 commitTerm=2; c F 3 commit={5|6} commitTerm=2 & b F 3 commit=5 commitTerm=1',
    'a F 3 commit=5 commitHash=x & b F 3 commit=5 commitHash={y|x}',
    'a F 3 commit=5 commitHash=x & b F 3 commit={5|6} commitHash=y',
    'a F 3 commit={1|0} commitHash=x & b F 3 commit={1|0} commitHash=y',
  ],
  'one-vote-a-term': [
    'a F 2 vote=x & a candidate 2 vote={y|x}',
    'a F 2 vote=x & a F 2 vote={y|none}',
    'a F 2 vote=x & {a|b} F 2 vote=y',
    'a F 2 vote=x; a F {2|3} vote=y',
    'a F 2 vote=x; a F 2 vote=y start={1|2}',
    'b F 2 vote=x; a {L|candidate} 2 vote=x; a F 2 vote=none start=2',
    'b F 2 vote=x; a L 2 vote=x; a F 2 vote={y|x} start=2',
    'b F 2 vote=x; a L 2 vote=x; a F {2|3} vote=none start=2',
    'b F 2 vote=x; a L 2 vote=x; a F 2 vote={x|none}; a F 2 vote=none start=2',
    '{b|a} F 2 vote=x; a L 2 vote=x; a F 2 vote=none start=2',
  ],
  'applied-within-commit': [
    'a L 2 commit=5 applied=4; a L 2 commit=5 applied={6|5}',
    'a {L|F} 2 commit=5 applied=4; a L 2 commit=5 applied=6',
    'a L 2 commit=5 applied=4; a {L|F} 2 commit=5 applied=6',
    'a L 2 commit=5 applied=4; a L {2|3} commit=5 applied=6',
    'a F 2 commit=5 applied=4; a F 2 commit=5 applied=6 snapshot={5|6}',
    'a F 2 commit=5 applied=4; a F 2 commit=5 applied=9; a F 2 commit={6|5} applied=9',
  ],
  'commit-within-log': [
    'a L 2 commit=4 logEnd=5; a L 2 commit={6|5} logEnd=5',
    'a F 2 commit=4 logEnd=5; a F 2 commit=6 logEnd=5 applied={5|6}',
    'a F 2 commit=4 logEnd=5; a F 2 commit=6 logEnd=5 snapshot={5|6}',
    'a F 2 commit=4 logEnd=7; a F 2 commit=6 logEnd=7; a F 3 commit=6 logEnd={5|6}',
    'a L 2 commit=4 logEnd=5; a L 2 commit=6 logEnd={1|0}',
  ],
  'snapshot-within-commit': [
    'a L 2 snapshot=1 applied=4 commit=5; a L 2 snapshot={6|5} applied=4 commit=5',
    'a L 2 snapshot=1 applied=4 commit=5; a L 2 snapshot=6 applied={5|6} commit=5',
    'a F 2 snapshot=1 applied=5; a F 2 snapshot=9 applied=5; a F 2 snapshot=9 applied={6|5}',
  ],
  'last-term-within-term': withinTerm('lastTerm'),
  'commit-term-within-term': withinTerm('commitTerm'),
  'last-term-reaches-commit': [
    'a F 4 commit=5 commitTerm=3 logEnd=6 lastTerm={2|3}',
    'a F 4 commit=5 commitTerm=3 lastTerm={2|4}',
    'a F 4 commit=5 commitTerm=3 logEnd={5|4} lastTerm=0',
    'a F 4 commit=5 commitTerm=3 logEnd={5|6} lastTerm=4',
    'a F 4 commit=5 commitTerm=3 logEnd=5 lastTerm={4|3}',
    'a F 4 commit=5 commitTerm={1|0} logEnd=5 lastTerm=4',
  ],
  'leader-appends-own-term': [
    'a L 3 logEnd=5 lastTerm=2; a L 3 logEnd=6 lastTerm={2|3}',
    'a L 3 logEnd=5 lastTerm=2; a L 3 logEnd={6|5} lastTerm=2',
    'a L 3 logEnd=5 lastTerm=1; a L 3 logEnd=6 lastTerm={1|0}',
    'a L 3 logEnd=5 lastTerm=2 snapshot={5|6}; a L 3 logEnd=6 lastTerm=2',
    'a L 3 logEnd=5 lastTerm=2; a L {3|4} logEnd=6 lastTerm=2',
    'a {L|F} 3 logEnd=5 lastTerm=2; a {L|F} 3 logEnd=6 lastTerm=2',
  ],
  'leader-appends-only': [
    'a L 2 logEnd=5; a L 2 logEnd={4|5}',
    'a L 2 logEnd=5; a L 2 logEnd={1|0}',
    'a L 2 logEnd=5; a L 2 logEnd=1 snapshot={4|5}',
    'a L 2 logEnd=5; a L {2|3} logEnd=4',
    'a L 2 logEnd=5; a L 2 logEnd=4 start={1|2}',
    'a {L|F} 2 logEnd=5; a {L|F} 2 logEnd=4',
  ],
  'keeps-leaders-entries': [
    'a F 2 logEnd=5 lastTerm=2; a F 2 logEnd={4|5} lastTerm=2',
    'a F 2 logEnd=5 lastTerm={2|1}; a F 2 logEnd=4 lastTerm=1',
    'a F 2 logEnd=5 lastTerm=2; a F {2|3} logEnd=4 lastTerm=2',
    'a F 2 logEnd=5 lastTerm=2; a F 2 logEnd=4 lastTerm=2 start={1|2}',
    'a {F|L} 2 logEnd=5 lastTerm=2; a {F|L} 2 logEnd=4 lastTerm=2',
  ],
  'leader-has-committed-entries': [
    'a F 2 commit=5 & b L 3 logEnd={4|5}',
    'a F 2 commit=5 & b L {3|2} logEnd=4',
    'a F {1|0} commit=5 & b L 3 logEnd=4',
    'a F 2 commit=5 & b {L|F} 3 logEnd=4 commit=1',
    'a F 2 commit=5 & {b|a} L 3 logEnd=4',
    'a F 2 commit=5 & b L 3 logEnd=1 snapshot={4|5}',
    'a F 2 commit=3; a F 2 commit={5|4}; c F 2 commit=1 & b L 3 logEnd=4; b L 3 logEnd=9',
    'a F 2 commit=5 commitTerm=2 & b L 3 logEnd=6 lastTerm={1|2}',
    'a F 2 commit=5 commitTerm=2 & b L 3 logEnd=6 lastTerm={1|0}',
    'a F 2 commit=5 commitTerm=2 & b L 3 logEnd=6 lastTerm=1 snapshot={5|6}',
  ],
  'entries-follow-commits': [
    'a F 2 commit=5 & b F 4 logEnd={5|6} lastTerm=3',
    'a F 2 commit=5 & b F 4 logEnd=5 lastTerm={3|2}',
    'a F 2 commit=5 & b F 4 logEnd={1|0} lastTerm=3',
    'a F 2 commit=5 & {b|a} F 4 logEnd=5 lastTerm=3',
  ],
  'entries-follow-leaders-log': [
    'a L 3 logEnd=5 lastTerm=2 & b F 4 logEnd={5|6} lastTerm=3',
    'a L 3 logEnd=5 lastTerm=2 & b F 4 logEnd=5 lastTerm={3|4}',
    'a L 3 logEnd=5 lastTerm=2 & b F 4 logEnd=5 lastTerm={3|2}',
    'a L 3 logEnd=5 lastTerm={2|3} & b F 4 logEnd=5 lastTerm=3',
    'a L 3 logEnd=5 lastTerm={1|0} & b F 4 logEnd=5 lastTerm=3',
    'a {L|F} 3 logEnd=5 lastTerm=2 & b F 4 logEnd=5 lastTerm=3',
  ],
  'match-never-decreases': [
    'a L 2 matchIndex=5,5; a L 2 matchIndex=5,{4|5}',
    'a L 2 matchIndex=5,5; a L 2 matchIndex=5{,0|}',
    'a L 2 matchIndex=5; a L {2|3} matchIndex=4',
    'a L 2 matchIndex=5; a L 2 matchIndex=4 reconfigured={0|1}',
    'a {L|F} 2 matchIndex=5; a {L|F} 2 matchIndex=4',
  ],
  'next-above-match': [
    'a L 2 matchIndex=5 nextIndex=9; a L 2 matchIndex=5 nextIndex={5|6}',
    'a L 2 matchIndex=5 nextIndex={9|1}; a L 2 matchIndex=5 nextIndex=1',
    'a L 2 matchIndex=0 nextIndex=9; a L 2 matchIndex={1|0} nextIndex=0',
  ],
  'match-within-log': [
    'a L 2 logEnd=5 matchIndex=1,{6|5}',
    'a L 2 logEnd={1|0} matchIndex=6',
    'a L 2 logEnd=1 snapshot={5|6} matchIndex=6',
  ],
  'next-within-log': [
    'a L 2 logEnd=5 nextIndex=1,{7|6}',
    'a L 2 logEnd={1|0} nextIndex=7',
    'a L 2 logEnd=1 snapshot={5|6} nextIndex=7',
    'a {L|F} 2 logEnd=5 nextIndex=7',
    'a L 2 logEnd=5 nextIndex=7 reconfigured={0|1}',
  ],
  'commit-is-replicated': [
    'a L 2 commit=4 matchIndex=0,4; a L 2 commit=5 matchIndex=0,{4|5}',
    'a L 2 commit={4|5} matchIndex=0; a L 2 commit=5 matchIndex=0',
    'a L 2 commit=4 matchIndex={4|5}; a L 2 commit=5 matchIndex=0',
    'a L 2 commit=4 matchIndex=4; a L {2|3} commit=5 matchIndex=0',
    'a L 2 commit=4 matchIndex=4; a L 2 commit=5 matchIndex=5; a L 3 commit=5 matchIndex=0; a L 3 commit={6|5} matchIndex=0',
  ],
  'commits-own-term': [
    'a L 2 commit=4; a L 2 commit=5 commitTerm={1|2}',
    'a L 2 commit=4; a L 2 commit=5 commitTerm={1|0}',
    'a L 2 commit={4|5}; a L 2 commit=5 commitTerm=1',
    'a L 2 commit=4; a L 2 commit=5 commitTerm=1 matchIndex=5,{4|5}',
    'a {L|F} 2 commit=4; a {L|F} 2 commit=5 commitTerm=1',
  ],
  'states-match': [
    'a F 2 applied=5 stateHash=x & b F 2 applied=5 stateHash={y|x}',
    'a F 2 applied=5 stateHash=x & b F 2 applied={5|6} stateHash=y',
    'a F 2 applied={1|0} stateHash=x & b F 2 applied={1|0} stateHash=y',
  ],
};

/** Here each status is one response, and `ms` is its time. */
const SINGLE_RESPONSES: readonly (readonly [RuleName, string])[] = [
  ['one-leader-a-term', 'a L 2; a L 2 & b L 2; b L {2|3}'],
  ['one-leader-a-term', 'a L 2; a L 2 & b L 2; b L 2 start={1|2}'],
  ['one-leader-a-term', 'a L 2; a L 2 & b {candidate|F} 2; b L 2; b L 2'],
  ['one-leader-a-term', 'a L 2; a L 2 & b F 2; b L 2 commit=1; b L 2 commit=2 ms={2000|1999}'],
  ['one-leader-a-term', 'a L 2; a L 2 & b F 2; b L 2 commit=1; b L 2 commit={2|1} ms=2000'],
  ['one-leader-a-term', 'a L 2; b F 2; b L 2; a L 2 ms={2000|1999}; b L 2 ms=2000'],
  ['match-within-log', 'a L {2|1}; a L 2 matchIndex=6; a L 2 matchIndex=6 logEnd=5; a L 2'],
  ['match-within-log', 'a L 2; a L 2 matchIndex=6; a L 2 matchIndex=6 logEnd=5; a {L|F} 2'],
  ['match-within-log', 'a L 2; a L 2 matchIndex={6|5}; a L 2 matchIndex=6 logEnd=5; a L 2'],
  ['last-term-within-term', 'a F 2 lastTerm=1; a F 2 lastTerm=3; a F {2|3} lastTerm=3'],
  [
    'entries-follow-commits',
    'a F 2; a F 2 commit=5; a F 2 & b F 3; b F 3 logEnd=5 lastTerm={3|2}; b F 3 logEnd=5 lastTerm=3; b F 3',
  ],
  [
    'states-match',
    'a F 2 applied=5 stateHash=x; a F 2 applied=5 stateHash=x & b F 2 applied=5 stateHash=y; b F 2 applied={5|6} stateHash=y',
  ],
];

function parseValue(name: string, text: string): unknown {
  if (name.endsWith('Index')) return { ...text.split(',').map(Number) };
  return /^-?\d+$/.test(text) ? Number(text) : text;
}

function parseObservation(text: string, index: number, isPrinted: boolean): Observation {
  const [node = '', role = '', term, ...pairs] = text.trim().split(' ');
  const {
    start = 1,
    ms = 0,
    reconfigured,
    ...fields
  } = Object.fromEntries(
    pairs.map((pair) => pair.split('=')).map(([name = '', value = '']) => [name, parseValue(name, value)]),
  );
  const status = { role, leader: null, term: Number(term), ...fields };
  const sample = { node, index, time: Number(ms) * 1e6, state: 'up', incarnation: Number(start) };
  return { ...sample, isPrinted, isReconfigured: reconfigured === 1, status };
}

function expectBoundary(name: RuleName, row: string, isPrinted: boolean, repetitions: number): void {
  for (const [side, isBroken] of [
    ['$1', true],
    ['$2', false],
  ] as const) {
    const parts = row.replaceAll(/\{(.*?)\|(.*?)\}/g, side).split('&');
    for (const history of [parts.join(';'), parts.toReversed().join(';')]) {
      const rule = CONSENSUS_RULES[name].create('L');
      const statuses = history.split(';').flatMap((text) => Array<string>(repetitions).fill(text));
      const hasViolation = statuses.some((text, index) =>
        rule.observe(parseObservation(text, index, isPrinted)),
      );
      expect(hasViolation, `${isPrinted ? 'printed' : 'polled'}: ${history}`).toBe(isBroken);
    }
  }
}

describe.each(Object.keys(ROWS) as RuleName[])('%s', (name) => {
  test.each(ROWS[name])('%s', (row) => {
    expectBoundary(name, row, true, 1);
    expectBoundary(name, row, false, 4);
  });
});

test.each(SINGLE_RESPONSES)('%s trusts a response only if its neighbors confirm it: %s', (name, row) => {
  expectBoundary(name, row, false, 1);
});
