import { expect, test } from 'vitest';
import { endingOf } from '../../checkers/run/crashes/ending.ts';
import { hasExternalCause } from '../../checkers/run/crashes/excuses.ts';
import { kindOfCrash } from '../../checkers/run/crashes/exits.ts';
import { exited, inBackground, notStarted, withOutput } from './process-end.ts';

const OUTPUTS = [
  [],
  ['listening'],
  ['Error: no database at 10.9.0.1:5432', '    at connect (a.js:1:1)'],
  ['panic: nil map', 'goroutine 1 [running]:'],
  ['listen tcp :80: bind: address already in use'],
];
const STATUSES = [exited(0, null), exited(2, null), exited(null, 'SIGSEGV'), exited(null, 'SIGKILL')];
const ENDS = STATUSES.flatMap((status) => OUTPUTS.map((output) => withOutput(status, output)));

test.each(ENDS)('the fields of "$reason" are those that an old run gives', ({ reason, ending }) => {
  expect(endingOf({ reason })).toEqual(ending);
  expect(kindOfCrash({ reason, ending })).toBe(kindOfCrash({ reason }));
});

test.each(ENDS)(
  'one process of a node that ends with "$reason" keeps its signature',
  ({ reason, ending }) => {
    const ofProcess = { reason: `process api: ${reason}` };
    expect(kindOfCrash({ ...ofProcess, ending: { ...ending, process: 'api' } })).toBe(kindOfCrash(ofProcess));
  },
);

test.each([notStarted('no such file'), inBackground(exited(0, null))])(
  '"$reason" is no failure of the program, with or without its fields',
  ({ reason, ending }) => {
    expect([hasExternalCause({ reason }, []), hasExternalCause({ reason: '', ending }, [])]).toEqual([
      true,
      true,
    ]);
  },
);
