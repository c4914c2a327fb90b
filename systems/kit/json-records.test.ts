/** @module-tag deep */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Json } from '../contract.ts';
import { encodeJson, parseAll } from './json-records.ts';
import { encodeTextRecord, scanRecords } from './records.ts';
import { caseCount } from '../../testing/same-draws.ts';

const anyJson = fc.letrec<{ json: Json }>((tie) => ({
  json: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom<Json>(null, true, false, 0, -0, 7, 10, 99, 100, 2 ** 31 - 1, 2 ** 31, -5, 0.25, 1e21),
    fc.nat(),
    fc.string({ maxLength: 12 }),
    fc.array(tie('json'), { maxLength: 4 }),
    fc.dictionary(fc.string({ maxLength: 4 }), tie('json'), { maxKeys: 4 }),
  ),
})).json;

test('encodeJson gives the same record as encoding the JSON text, for any value and length', () => {
  fc.assert(
    fc.property(
      fc.array(fc.oneof(anyJson, fc.jsonValue() as fc.Arbitrary<Json>), { maxLength: 6 }),
      (values) => {
        // Encode all values before comparing, to show that no record overwrites another.
        const records = values.map((json) => encodeJson(json));
        expect(records).toEqual(values.map((json) => encodeTextRecord(JSON.stringify(json))));
      },
    ),
    { numRuns: caseCount(500) },
  );
  for (const length of [1, 2020, 2032, 2033, 2034, 2035, 2036, 2037, 5000, 70_000]) {
    const json = 'x'.repeat(length);
    expect(encodeJson(json)).toEqual(encodeTextRecord(JSON.stringify(json)));
  }
  // Deeply nested values fill the shared buffer, so some of them end exactly at its limit.
  for (let depth = 980; depth < 1030; depth++) {
    const json = JSON.parse('['.repeat(depth) + ']'.repeat(depth)) as Json;
    expect(encodeJson(json)).toEqual(encodeTextRecord(JSON.stringify(json)));
  }
});

test('JSON records are decoded as a batch, and one invalid record fails the batch', () => {
  const parsed = (texts: readonly string[]): readonly Json[] | undefined => {
    // Insert empty records between the values. Parsing must skip them.
    const file = Buffer.concat(['', ...texts.flatMap((text) => [text, ''])].map(encodeTextRecord));
    return parseAll(
      file,
      scanRecords(file).records.filter(({ length }) => length > 0),
    );
  };
  fc.assert(
    fc.property(fc.array(anyJson, { maxLength: 6 }), (values) => {
      const texts = values.map((json) => JSON.stringify(json));
      expect(parsed(texts)).toEqual(texts.map((text) => JSON.parse(text) as Json));
    }),
  );
  for (const invalidText of [' ', '1,2', '{', '1]', '\u0000'])
    expect(parsed(['1', invalidText])).toBe(undefined);
});
