import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { judge } from './judge.ts';
import { readLogLines } from './logs.ts';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'faultline-logs-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const HISTORY = `{"index":0,"time":0,"process":0,"type":"invoke","f":"get"}
{"index":1,"time":1,"process":0,"type":"ok","f":"get"}
`;

async function judgeOutput(output: string | undefined, logPattern?: string): Promise<string> {
  const history = join(folder, 'history.jsonl');
  writeFileSync(history, HISTORY);
  const node = join(folder, 'nodes', 'n2');
  mkdirSync(node, { recursive: true });
  if (output !== undefined) writeFileSync(join(node, 'output.log'), output);
  const { checks } = await judge(history, {
    workload: {},
    checks: ['log-pattern'],
    require: undefined,
    logPattern,
    timeout: 60_000,
  });
  const { verdict, summary } = checks.find(({ checker }) => checker === 'log-pattern')!;
  return `${verdict}: ${summary}`;
}

test.each([
  ['Go', 'panic: runtime error: index out of range'],
  ['Rust', "thread 'main' panicked at src/main.rs:4:5:"],
  ['Java', 'Exception in thread "main" java.lang.IllegalStateException'],
  ['C', 'store.c:71: put: Assertion `size > 0` failed.'],
])("a program's panic in %s is found by the log check", async (_, line) => {
  expect(await judgeOutput(`started\r\n${line}\r\nexit status 2`)).toBe(
    `invalid: n2 logged, on line 2 of output.log: ${line}`,
  );
});

test("a plan's log pattern replaces the default pattern for panics", async () => {
  expect(await judgeOutput('panic: no\nstopped', '^stopped$')).toMatch(/^invalid: n2 logged, on line 2/);
  expect(await judgeOutput(`${'x'.repeat(200_000)}\nlast`, 'corrupt')).toMatch(
    /^valid: .* \(2 lines in 1 log\)$/,
  );
});

test('the log check is unknown if there is no log', async () => {
  expect(await judgeOutput(undefined)).toBe('unknown: there are no logs');
});

test('a log is read whole if a line ending straddles two reads, and a line of several MiB is split', () => {
  const first = 'a'.repeat(2 ** 16 - 1);
  const long = 'é'.repeat(3 * 2 ** 20);
  writeFileSync(join(folder, 'log'), `${first}\r\n\n${long}`);
  const [one, two, ...pieces] = readLogLines(folder, join(folder, 'log'));
  expect([one === first, two, pieces.length, pieces.join('') === long]).toEqual([true, '', 3, true]);
});
