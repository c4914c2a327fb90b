import { expect, test } from 'vitest';
import { sparkline, type SparklineColumn } from './sparkline.ts';

const columnsOf = (values: readonly (number | undefined)[]): SparklineColumn[] =>
  values.map((value) => ({ value, style: 'chart' }));
const plainTextOf = (lines: ReturnType<typeof sparkline>): string[] =>
  lines.map((line) => line.map((span) => span.text).join(''));

test('a sparkline scales from zero to the maximum, shows unknown values as dots, and keeps small values visible', () => {
  expect(plainTextOf(sparkline(columnsOf([0, 1, 25, 50, 100, undefined, 0.001]), 100))).toEqual([' ▁▂▄█·▁']);
});

test('a sparkline of two lines has twice the resolution', () => {
  expect(plainTextOf(sparkline(columnsOf([0, 25, 50, 75, 100, undefined]), 100, 2))).toEqual([
    '   ▄█ ',
    ' ▄███·',
  ]);
});

test('adjacent sparkline cells of the same style are merged into one span', () => {
  const mixedColumns: SparklineColumn[] = [
    { value: 1, style: 'chart' },
    { value: 1, style: 'shaded' },
    { value: 1, style: 'shaded' },
  ];
  expect(sparkline(mixedColumns, 1)[0]!.map(({ text, style }) => [text, style])).toEqual([
    ['█', 'chart'],
    ['██', 'shaded'],
  ]);
});
