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
      parseOps(
        '0 0 invoke put x 1\n1 0 ok put x 1 @n1\n51 0 invoke get x\n52 0 ok get x 0 @n2\n99 1 invoke get x\n100 1 ok get x 1',
      ),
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

  test('a model gets the extra fields that it reads', async () => {
    await assertLinearizable(given(count({ trace: 5, key: 'a' })), meter, unsaved);
    await assertLinearizable(given(count({ weight: 1 })), meter, unsaved);
    await expect(given(count({ weight: 5 }))).not.toBeLinearizable(meter, unsaved);
  });

  test('an extra field of a completion is refused if the model reads it', async () => {
    const step: Model['step'] = (sum, input, output) =>
      meter.step(
        sum,
        input,
        output && { value: (output as { total?: number }).total ?? (output as { value: number }).value },
      );
    await expect(assertLinearizable(given(count({ total: 5 })), { ...meter, step }, unsaved)).rejects.toThrow(
      'put `total` into `value`',
    );
  });

  test('a function that never has a key needs keyOf', async () => {
    const history = given([...count({ key: 'a' }), ...count({ f: 'total' })]);
    await expect(assertLinearizable(history, meter, unsaved)).rejects.toThrow(
      /total \((op 2|line 3)\) has no key/,
    );
    await expect(history).not.toBeLinearizable({ ...meter, keyOf: () => 'all' }, unsaved);
  });
});
