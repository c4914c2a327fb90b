import { expect, test } from 'vitest';
import { EdnReader } from './formats/edn/edn-reader.ts';
import { exactJson } from './formats/edn/edn-value.ts';
import { formatValue, withoutTags } from './notation.ts';

const EDN = [
  '[:unavailable "no leader"]',
  '#{1 2}',
  '{:a [1 nil], :b {"c}" #{:d}}}',
  '123456789012345678901',
  '1.0',
  '##NaN',
  '10M',
  '1/3',
  '\\a',
  'java.io.IOException',
  '#inst "2026-03-01T09:00:00Z"',
];

test.each(EDN)('the EDN value %s is displayed as it was written', (text) => {
  const value = exactJson(new EdnReader(text, 0, true).form());
  expect(formatValue(value)).toBe(text);
  const embedded = withoutTags(`read ${JSON.stringify(value)} → ${JSON.stringify(value)}`);
  expect(embedded).not.toContain('"#');
  if (!Array.isArray(value)) expect(embedded).toBe(`read ${text} → ${text}`);
});

test('history values without EDN tags are shown as JSON', () => {
  expect(formatValue([1, null, { '#hashtag': 'a' }])).toBe('[1,null,{"#hashtag":"a"}]');
});

test('formatting for display leaves text unchanged if it was truncated inside an EDN-tagged value', () => {
  expect(withoutTags('{"#keyword":"a"} {"#set":[1,')).toBe(':a {"#set":[1,');
});
