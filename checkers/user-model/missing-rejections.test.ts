import { ILLEGAL } from 'porcupine-ts';
import { expect, test } from 'vitest';
import type { Json } from '../../history/op.ts';
import { MissingRejections } from './missing-rejections.ts';

interface Step {
  initial?: unknown;
  state?: unknown;
  argument?: Json;
  output?: { value?: Json } | undefined;
}

test.each<[next: unknown, step: Step, isDoubtful: boolean]>([
  [false, {}, true],
  [null, {}, true],
  [undefined, { output: {} }, true],
  [undefined, { initial: undefined }, true],
  [undefined, { initial: undefined, output: {} }, false],
  [5, {}, false],
  [false, { output: undefined }, false],
  [false, { output: {} }, false],
  [false, { state: false }, false],
  [null, { initial: null }, false],
  [false, { argument: false }, false],
  [null, { output: { value: null } }, false],
])('whether the result %s of the step %o may be meant as a rejection: %s', (next, step, isDoubtful) => {
  const { initial, state, argument, output } = {
    initial: 0,
    state: 1,
    argument: 2,
    output: { value: 3 },
    ...step,
  };
  const watch = new MissingRejections(initial);
  watch.observe(state, { f: 'swap', value: argument }, output, next);
  expect(watch.description !== undefined).toBe(isDoubtful);
});

test('the first doubtful result is described, until its own function rejects properly', () => {
  const watch = new MissingRejections(0);
  const observe = (f: string, next: unknown): void => watch.observe(1, { f }, { value: 3 }, next);
  observe('read', false);
  observe('read', null);
  observe('write', ILLEGAL);
  expect(watch.description).toMatch(/^false for read/);
  observe('read', ILLEGAL);
  expect(watch.description).toBeUndefined();
});
