import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseOps } from '../../checkers/testing/ops.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import {
  assertGuarantee,
  assertLinearizable,
  ILLEGAL,
  type GivenHistory,
  type GivenOp,
  type Model,
} from './index.ts';
import './vitest.ts';

const folder = temporaryFolder('guarantees');
const unsaved = { keepIn: false } as const;

function inFile(ops: readonly GivenOp[]): string {
  const file = join(folder, 'history.jsonl');
  writeFileSync(file, ops.map((op) => `${JSON.stringify(op)}\n`).join(''));
  return file;
}

describe.each<[string, (ops: readonly GivenOp[]) => GivenHistory]>([
  ['an array', (ops) => ops],
  ['a file', inFile],
])('with %s', (_, given) => {
  test('a weaker guarantee is asserted and explained', async () => {
    const history = given(
      parseOps('0 0 invoke put x 1\n1 0 ok put x 1 @n1\n51 0 invoke get x\n52 0 ok get x 0 @n2'),
    );
    const options = { init: 0, keepIn: folder };

    await expect(assertGuarantee(history, 'causal', options)).rejects.toThrow(
      /own write not seen\n.* on n1 .* on n2 [^]*--init 0 --checker causal$/,
    );
    await expect(history).toSatisfyGuarantee('regular-register', { ...options, staleness: 60 });
    await expect(history).not.toSatisfyGuarantee('regular-register', { ...options, staleness: 40 });
    await expect(assertGuarantee(history, 'causal', { staleness: 60 })).rejects.toThrow('has no effect here');
  });

  const meter: Model = {
    name: 'meter',
    init: () => 0,
    step(sum, input, output) {
      const next = Number(sum) + ((input as { weight?: number }).weight ?? 1);
      return output === undefined || (output as { value: number }).value === next ? next : ILLEGAL;
    },
  };
  const count = (fields: object): GivenOp[] => [
    { process: 0, type: 'invoke', f: 'count', ...fields },
    { process: 0, type: 'ok', f: 'count', value: 1, ...fields },
  ];

  test('an extra field is refused only if the model reads it', async () => {
    await assertLinearizable(given(count({ trace: 5, key: 'a' })), meter, unsaved);
    for (const weight of [5, { grams: 5 }])
      await expect(assertLinearizable(given(count({ weight })), meter, unsaved)).rejects.toThrow(
        'put `weight` into `value`',
      );
  });

  test('operations with and without a key need keyOf', async () => {
    const history = given([...count({ key: 'a' }), ...count({})]);
    await expect(assertLinearizable(history, meter, unsaved)).rejects.toThrow('count (op 2) has no key');
    await expect(history).not.toBeLinearizable({ ...meter, keyOf: () => 'all' }, unsaved);
  });
});
