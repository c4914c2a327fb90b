/** An example of a user's workload module, with a stateful generator and a custom model. */
import { ILLEGAL } from 'porcupine-ts';
import type { UserWorkload } from '../../harness/plan/index.ts';

export const workload: UserWorkload = {
  functions: { push: 2, pop: 1 },
  words: { push: 'put', pop: 'take' },
  generator({ drawFunction }) {
    let next = 1;
    const pushedValues = new Set<unknown>();
    return {
      next: () => (drawFunction() === 'pop' ? { f: 'pop' } : { f: 'push', value: next++ }),
      completed({ f, value }, completion) {
        if (f === 'push') pushedValues.add(value);
        else if (completion.type === 'ok') pushedValues.delete(completion.value);
      },
      final: () => Array.from({ length: pushedValues.size + 1 }, () => ({ f: 'pop' })),
    };
  },
  model: {
    name: 'stack',
    init: () => '',
    step(state, { f, value }, output) {
      const stack = state as string;
      if (f === 'push') return `${stack} ${value}`;
      const [top = ''] = / ?\d*$/.exec(stack) ?? [];
      return output === undefined || (output.value ?? '') === (top && Number(top))
        ? stack.slice(0, stack.length - top.length)
        : ILLEGAL;
    },
  },
};
