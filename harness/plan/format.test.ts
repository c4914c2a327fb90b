import { expect, test } from 'vitest';
import { printable, printableLine } from '../../platform/text/printable.ts';
import { formatProblems } from './format.ts';
import { resolvePlan } from './resolve.ts';
import { componentCatalogue } from './testing/catalogue.ts';

function formatPlanText(text: string, set: readonly string[] = []): string {
  const resolved = resolvePlan(text, 'plans/p.yaml', { set }, componentCatalogue);
  return 'plan' in resolved ? 'a plan' : formatProblems(resolved.problems);
}

test('a plan error is formatted with its location, in a file or in an option', () => {
  const text = `system: { name: raft-kv }
workload: { name: kv }
nemesis:
  - { fault: partition, shape: majority-ring, every: 5s, for: 2s }
`;
  expect(formatPlanText(text, ['workload.raet=100/s']))
    .toBe(`error: nemesis.0.shape: unknown shape \`majority-ring\`
 --> plans/p.yaml:4:32
  |
4 |   - { fault: partition, shape: majority-ring, every: 5s, for: 2s }
  |                                ^^^^^^^^^^^^^
  = expected: one of one, random-halves, majority-minority, majorities-ring, bridge, minority-third, isolate-leader, clients, link, partial
  = hint: did you mean \`majorities-ring\`?

error: --set workload.raet=100/s: unknown field \`raet\`
  = expected: one of name, model, functions, requests, copies, clients, rate, burst, keys, ops, opTimeout, route, resend, txnLength, writesPerKey, openAhead, operations
  = hint: did you mean \`rate\`?

2 errors in plans/p.yaml; nothing was started
`);
});

test('the gutter of a source excerpt is as wide as the line number', () => {
  const text = `${'#\n'.repeat(9)}system: { name: log }\nworkload: { name: queue }\nseed: -1\n`;
  expect(formatPlanText(text))
    .toBe(`error: seed: expected an integer from 0 to 4294967295, found the number -1
  --> plans/p.yaml:12:7
   |
12 | seed: -1
   |       ^^

1 error in plans/p.yaml; nothing was started
`);
});

test('a source excerpt shows only part of a long line', () => {
  const faults = '{ fault: pause }, '.repeat(20);
  const text = `system: { name: raft-kv }\nworkload: { name: kv }\nnemesis: [${faults}{ fault: puase }, ${faults}]\n`;
  expect(formatPlanText(text)).toBe(`error: nemesis.20.fault: unknown fault \`puase\`
 --> plans/p.yaml:3:380
  |
3 | …ault: pause }, { fault: pause }, { fault: pause }, { fault: puase }, { fault: pause }, { fault: pause }, { fault: pause …
  |                                                              ^^^^^
  = expected: one of partition, pause, crash, power-loss, shutdown, upgrade, delay, packet, move, dns, clock, disk, flip, do, quiet, stall, hold, rejoin, procedure
  = hint: did you mean \`pause\`?

1 error in plans/p.yaml; nothing was started
`);
});

test('escape sequences of a plan, a file name or an option never reach the terminal', () => {
  const escape = '\u001b]0;owned\u0007\u001b[2J\u009b31m\u202e';
  const text = `system: { name: "${escape}" }\nworkload: { name: kv, "\\e[31m": 1 }\n"${escape}": 2\n`;
  const resolved = resolvePlan(
    text,
    `${escape}.yaml`,
    { set: [`seed=${escape}`, `${escape}=1`] },
    componentCatalogue,
  );
  const output = 'problems' in resolved ? formatProblems(resolved.problems) : '';
  expect(output).toContain('unknown system `\\x1b]0;owned\\x07\\x1b[2J\\x9b31m\\u202e`');
  expect(output.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Cf}]/u);
});

test('the caret under a plan error is aligned after tabs and escaped characters', () => {
  const text = 'system: { name: raft-kv }\nworkload: { name: kv }\nchecks: [\t"\u0007", x]\n';
  expect(
    formatPlanText(text)
      .split('\n')
      .filter((line) => /^. \|/.test(line)),
  ).toEqual([
    '  |',
    '3 | checks: [ "\\x07", x]',
    '  |           ^^^^^^',
    '  |',
    '3 | checks: [ "\\x07", x]',
    '  |                   ^',
  ]);
});

test('plan errors are grouped by file, and their number is limited', () => {
  const problem = { line: undefined, column: undefined, path: '', message: 'file not found' };
  const manyProblems = Array.from({ length: 60 }, (_, i) => ({ ...problem, file: `${i % 2}.yaml` }));
  const text = formatProblems(manyProblems);
  expect(text.match(/^error/gm)?.length).toBe(50);
  expect(text.split('\n').at(-2)).toBe('60 errors in 2 files, the first 50 shown; nothing was started');
  expect(formatProblems([])).toBe('');
});

test('plan errors are formatted with the colours that the caller supplies', () => {
  const paint = (name: string) => (text: string) => `<${name}>${text}</${name}>`;
  const problems = [
    { file: 'p', line: 1, column: 1, path: 'seed', message: 'no', excerpt: { text: 'x', length: 1 } },
  ];
  expect(formatProblems(problems, { red: paint('r'), blue: paint('b'), bold: paint('B') })).toContain(
    '<r>error</r>: <B>seed: no</B>\n <b>--></b> p:1:1\n  <b>|</b>\n<b>1</b> <b>|</b> x\n  <b>|</b> <r>^</r>',
  );
});

test('`printable` keeps newlines and tabs, and `printableLine` escapes them', () => {
  expect(printable('a\tb\nc\r\u001b')).toBe('a\tb\nc\\r\\x1b');
  expect(printableLine('a\tb\nc\r\u001b\u2028\u{e0001}\ud800é漢👍')).toBe(
    'a\\tb\\nc\\r\\x1b\\u2028\\u{e0001}\\ud800é漢👍',
  );
});
