import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Op } from './op.ts';
import { HistoryFormatError, readHistory, type TornLine } from './reader.ts';
import { HistoryWriter } from './writer.ts';

let folder: string;
let file: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-history-'));
  file = join(folder, 'history.jsonl');
});
afterEach(() => rmSync(folder, { recursive: true }));

const rethrow = (error: Error): never => {
  throw error;
};

function writeHistory(times: readonly number[]): Op[] {
  let i = 0;
  const writer = new HistoryWriter(file, () => times[i++]!, rethrow);
  const ops = times.map((_, n) =>
    writer.record({
      process: n % 2,
      type: n < 2 ? 'invoke' : 'ok',
      f: 'put',
      key: 'kéy',
      value: `\u001b[31m\n${n}`,
    }),
  );
  writer.close();
  return ops;
}

describe('writing and reading a history', () => {
  test('written ops are read back unchanged, for any values', () => {
    const ops = writeHistory([1, 2, 3, 4]);
    expect([...readHistory(file)]).toEqual(ops);
  });

  test('the history writer keeps ops in order when the clock steps back', () => {
    writeHistory([10, 5, 20, 19]);
    expect([...readHistory(file)].map((op) => op.time)).toEqual([10, 10, 20, 20]);
  });

  test('ops are flushed promptly, so a reader sees them during the run', async () => {
    const writer = new HistoryWriter(file, () => 1, rethrow);
    writer.record({ process: 0, type: 'invoke', f: 'get', key: 'x' });
    await expect.poll(() => [...readHistory(file)].length).toBe(1);
    writer.close();
  });

  test('the history writer never overwrites an existing history', () => {
    writeFileSync(file, 'precious');
    expect(() => new HistoryWriter(file, () => 0, rethrow)).toThrow(/EEXIST/);
    expect(readFileSync(file, 'utf8')).toBe('precious');
  });

  test('a line that spans two read chunks is read whole', () => {
    const writer = new HistoryWriter(file, () => 1, rethrow);
    const value = 'ä'.repeat(1000);
    for (let n = 0; n < 3000; n++) writer.record({ process: n, type: 'invoke', f: 'put', key: 'x', value });
    writer.close();
    let read = 0;
    for (const op of readHistory(file)) {
      expect(op.value).toBe(value);
      read++;
    }
    expect(read).toBe(3000);
  });
});

describe('a history of a killed harness', () => {
  test(
    'a history truncated at any byte yields the earlier ops and a report of the incomplete line',
    { tags: ['deep'] },
    () => {
      const ops = writeHistory([1, 2, 3, 4]);
      const bytes = readFileSync(file);
      for (let size = bytes.length; size >= 0; size--) {
        truncateSync(file, size);
        const tornLines: TornLine[] = [];
        const read = [...readHistory(file, (line) => tornLines.push(line))];
        expect(read).toEqual(ops.slice(0, read.length));
        const completeLineCount = bytes.subarray(0, size).toString('latin1').split('\n').length - 1;
        // A last line that lacks only its newline counts as complete.
        expect(
          read.length === completeLineCount ||
            (read.length === completeLineCount + 1 && tornLines.length === 0),
        ).toBe(true);
        if (size > 0 && read.length === completeLineCount && bytes[size - 1] !== 10)
          expect(tornLines).toHaveLength(1);
      }
    },
  );
});

describe('a malformed history is rejected with its location', () => {
  const validLine = '{"index":0,"time":1,"process":0,"type":"invoke","f":"get","key":"x"}';
  const table: [name: string, text: string, message: RegExp][] = [
    [
      'not JSON',
      `${validLine}\n{"index":1,,}\n`,
      /history\.jsonl:2:12: expected a name in quotes, but found ,/,
    ],
    ['a list', `[]\n`, /:1:1: expected an op: a JSON object/],
    [
      'an index left out',
      `${validLine}\n${validLine.replace('"index":0', '"index":2')}\n`,
      /:2:1: expected "index": 1.*found 2/,
    ],
    [
      'a time that decreases',
      `${validLine}\n${validLine.replace('0,"time":1', '1,"time":0')}\n`,
      /:2:1: time runs backwards: 0 after 1/,
    ],
    ['no process', `{"index":0,"time":1,"type":"ok","f":"x"}\n`, /expected "process"/],
    [
      'an unknown type',
      `{"index":0,"time":1,"process":1,"type":"done","f":"x"}\n`,
      /invoke, ok, fail or info, but found "done"/,
    ],
    ['no function', `{"index":0,"time":1,"process":1,"type":"ok"}\n`, /expected "f"/],
    [
      'a key that is not a string',
      `{"index":0,"time":1,"process":1,"type":"ok","f":"x","key":7}\n`,
      /expected "key": a string, but found 7/,
    ],
  ];
  test.each(table)('the error for a malformed history gives the location: %s', (_, text, message) => {
    writeFileSync(file, text);
    expect(() => [...readHistory(file)]).toThrow(HistoryFormatError);
    expect(() => [...readHistory(file)]).toThrow(message);
  });
});
