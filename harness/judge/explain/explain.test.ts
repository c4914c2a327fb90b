import { describe, expect, test } from 'vitest';
import { workloads } from '../../../workloads/index.ts';
import type { Json, Op } from '../../../history/op.ts';
import { RunningCheck } from '../judge.ts';
import type { Explanation } from './index.ts';
import { Explainer } from './linearizable.ts';

/**
 * Parses a history with one op per line, 10 ms apart. `0 put k1 a` is an invocation by process 0 and `0 ok` its
 * completion, optionally with a result and a node (`@n2`). `final` marks the final reads, `cut n2` and `heal` are a
 * partition, `power off` and `power gone` are a power loss of n1, and `n2 leader 4` is a node's status.
 */
function parseHistory(lines: readonly string[]): Op[] {
  const doing = new Map<number, { f: string; key?: string; value?: Json }>();
  return lines.map((line, index): Op => {
    const at = { index, time: index * 1e7 };
    const [processText, word = '', ...rest] = line.split(' ');
    if (processText === 'final') return { ...at, process: 'runner', type: 'info', f: 'final-reads' };
    if (processText === 'cut') {
      const value = { targets: [word], about: `${word} | the others` };
      return {
        ...at,
        process: 'nemesis-0',
        type: rest[0] === 'on' ? 'ok' : 'invoke',
        f: 'partition.start',
        value,
      };
    }
    if (processText === 'power') {
      const type = word === 'off' ? 'invoke' : 'ok';
      return { ...at, process: 'nemesis-0', type, f: 'power-loss.start', value: { targets: ['n1'] } };
    }
    if (processText === 'heal') {
      return { ...at, process: 'nemesis-0', type: word === 'done' ? 'ok' : 'invoke', f: 'partition.stop' };
    }
    if (/^n\d$/.test(processText!)) {
      const value = { role: word, term: Number(rest[0]) };
      return { ...at, process: 'host', type: 'info', f: 'node.status', node: processText!, value };
    }
    const process = Number(processText);
    if (word === 'ok' || word === 'fail' || word === 'info') {
      const invocation = doing.get(process)!;
      const node = rest.find((part) => part.startsWith('@'))?.slice(1);
      const answer = rest.filter((part) => !part.startsWith('@')).join(' ');
      const isRead = invocation.f === 'get';
      return {
        ...at,
        process,
        type: word,
        f: invocation.f,
        ...(invocation.key !== undefined && { key: invocation.key }),
        ...(word === 'fail' && answer !== '' && { error: answer }),
        ...(isRead ? { value: answer === '' ? null : answer } : { value: invocation.value ?? null }),
        ...(node !== undefined && { node }),
      };
    }
    const [key, ...words] = rest;
    const value: Json | undefined =
      word === 'cas' ? [words[0]!, words[1]!] : word === 'append' ? ` ${words[0]!}` : words[0];
    const invocation = { f: word, key: key!, ...(value !== undefined && { value }) };
    doing.set(process, invocation);
    return { ...at, process, type: 'invoke', ...invocation };
  });
}

const explainLines = (...lines: string[]): Promise<Explanation | undefined> =>
  explanationOf(parseHistory(lines));

async function explanationOf(ops: readonly Op[]): Promise<Explanation | undefined> {
  const judgement = new RunningCheck({
    workload: workloads['kv']!,
    checks: ['linearizable'],
    require: undefined,
    timeout: 60_000,
  });
  for (const op of ops) judgement.push(op);
  const { checks } = await judgement.finish();
  const explainer = Explainer.forChecks(checks as never, { leaderRole: 'leader' });
  for (const op of ops) explainer?.push(op);
  const { topics: _, ...explanation } = explainer?.finish() ?? {};
  return explainer && (explanation as Explanation);
}

test('a correct history has nothing to explain', async () => {
  expect(await explainLines('0 put k1 a', '0 ok', '1 get k1', '1 ok a')).toBeUndefined();
});

test('the explanation of a violation mentions no times if the history has none', async () => {
  const ops = parseHistory(['0 put k1 a', '0 ok', '0 put k1 b', '0 ok', '1 get k1', '1 ok a']);
  const { sentences = [] } = (await explanationOf(ops.map((op) => ({ ...op, time: 0 })))) ?? {};
  expect(sentences.join(' ')).toContain('acknowledged before the read began');
  expect(sentences.join(' ')).not.toMatch(/\d m?s\b/);
});

