import { Command } from 'commander';
import { expect, test } from 'vitest';
import { interpretationNames } from './interpretation-names.ts';
import { formatCheckArguments, addInterpretationOptions } from './interpretation-options.ts';

test('every option that affects how a history is read is repeated in the suggested command', () => {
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
  const command = addInterpretationOptions(new Command(), interpretationNames).parse(typed, {
    from: 'user',
  });
  const reparsed = addInterpretationOptions(new Command(), interpretationNames).parse(
    [...formatCheckArguments(command.opts())],
    {
      from: 'user',
    },
  );
  expect(command.opts()).toMatchObject({ model: 'set', init: { x: 'a b' }, failedCas: 'dropped' });
  expect(reparsed.opts()).toEqual(command.opts());
});
