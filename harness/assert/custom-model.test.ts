import { expect, onTestFinished, test, vi } from 'vitest';
import { ILLEGAL, judgeHistory, type GivenOp, type Model } from './index.ts';

/** Pairs of concurrent additions, then a wrong read during one more. */
const history: GivenOp[] = [
  ...Array.from({ length: 40 }, (_, round) =>
    (['invoke', 'ok'] as const).flatMap((type) =>
      [0, 1].map((process) => ({ process, type, f: 'add', value: 2 * round + process })),
    ),
  ).flat(),
  { process: 1, type: 'invoke', f: 'add', value: 5 },
  { process: 0, type: 'invoke', f: 'read' },
  { process: 0, type: 'ok', f: 'read', value: 3159 },
];

function totalIn(
  Holder: new () => Map<string, number>,
): Model<Map<string, number>, { value?: number }, { value?: number }> {
  return {
    name: 'total',
    init: () => new Holder().set('sum', 0),
    step(state, { value }, output) {
      if (value !== undefined) return new Holder().set('sum', state.get('sum')! + value);
      return output === undefined || output.value === state.get('sum') ? state : ILLEGAL;
    },
  };
}

test('a violation that needs most operations is shown as its place, on one screen', async () => {
  const { message } = await judgeHistory(history, totalIn(Map), { keepIn: false });
  expect(message).toMatch(
    /add 5 +in flight; placing it first does not help\n.*read → 3159 +its result fits no state below/,
  );
  expect(message.match(/\[\["sum",\d+/g)).toEqual(['[["sum",3160', '[["sum",3165']);
  expect(message.split('\n').length).toBeLessThanOrEqual(24);
});

test(
  'a model with a class as its state is told during the search to define equal',
  { tags: ['deep'] },
  async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const { verdict, message } = await judgeHistory(history, totalIn(class extends Map<string, number> {}), {
      keepIn: false,
      memory: 2 ** 26,
    });
    expect(verdict).toBe('unknown');
    expect(message).toContain('`equal`');
    expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('define `equal`'));
  },
);
