/**
 * Tests each rule of each check: a correct history is `valid`, and becomes `invalid` if one line is changed to break
 * the rule.
 */
import { describe, expect, test } from 'vitest';
import { kv, register, type Model } from 'porcupine-ts';
import { checkersByName, type CheckerName } from './catalogue.ts';
import { runCheckerOnHistory } from './testing/judge.ts';
import { parseOps } from './testing/ops.ts';

interface ClauseExamples {
  /** A valid history, in the notation of `testing/ops.ts`. */
  readonly validHistory: string;
  /** For each rule: a substring of the valid history, and a replacement that breaks the rule. */
  readonly violatingEdits: { readonly [clause: string]: readonly [part: string, instead: string] };
  readonly model?: unknown;
}

const FINAL_READS_MARK = '50 runner info final-reads';

const EXAMPLES_BY_CHECKER: { readonly [name in CheckerName]?: ClauseExamples } = {
  linearizable: {
    model: kv(),
    validHistory: `
      1 0 invoke put x "a"
      2 0 ok put x "a"
      3 1 invoke get x
      4 1 ok get x "a"`,
    violatingEdits: {
      'a read of what was never written': ['4 1 ok get x "a"', '4 1 ok get x "b"'],
      'a stale read': ['4 1 ok get x "a"', '4 1 ok get x null'],
    },
  },
  sequential: {
    model: register(),
    validHistory: `
      1 0 invoke write x 1
      2 0 ok write x 1
      3 0 invoke read x
      4 0 ok read x 1`,
    violatingEdits: {
      'a process that does not see its own write': ['4 0 ok read x 1', '4 0 ok read x null'],
    },
  },
  set: {
    validHistory: `
      1 0 invoke add 1
      2 0 ok add 1
      3 1 invoke add 2
      4 1 fail add 2
      5 0 invoke read
      6 0 ok read [1]`,
    violatingEdits: {
      lost: ['ok read [1]', 'ok read []'],
      unexpected: ['ok read [1]', 'ok read [1,7]'],
      refused: ['ok read [1]', 'ok read [1,2]'],
      duplicated: ['ok read [1]', 'ok read [1,1]'],
    },
  },
  'set-full': {
    validHistory: `
      1 0 invoke add 1
      2 0 ok add 1
      3 1 invoke add 2
      4 1 fail add 2
      5 0 invoke read
      6 0 ok read [1]
      7 0 invoke read
      8 0 ok read [1]
      9 1 invoke add 3
      10 1 ok add 3
      11 0 invoke read
      12 0 ok read [1,3]`,
    violatingEdits: {
      lost: ['ok read [1,3]', 'ok read [3]'],
      phantom: ['6 0 ok read [1]', '6 0 ok read [1,7]'],
      early: ['6 0 ok read [1]', '6 0 ok read [1,3]'],
      duplicated: ['6 0 ok read [1]', '6 0 ok read [1,1]'],
      refused: ['6 0 ok read [1]', '6 0 ok read [1,2]'],
    },
  },
  everywhere: {
    validHistory: `
      1 0 invoke add 1
      2 0 ok add 1 @n1
      ${FINAL_READS_MARK}
      51 0 invoke read
      52 0 ok read [1] @n1
      53 0 invoke read
      54 0 ok read [1] @n2`,
    violatingEdits: { 'missing on one node': ['ok read [1] @n2', 'ok read [] @n2'] },
  },
  echo: {
    validHistory: `
      1 0 invoke echo "a"
      2 0 ok echo "a"`,
    violatingEdits: { 'another answer': ['ok echo "a"', 'ok echo "b"'] },
  },
  'total-queue': {
    validHistory: `
      1 0 invoke enqueue 1
      2 0 ok enqueue 1
      3 0 invoke enqueue 2
      4 0 fail enqueue 2
      5 0 invoke drain
      6 0 ok drain [1]`,
    violatingEdits: {
      lost: ['ok drain [1]', 'ok drain []'],
      unexpected: ['ok drain [1]', 'ok drain [1,7]'],
      refused: ['ok drain [1]', 'ok drain [1,2]'],
    },
  },
  counter: {
    validHistory: `
      1 0 invoke add 5
      2 0 ok add 5
      3 0 invoke read
      4 0 ok read 5`,
    violatingEdits: { 'too low': ['ok read 5', 'ok read 4'], 'too high': ['ok read 5', 'ok read 6'] },
  },
  'final-sum': {
    validHistory: `
      1 0 invoke add 5
      2 0 ok add 5
      ${FINAL_READS_MARK}
      51 0 invoke read
      52 0 ok read 5 @n1
      53 0 invoke read
      54 0 ok read 5 @n2`,
    violatingEdits: {
      'one node lacks an add': ['ok read 5 @n2', 'ok read 0 @n2'],
      'one node has an add twice': ['ok read 5 @n2', 'ok read 10 @n2'],
    },
  },
  logs: {
    validHistory: `
      1 0 invoke send x 1
      2 0 ok send x [0,1]
      3 0 invoke send x 2
      4 0 ok send x [1,2]
      5 1 invoke send x 3
      6 1 fail send x 3
      7 2 invoke poll
      8 2 ok poll {"x":[[0,1],[1,2]]}`,
    violatingEdits: {
      'another message at an offset': ['[[0,1],[1,2]]', '[[0,2],[1,1]]'],
      lost: ['[[0,1],[1,2]]', '[[1,2]]'],
      refused: ['[[0,1],[1,2]]', '[[0,1],[1,2],[2,3]]'],
      phantom: ['[[0,1],[1,2]]', '[[0,1],[1,2],[2,7]]'],
      disorder: ['[[0,1],[1,2]]', '[[1,2],[0,1]]'],
    },
  },
  'unique-ids': {
    validHistory: `
      1 0 invoke generate
      2 0 ok generate 1
      3 1 invoke generate
      4 1 ok generate 2`,
    violatingEdits: { 'one id twice': ['ok generate 2', 'ok generate 1'] },
  },
  bank: {
    validHistory: `
      1 0 invoke read
      2 0 ok read {"a":5,"b":5}
      3 0 invoke transfer {"from":"a","to":"b","amount":1}
      4 0 ok transfer {"from":"a","to":"b","amount":1}
      5 0 invoke read
      6 0 ok read {"a":4,"b":6}`,
    violatingEdits: {
      'money lost': ['{"a":4,"b":6}', '{"a":4,"b":5}'],
      'money made': ['{"a":4,"b":6}', '{"a":5,"b":6}'],
    },
  },
  draws: {
    validHistory: `
      1 0 invoke draw x
      2 0 ok draw x 11
      3 1 invoke draw x
      4 1 ok draw x 12
      5 0 invoke read x
      6 0 ok read x 12`,
    violatingEdits: {
      'a token twice': ['ok draw x 12', 'ok draw x 11'],
      'not the last one': ['ok read x 12', 'ok read x 11'],
    },
  },
  ticks: {
    validHistory: `
      1 0 invoke tick
      2 0 ok tick 10
      3 1 invoke tick
      4 1 ok tick 10`,
    violatingEdits: { backwards: ['4 1 ok tick 10', '4 1 ok tick 9'] },
  },
  'gfs-regions': {
    validHistory: `
      1 0 invoke write x "a"
      2 0 ok write x "a"
      3 0 invoke write x "b"
      4 1 invoke write x "c"
      5 0 ok write x "b"
      6 1 ok write x "c"
      7 0 invoke write x "d"
      8 0 fail write x "d"
      3000 0 invoke read x
      3001 0 ok read x "c"
      3002 1 invoke read x
      3003 1 ok read x "c"`,
    violatingEdits: {
      'from nowhere': ['3003 1 ok read x "c"', '3003 1 ok read x "z"'],
      'whose write failed': ['3003 1 ok read x "c"', '3003 1 ok read x "d"'],
      'replaced long before': ['3003 1 ok read x "c"', '3003 1 ok read x "a"'],
      'replicas that differ': ['3003 1 ok read x "c"', '3003 1 ok read x "b"'],
    },
  },
  'record-append': {
    validHistory: `
      1 0 invoke append x "a"
      2 0 ok append x 0
      3 0 invoke append x "b"
      4 0 ok append x 8
      5 0 invoke append x "c"
      6 0 fail append x "c"
      3000 0 invoke records x
      3001 0 ok records x [[0,"a"],[8,"b"]]`,
    violatingEdits: {
      torn: ['[[0,"a"],[8,"b"]]', '[[0,"a"],[8,"b"],[16,"z"]]'],
      'whose append failed': ['[[0,"a"],[8,"b"]]', '[[0,"a"],[8,"b"],[16,"c"]]'],
      'out of order': ['[[0,"a"],[8,"b"]]', '[[8,"b"],[0,"a"]]'],
      'not where it was acknowledged': ['[[0,"a"],[8,"b"]]', '[[0,"a"],[16,"b"]]'],
      'two at one offset': ['4 0 ok append x 8', '4 0 ok append x 0'],
    },
  },
  transactions: {
    validHistory: `
      1 0 invoke txn [["append","x",1]]
      2 0 ok txn [["append","x",1]]
      3 1 invoke txn [["r","x",null]]
      4 1 ok txn [["r","x",[1]]]`,
    violatingEdits: {
      'a stale read': ['["r","x",[1]]', '["r","x",[]]'],
      'from nowhere': ['["r","x",[1]]', '["r","x",[7]]'],
    },
  },
  answers: {
    validHistory: `
      1 0 invoke echo "a"
      2 0 ok echo "a"
      3 0 invoke echo "b"
      4 0 ok echo "b"`,
    violatingEdits: {
      'not as the protocol says': ['4 0 ok echo "b"', '4 0 info echo "b" !wrong%20answer:%20no_echo'],
    },
  },
};

const verdictOf = async (name: CheckerName, text: string, model: unknown): Promise<string> => {
  const history = parseOps(text).map((op) =>
    op.error === undefined ? op : { ...op, error: decodeURIComponent(op.error) },
  );
  const checker = checkersByName[name].make({ model: model as Model, timeout: 60_000 });
  return (await runCheckerOnHistory(checker, history)).verdict;
};

describe.each(Object.entries(EXAMPLES_BY_CHECKER))(
  'the rules of the checker %s',
  (name, { validHistory, violatingEdits, model }) => {
    const check = name as CheckerName;

    test('each checker accepts a history that follows all of its rules', async () => {
      expect(await verdictOf(check, validHistory, model)).toBe('valid');
    });

    test.each(Object.entries(violatingEdits))(
      'each checker rejects a history that breaks one of its rules: %s',
      async (_, [part, replacement]) => {
        const text = validHistory.replace(part, () => replacement);
        expect(text).not.toBe(validHistory);
        expect(await verdictOf(check, text, model)).toBe('invalid');
      },
    );
  },
);
