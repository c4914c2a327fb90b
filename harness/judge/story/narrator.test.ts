import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { FaultLog } from '../../../checkers/run/faults.ts';
import { parseOps } from '../../../checkers/testing/ops.ts';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import type { Fact, Facts, Scene } from './facts.ts';
import { countSentences, MAX_SENTENCES, narrate, withCode } from './narrator.ts';
import { newLogLines } from './new-lines.ts';

const folder = temporaryFolder('narrator');

const start = (lane: string, name: string, from: number, until: number, value: object): string => `
  ${from} ${lane} invoke ${name}.start
  ${until} ${lane} ok ${name}.start ${JSON.stringify(value)}`;
const stop = (lane: string, name: string, at: number, value: object = {}): string => `
  ${at} ${lane} invoke ${name}.stop
  ${at} ${lane} ok ${name}.stop ${JSON.stringify(value)}`;
const pause = (at: number): string =>
  start('nemesis-0', 'pause', at, at, { targets: ['n2'] }) + stop('nemesis-0', 'pause', at + 5);
const step = (about: string, at: number, observed = true): string =>
  start('nemesis-1.0', 'do', at, at + 100, { targets: [about.slice(-2)], about, observed }) +
  stop('nemesis-1.0', 'do', at + 100);

function factsOf(
  history: string,
  span: Partial<Scene> = {},
  events: readonly Fact[] = [],
  proofLength = 2,
): Facts {
  const log = new FaultLog();
  const ops = parseOps(history);
  for (const op of ops) log.push(op);
  return {
    finding: {
      pattern: 'lost write',
      sentences: Array.from({ length: proofLength }, (_, at) => `Step ${at}.`),
    },
    period: { from: 1e9, endTime: 9e9 },
    scene: { faults: log.faults, from: 0, until: ops.length, nodes: ['n1'], ...span },
    events,
  };
}

const ANSWER: Fact = {
  kind: 'answer',
  op: 7,
  f: 'get',
  node: 'n1',
  time: 9e9,
  text: 'status 404: No. Such. Key',
};
const PROCEDURE =
  start('nemesis-0', 'partition', 1000, 1000, { targets: ['n1'], about: 'n1 ↛ n2' }) +
  start('nemesis-1', 'procedure', 2000, 2000, { about: 'failover' }) +
  step('fence on n1', 2100) +
  step('promote on n2', 2300) +
  step('follow on n1', 2500, false);

test('a procedure is told in the order of time, with each fault and step once', () => {
  expect(narrate(factsOf(PROCEDURE, {}, [ANSWER])).sentences).toEqual([
    'Step 0.',
    'Step 1.',
    'n1 was cut off from 1.000 s on (n1 ↛ n2); that hit the procedure failover in its step `follow on n1`, which failed at 2.600 s.',
    'The procedure failover had run `fence on n1` by 2.200 s and `promote on n2` by 2.400 s.',
    'At 9.000 s, n1 answered the get (op 7) with “status 404: No. Such. Key”.',
  ]);
});

test('a step that failed without a fault has a sentence of its own', () => {
  const history =
    start('nemesis-1', 'procedure', 2000, 2000, { about: 'failover' }) + step('follow on n1', 2500, false);
  expect(narrate(factsOf(history)).sentences.at(-1)).toBe(
    'The step `follow on n1` of the procedure failover failed at 2.600 s.',
  );
});

test('a long proof among hundreds of faults keeps its conclusion, the answer, and the faults at the damage', () => {
  const history = Array.from({ length: 300 }, (_, nth) => pause(1000 + 10 * nth)).join('');
  const hints = Array.from({ length: 9 }, (): Fact => ({ kind: 'hint', text: 'a hint' }));
  const story = narrate(factsOf(history, { onset: 402 }, [ANSWER, ...hints], 12));

  expect(countSentences(story.sentences)).toBe(MAX_SENTENCES);
  expect(story.sentences.map((text) => /(?:Step|from|At|had) [\d.]*\d(?:\. \[…\])?/.exec(text)![0])).toEqual([
    ...['Step 0', 'Step 1', 'Step 2', 'Step 3. […]', 'Step 11'],
    ...['from 2.000', 'from 2.010', 'from 3.990', 'At 9.000', 'had 297'],
  ]);

  const origins: Fact = { kind: 'origins', byName: new Map([['COMMIT', ['a.js:1']]]) };
  expect(withCode(story, [origins])).toEqual(story);
  const awaiting = narrate({ ...factsOf(history, { onset: 402 }, [ANSWER], 12), awaitsCode: true });
  expect(withCode(awaiting, [origins]).sentences[9]).toBe('The source sends `COMMIT` at a.js:1.');
});

test('what a stop undid, and where it killed, are told with that stop', () => {
  const evidence = {
    lost: { n1: { loses: 'unsynced', files: [{ file: 'log', bytes: 9 }], missesSyncfs: true } },
  };
  const history = start('nemesis-0', 'power-loss', 2000, 2000, { targets: ['n1'], evidence });
  const kill: Fact = { kind: 'kill', node: 'n1', time: 2e9, point: 'before write log', place: 'a.js:1' };
  expect(narrate(factsOf(history, {}, [kill])).sentences.slice(2)).toEqual([
    'n1 had lost power by 2.000 s; the kill came before write log, inside the call at a.js:1; that undid what was not synced: 9 bytes of log.',
    expect.stringContaining('does not see sync(2)'),
  ]);
});

test('only lines of a new form are quoted, the alarming ones first', () => {
  const logs = {
    n1: [
      [500, 'served key 1'],
      [2000, 'served key 22'],
      [3000, 'compacting'],
      [9500, 'error: too late'],
    ],
    n2: [
      [600, 'peer 3 is offline'],
      [2500, 'ERROR: drive 2 not found'],
      [2600, 'ERROR: drive 3 not found'],
    ],
    n3: [[4000, 'peer 1 is offline']],
  };
  for (const [node, lines] of Object.entries(logs)) {
    mkdirSync(join(folder, 'nodes', node), { recursive: true });
    const records = lines.map(([time, event]) => `${JSON.stringify({ time, incarnation: 0, event })}\n`);
    writeFileSync(join(folder, 'nodes', node, 'node.log'), records.join(''));
  }
  expect(newLogLines(join(folder, 'nodes'), 0, factsOf(pause(1500)))).toEqual([
    { node: 'n2', time: 2.5e9, text: 'ERROR: drive 2 not found' },
    { node: 'n1', time: 3e9, text: 'compacting' },
  ]);
});

test.each([
  [true, ['Wrong.', 'Set a field of programs.', 'Wait.']],
  [false, ['Wrong.', 'Wait.']],
])('advice on a field of programs is given only if the system is one: %s', (isProgram, expected) => {
  const finding = {
    pattern: 'p',
    sentences: ['Wrong.'],
    advice: ['Wait.'],
    programAdvice: ['Set a field of programs.'],
  };
  expect(narrate({ finding, period: { from: 0, endTime: 1 }, isProgram }).sentences).toEqual(expected);
});
