import { expect, test } from 'vitest';
import { kindOfMessage } from './message-pattern.ts';

test.each([
  ['org.opentest4j.MultipleFailuresError: 2 failures', 'org.#.MultipleFailuresError: # failures'],
  ['dial 10.0.0.7:80 after 1.5s', 'dial #:# after #'],
  ['cannot open tmp3.aBcD', 'cannot open #'],
])('the kind of the message "%s" keeps its words and the class of its exception', (message, kind) => {
  expect(kindOfMessage(message)).toBe(kind);
});
