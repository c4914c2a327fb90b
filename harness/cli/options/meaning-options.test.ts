import { Command } from 'commander';
import { expect, test } from 'vitest';
import { meaningNames } from './meaning-names.ts';
import { typedAgain, withMeaning } from './meaning-options.ts';

test('all that can be said of a history is said again to the next command', () => {
  const typed = [
    '--model',
    'set',
    '--key',
    'value',
    '--init',
    '{"x":"a b"}',
    '--nil-reads',
    'unknown',
    '--map',
    'add=publish,read=look',
    '--failed-cas',
    'dropped',
    '--level',
    'snapshot-isolation',
  ];
  const command = withMeaning(new Command(), meaningNames).parse(typed, { from: 'user' });
  const again = withMeaning(new Command(), meaningNames).parse([...typedAgain(command.opts())], {
    from: 'user',
  });
  expect(command.opts()).toMatchObject({ model: 'set', init: { x: 'a b' }, failedCas: 'dropped' });
  expect(again.opts()).toEqual(command.opts());
});
