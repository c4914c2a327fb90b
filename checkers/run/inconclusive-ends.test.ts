/** Runs whose operations are all correct, but which ended in a way that proves nothing. */
import { expect, test } from 'vitest';
import { WatchChecker } from '../streams/watch.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import { NonVacuityChecker } from './non-vacuity.ts';

test.each<[end: string, verdict: string, summary: string]>([
  ['', 'valid', '1 of 1 operation ok'],
  ['2 runner info cut-off', 'unknown', 'ended before its final operations had finished'],
  ['2 runner info gave-up', 'unknown', 'the workload was ended early'],
  ['2 host info lost', 'unknown', 'lost control of a node'],
  ['2 nemesis-0 invoke pause.start', 'unknown', 'never became active'],
])('a run that ends with "%s" is %s', (end, verdict, summary) => {
  const history = parseOps(`0 0 invoke put x 1\n1 0 ok put x\n${end}`);
  const result = runCheckerOnHistory(new NonVacuityChecker({ okOps: 1, faults: 0 }), history);
  expect([result.verdict, result.summary]).toEqual([verdict, expect.stringContaining(summary)]);
});

/** Stream `s` has received the first of two changes when the final reads begin. */
const STREAM = `
  0 1 invoke open s {"from":1}
  0 1 ok open s
  0 0 invoke put x "a"
  0 0 ok put x 1
  0 1 invoke poll s
  0 1 ok poll s [{"position":1,"key":"x","value":"a"}]
  0 0 invoke put x "b"
  0 0 ok put x 2
  0 runner info final-reads`;
const poll = (items: string): string => `\n0 1 invoke poll s\n0 1 ok poll s [${items}]`;

test.each<[end: string, verdict: string, summary: string]>([
  [poll('{"position":2,"key":"x","value":"b"}'), 'valid', ''],
  [poll(''), 'unknown', 'stream s had not received position 2'],
  ['', 'unknown', 'no stream had received position 2'],
])('a watch is valid only if a final poll has the last change (case %#)', (end, verdict, summary) => {
  const result = runCheckerOnHistory(new WatchChecker({}), parseOps(STREAM + end));
  expect([result.verdict, result.summary]).toEqual([verdict, expect.stringContaining(summary)]);
});
