import { describe, expect, test } from 'vitest';
import { MalformedAnnotation, type Annotation } from './annotation.ts';
import { checkOperations } from './check.ts';
import { register } from './models/register.ts';

const check = (annotations: readonly Annotation[]): readonly Annotation[] =>
  checkOperations(register(), [], { annotations }).annotations;

describe('annotations', () => {
  test('timeline annotations passed to the linearizability checker are returned unchanged in its result', () => {
    const annotations = [
      { process: 'nemesis', start: 3, end: 8, description: 'n1 is cut off' },
      { process: 2, start: 4, description: 'n2 leads' },
    ];
    expect(check(annotations)).toEqual(annotations);
  });

  test('a linearizability result has no timeline annotations by default', () =>
    expect(checkOperations(register(), []).annotations).toEqual([]));

  test.each<[string, Annotation]>([
    ['ends before it starts', { process: 0, start: 2, end: 1, description: 'x' }],
    ['has no time', { process: 0, start: NaN, description: 'x' }],
    ['never ends', { process: 0, start: 0, end: Infinity, description: 'x' }],
    ['has no description', { process: 0, start: 0, description: '' }],
  ])('a timeline annotation that %s is rejected', (_, malformed) => {
    const validAnnotation = { process: 0, start: 0, description: 'x' };
    expect(() => check([validAnnotation, malformed])).toThrow(MalformedAnnotation);
    expect(() => check([validAnnotation, malformed])).toThrow('annotation 1 ');
  });
});
