/** A number that counts time is masked, and one that only resembles it is still compared. */
import { expect, test } from 'vitest';
import { runList, type Service } from './testing/memory-service.ts';

const LIST = [{ do: 'POST /holds/{fresh}' }, { do: 'GET /holds/{fresh}' }];

/** `left` gets the ms since the hold was made, and the time. With `bug`, concurrent holds lose a count. */
const holds =
  (left: (age: number, now: number) => number, bug: boolean): Service =>
  ({ now, sleep }) => {
    const all = new Map<string, { readonly count: number; readonly since: number }>();
    return async ({ method, path: [, name = ''] }) => {
      const early = all.get(name);
      if (method === 'GET')
        return early ? [200, { count: early.count, left: left(now() - early.since, now()) }] : [404];

      await sleep();
      const { count = 0, since = now() } = (bug ? early : all.get(name)) ?? {};
      all.set(name, { count: count + 1, since });
      return [204];
    };
  };

const END = Date.UTC(2030, 0, 2);

test.each<[string, (age: number, now: number) => number]>([
  ['the seconds that a hold has left', (age) => Math.floor(600 - age / 1000)],
  ['the age of a hold in ms', (age) => age],
  ['the ms until a fixed moment', (_, now) => END - now],
])('%s: masked, and a lost count beside it is found', async (_, left) => {
  const correct = await runList(LIST, holds(left, false), { time: '1m' });
  expect(correct.verdict, correct.summary).toBe('valid');
  expect(correct.details.masked).toContainEqual({ do: LIST[1]!.do, path: 'json.left', kind: 'time' });

  const { anomalies } = await runList(LIST, holds(left, true), { time: '1m' });
  expect(anomalies!.map(({ kind }) => kind)).toEqual([`${LIST[0]!.do} twice`]);
});

test('a stock that a background job lowers by one is no clock', async () => {
  const { details } = await runList(
    LIST,
    holds((age) => (age < 50 ? 10 : 9), false),
    { time: '1m' },
  );
  expect(details.masked).toEqual([]);
});

test.each<[string, boolean, (reads: number, now: number) => number]>([
  ['a countdown', true, (_, now) => Math.floor((END - now) / 1000)],
  ['a number that alternates', false, (reads) => reads % 2],
])('in a list of reads, %s is a time: %s', async (_, isTime, valueOf) => {
  let reads = 0;
  const { details } = await runList([{ do: 'GET /sale' }], ({ now }) => () => [
    200,
    { value: valueOf(reads++, now()) },
  ]);
  expect(details.masked.some(({ kind }) => kind === 'time')).toBe(isTime);
});
