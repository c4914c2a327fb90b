import { expect, test } from 'vitest';
import { explainOverlappingValues } from './lifetimes.ts';
import { ViolationContext } from './violation-context.ts';
import { historyOf } from './testing/explained.ts';
import { collectValueVersions } from './versions.ts';

/** Ops 1 and 2 both read 60 early enough to prove the violation. */
const HISTORY =
  '0 write 60; 1 read; 5 read; 2 write 65; 1 ok 60; 5 ok 60; 3 read; 2 ok; 0 ok; 4 read; 3 ok 65; 4 ok 60';

test.each([1, 2])(
  'the explanation of two values whose lifetimes in a register overlap cites op %d if the counterexample contains it',
  (read) => {
    const violationContext = new ViolationContext('');
    for (const op of historyOf(HISTORY.split('; '))) violationContext.push(op);
    const proof = [0, read, 3, 6, 9];
    const operations = violationContext.operations.map((operation) => ({
      ...operation,
      isInProof: proof.includes(operation.op),
    }));
    const { sentences } = explainOverlappingValues(
      { operation: operations.at(-1)!, observedValue: 60 },
      collectValueVersions(operations, null),
    )!;
    const cited = [...sentences.join(' ').matchAll(/\(op (\d+)\)/g)].map(([, op]) => Number(op));
    expect(cited).toEqual([read, 9, 6, 3]);
  },
);