describe('the explanation of each anomaly', () => {
  test.each<[string, string[]]>([
    ['a stale read', ['0 put k1 a', '0 ok', '0 put k1 b', '0 ok', '1 get k1', '1 ok a @n2']],
    ['a stale read of an absent key', ['0 put k1 a', '0 ok', '1 get k1', '1 ok']],
    ['a stale read after a delete', ['0 put k1 a', '0 ok', '0 delete k1', '0 ok', '1 get k1', '1 ok a']],
    [
      'a stale read of an appended string',
      ['0 put k1 a', '0 ok', '0 append k1 b', '0 ok', '1 get k1', '1 ok a'],
    ],
    ['a stale compare-and-set', ['0 put k1 a', '0 ok', '0 put k1 b', '0 ok', '1 cas k1 a c', '1 ok']],
    [
      'a lost write',
      ['0 put k1 a', '0 ok', '0 put k1 b', '0 ok', 'final', '1 get k1', '1 ok a', '2 get k1', '2 ok a'],
    ],
    [
      'a missed write that a later read returns',
      ['0 put k1 a', '0 ok', '0 put k1 b', '0 ok', 'final', '1 get k1', '1 ok a', '2 get k1', '2 ok b'],
    ],
    ['a phantom value', ['0 put k1 a', '0 ok', '1 get k1', '1 ok c']],
    ['a value of another key', ['0 put k2 c', '0 ok', '1 get k1', '1 ok c']],
    ['a value read before its write', ['1 get k1', '1 ok c', '0 put k1 c', '0 ok']],
    ['a dirty read', ['0 put k1 c', '0 fail no-leader', '1 get k1', '1 ok c']],
    ['a duplicate append', ['0 append k1 a', '0 ok', '1 get k1', '1 ok  a a']],
    [
      'an order flip',
      ['0 put k1 a', '0 ok', '0 put k1 b', '1 get k1', '1 ok b @n1', '2 get k1', '2 ok a @n3', '0 ok'],
    ],
    [
      'a disagreement',
      [
        '0 put k1 a',
        '1 put k1 b',
        '2 get k1',
        '2 ok a',
        '2 get k1',
        '2 ok b',
        '3 get k1',
        '3 ok a',
        '0 ok',
        '1 ok',
      ],
    ],
    ['a lost update', ['0 put k1 a', '0 ok', '1 cas k1 a b', '2 cas k1 a c', '1 ok', '2 ok']],
  ])('the explanation matches its snapshot for %s', async (_, lines) => {
    expect(await explainLines(...lines)).toMatchSnapshot();
  });
});

describe('faults during the violation', () => {
  test.each([
    ['is explained as a lost write if no later read returns it', [], 'lost write'],
    ['is explained as a stale read if a later read returns it', ['1 get k1', '1 ok a b'], 'stale read'],
  ])('an append that is missing after a power loss %s', async (_, later, pattern) => {
    const writes = ['0 put k1 a', '0 ok @n1', '0 append k1 b', '0 ok @n1'];
    const found = await explainLines(
      ...writes,
      'power off',
      'power gone',
      '1 get k1',
      '1 ok a @n2',
      ...later,
    );
    expect(found?.pattern).toBe(pattern);
    expect(found?.sentences).toContain('n1 had lost power by 0.050 s.');
  });

  test('the explanation names a partitioned node that still reported itself as leader', async () => {
    const found = await explainLines(
      '0 put k1 a',
      '0 ok @n3',
      'cut n3',
      'cut n3 on',
      'n3 leader 4',
      'n1 leader 5',
      '0 put k1 b',
      '0 ok @n1',
      '1 get k1',
      '1 ok a @n3',
      'heal',
      'heal done',
    );
    expect(found).toMatchSnapshot();
    expect(found!.pattern).toBe('split brain: stale read');
  });

  test('the explanation has the last fault, even if it ended before the first operation of the counterexample', async () => {
    const found = await explainLines(
      'cut n3',
      'cut n3 on',
      'heal',
      'heal done',
      '0 put k1 a',
      '0 ok @n3',
      '0 put k1 b',
      '0 ok @n1',
      '1 get k1',
      '1 ok a @n3',
    );
    expect(found!.sentences.join(' ')).toContain('cut off');
  });
});

describe('unproven claims', () => {
  test('an explanation does not call a read stale if its value may have been written again', async () => {
    // The second put of "a" has an unknown outcome, so it may take effect at any later time.
    const lines = ['0 put k1 a', '0 ok', '2 put k1 a', '2 info', '0 put k1 b', '0 ok', '1 get k1', '1 ok a'];
    expect(await explainLines(...lines)).toBeUndefined();
    const more = await explainLines(...lines, '1 get k1', '1 ok b', '1 get k1', '1 ok a');
    expect(more).toMatchSnapshot();
    expect(more!.sentences.join(' ')).not.toContain('overwritten');
  });
});
