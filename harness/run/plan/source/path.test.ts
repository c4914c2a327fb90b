import { expect, test } from 'vitest';
import type { Op } from '../../../../history/op.ts';
import { commonFunctions, firstSteps, listPath } from './path.ts';
import type { SourceStack } from './stepper.ts';

/** Each word is a stack, innermost first. */
const stepsOf = (text: string) =>
  text.split(' ').map((word, number) => ({
    node: 'n1',
    number,
    stack: word
      .split('<')
      .map((name) => ({ name, owner: name, file: 'a.js', line: 1 })) as unknown as SourceStack,
  }));

const GET = { invocation: { f: 'get' } as Op, steps: stepsOf('log auth serve') };

test.each([
  ['log auth serve put<serve', 'log, auth, serve and put'],
  ['log auth serve put<serve append<put sync apply', 'put, append, sync, apply and 3 more'],
  ['serve put<serve a<put b<a c d<c e f g', 'b, c, d, e, f, g and 3 more'],
])('the path %s is listed as %s', (path, text) => {
  const put = { invocation: { f: 'put' } as Op, steps: stepsOf(path) };
  const listed = listPath(firstSteps(put.steps), commonFunctions([GET, put]));

  expect(listed.replaceAll(/\(\) at \S*a\.js:1/g, '')).toBe(text);
});
