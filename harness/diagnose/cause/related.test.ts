import { expect, test } from 'vitest';
import type { Operation } from '../../../tracer/index.ts';
import { relatedOperations } from './related.ts';

/** Parses `2 writes a`. `locks` and `unlocks` change their object, as atomic operations do. */
function operationOf(text: string, step: number): Operation {
  const [thread, verb, name = ''] = text.replace(/^[<>]/, '').split(' ');
  return {
    actor: { pid: 1, thread: Number(thread) },
    kind: verb === 'reads' ? 'read' : verb === 'writes' ? 'write' : 'other',
    objects: [{ key: name, kind: 'memory', name }],
    isReadOnly: verb === 'reads',
    step,
    point: step,
    time: step,
  };
}

// `<` marks the early operation of the swap, and `>` the late one.
test.each<[name: string, log: string, related: string[], data?: string]>([
  [
    'a lock leads to the only data that it guards, even if both sides write that',
    '<2 locks m, 2 writes a, 2 unlocks m, >1 locks m, 1 writes a, 1 unlocks m',
    ['2 writes a', '1 writes a'],
    'a',
  ],
  [
    'of several guarded values, one that a side only reads is preferred to a counter',
    '<2 locks m, 2 writes count, 2 writes a, 2 unlocks m, >1 locks m, 1 writes count, 1 reads a, 1 unlocks m',
    ['2 writes a', '1 reads a'],
    'a',
  ],
  [
    "without guarded data, a lock leads to the late side's previous critical section",
    '1 locks m, 1 unlocks m, <2 locks m, 2 unlocks m, 2 writes a, >1 locks m, 1 unlocks m, 1 reads a',
    ['1 locks m', '1 unlocks m'],
  ],
  [
    'a deadlock leads to the other lock',
    '1 locks n, <2 locks m, 2 locks n, >1 locks m',
    ['1 locks n', '2 locks n'],
  ],
  [
    "a lost update leads to the late side's read and the early side's write",
    '1 reads a, <2 reads a, 2 writes a, >1 writes a',
    ['1 reads a', '2 writes a'],
  ],
  [
    'a check of one value and a use of another lead to both sides of the check',
    '1 reads open, 2 writes open, <2 writes buffer, >1 reads buffer',
    ['1 reads open', '2 writes open'],
  ],
  [
    'an old conflict may be set-up, and is left out',
    '1 writes size, 1 reads b, 1 reads c, 1 reads d, 1 reads e, 2 reads size, <2 writes a, >1 reads a',
    [],
  ],
])('%s', (_, script, expected, data) => {
  const texts = script.split(', ');
  const log = texts.map(operationOf);
  const marked = (mark: string): Operation => log[texts.findIndex((text) => text.startsWith(mark))]!;
  const related = relatedOperations(log, marked('<'), marked('>'), marked('<').kind === 'other');
  expect(related.operations.map(({ step }) => texts[step])).toEqual(expected);
  expect(related.data?.name).toBe(data);
});
