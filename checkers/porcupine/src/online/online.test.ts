import { describe, expect, test } from 'vitest';
import { MalformedHistory } from '../events.ts';
import { ILLEGAL, type Model } from '../model.ts';
import { kv } from '../models/kv.ts';
import { register, type RegisterInput, type RegisterOutput } from '../models/register.ts';
import { eventsOf } from '../testing/events.ts';
import { simulate } from '../testing/simulate.ts';
import { online, type OnlineEvent } from './online.ts';

type RegisterEvent = OnlineEvent<RegisterInput, RegisterOutput>;

const call = (id: number, input: RegisterInput): RegisterEvent => ({ kind: 'call', id, process: id, input });
const createReturnEvent = (id: number, output: RegisterOutput = {}): RegisterEvent => ({
  kind: 'return',
  id,
  output,
});
const write = (id: number, value: number, key = 'x'): RegisterEvent => call(id, { f: 'write', key, value });
const read = (id: number, key = 'x'): RegisterEvent => call(id, { f: 'read', key });
const unknownOutcome = (id: number): RegisterEvent => ({ kind: 'unknown', id });
const fail = (id: number): RegisterEvent => ({ kind: 'fail', id });

/** Returns the checker's response to each event. */
function responsesTo(events: readonly RegisterEvent[]): string[] {
  const checker = online(register());
  return events.map((event) => {
    const violation = checker.push(event);
    return violation ? `${violation.key}: ${violation.operation}` : 'ok';
  });
}

/** Asserts that the last event is the first violation. */
function expectViolation(events: readonly RegisterEvent[], operation: number): void {
  expect(responsesTo(events)).toEqual([...events.slice(1).map(() => 'ok'), `x: ${operation}`]);
}

function expectNoViolation(events: readonly RegisterEvent[]): void {
  expect(responsesTo(events)).toEqual(events.map(() => 'ok'));
}

describe('the event at which the online check reports a violation', () => {
  test('the online check reports a stale read at its completion', () =>
    expectViolation(
      [
        write(0, 1),
        createReturnEvent(0),
        write(1, 2),
        createReturnEvent(1),
        read(2),
        createReturnEvent(2, { value: 1 }),
      ],
      2,
    ));

  test('in the online check, a long-running read may return a value from the start of its interval', () =>
    expectNoViolation([
      read(0),
      write(1, 1),
      createReturnEvent(1),
      write(2, 2),
      createReturnEvent(2),
      createReturnEvent(0, { value: 1 }),
    ]));

  test('in the online check, a write of unknown outcome may take effect later', () =>
    expectNoViolation([
      write(0, 1),
      unknownOutcome(0),
      read(1),
      createReturnEvent(1, { value: null }),
      read(2),
      createReturnEvent(2, { value: 1 }),
    ]));

  test('in the online check, a write of unknown outcome takes effect only once', () =>
    expectViolation(
      [
        write(0, 1),
        unknownOutcome(0),
        write(1, 2),
        read(2),
        createReturnEvent(2, { value: 1 }),
        createReturnEvent(1),
      ].concat([read(3), createReturnEvent(3, { value: 2 }), read(4), createReturnEvent(4, { value: 1 })]),
      4,
    ));

  test('the online check reports a read of a write that fails later at the moment of that failure', () =>
    expectViolation([write(0, 1), read(1), createReturnEvent(1, { value: 1 }), fail(0)], 0));

  test('the online check reports a read of a write that had already failed as soon as the read completes', () =>
    expectViolation([write(0, 1), fail(0), read(1), createReturnEvent(1, { value: 1 })], 1));

  test('a failed write that no read observed is not a violation', () =>
    expectNoViolation([
      write(0, 1),
      read(1),
      createReturnEvent(1, { value: null }),
      fail(0),
      read(2),
      createReturnEvent(2, { value: null }),
    ]));

  test('a cas that failed although its condition held is a violation', () =>
    expectViolation(
      [call(0, { f: 'cas', key: 'x', value: [null, 1] }), createReturnEvent(0, { ok: false })],
      0,
    ));
});

test('the online check ends for an invalid key and continues for the others', () => {
  const checker = online(register());
  const events = [read(0), createReturnEvent(0, { value: 1 }), read(1), createReturnEvent(1, { value: 2 })];
  events.push(
    read(2, 'y'),
    createReturnEvent(2, { value: null }),
    read(3, 'y'),
    createReturnEvent(3, { value: 3 }),
  );
  const violations = events.flatMap((event) => checker.push(event) ?? []);
  expect(violations).toEqual([
    { key: 'x', operation: 0 },
    { key: 'y', operation: 3 },
  ]);
  expect(checker.verdict()).toEqual({
    verdict: 'invalid',
    keys: [
      { key: 'x', verdict: 'invalid', explained: 0, blocked: 0 },
      { key: 'y', verdict: 'invalid', explained: 1, blocked: 3 },
    ],
  });
});

test('the online check rejects a malformed history', () => {
  const checker = online(register());
  checker.push(read(0));
  expect(() => checker.push(read(0))).toThrow(MalformedHistory);
  expect(() => checker.push(createReturnEvent(1))).toThrow(MalformedHistory);
  checker.push(unknownOutcome(0));
  expect(() => checker.push(createReturnEvent(0))).toThrow(MalformedHistory);
});

describe('limits of the online check', () => {
  const bag: Model<string, number> = {
    name: 'bag in order',
    init: () => '',
    step: (state, input, output) =>
      output === undefined || output === state ? state + String(input) : ILLEGAL,
  };

  test('the online check gives unknown, with the cause, if it exceeds its limit on search configurations', () => {
    const checker = online(bag, { maxConfigurations: 50, chunk: 4 });
    for (let id = 0; id < 30; id++) {
      checker.push({ kind: 'call', id, process: id, input: id });
      if (id < 9) checker.push({ kind: 'unknown', id });
    }
    for (let id = 9; id < 30; id++) checker.push({ kind: 'return', id, output: undefined });
    for (let id = 30; id < 40; id++) {
      checker.push({ kind: 'call', id, process: id, input: id });
      checker.push({ kind: 'return', id, output: undefined });
    }
    const [{ verdict, reason } = { verdict: 'none', reason: undefined }] = checker.verdict().keys;
    expect(verdict).toBe('unknown');
    expect(reason?.kind).toBe('configurations');
    expect(reason?.costly.length).toBeGreaterThan(0);
  });

  test('the online check treats an operation that is pending too long as indeterminate, and gives unknown if it then returns', () => {
    const checker = online(register(), { memory: 100_000 });
    checker.push(read(0));
    for (let id = 1; id < 2000; id++) {
      checker.push(write(id, id));
      checker.push(createReturnEvent(id));
    }
    expect(checker.held().events).toBeLessThan(600);
    expect(checker.verdict().verdict).toBe('valid');
    checker.push(createReturnEvent(0, { value: 5 }));
    expect(checker.verdict().keys[0]?.reason?.kind).toBe('late');
    // The checker still finds violations after it has given up on an operation.
    checker.push(read(2000));
    expect(checker.push(createReturnEvent(2000, { value: 5 }))).toEqual({ key: 'x', operation: 2000 });
  });
});

test(
  'the memory of the online check does not grow with the length of the history',
  { tags: ['deep'] },
  () => {
    const weights = { get: 5, put: 3, cas: 2, append: 0, delete: 0 };
    const history = simulate({
      seed: 1,
      operations: 20_000,
      clients: 20,
      keys: 4,
      weights,
      unknownOutcomeShare: 0,
    });
    const checker = online(kv());
    let earlyPeak = 0;
    let latePeak = 0;
    const events = eventsOf(history);
    events.forEach((event, i) => {
      checker.push(event);
      if (i % 100 > 0) return;
      const { configurations, states, events: recent } = checker.held();
      if (i < events.length / 4) earlyPeak = Math.max(earlyPeak, configurations + states + recent);
      else latePeak = Math.max(latePeak, configurations + states + recent);
    });
    expect(checker.verdict().verdict).toBe('valid');
    expect(latePeak).toBeLessThan(earlyPeak * 2);
    expect(latePeak).toBeLessThan(5_000);
  },
);

test.each([
  [fail(0), 'unknown'],
  [unknownOutcome(0), 'valid'],
])(
  'the late end %j of a write that was read, and has been given up, makes the verdict %s',
  (end, verdict) => {
    const checker = online(register(), { memory: 100_000 });
    for (const event of [write(0, 0), read(1), createReturnEvent(1, { value: 0 })]) checker.push(event);
    for (let id = 2; id < 1000; id++) {
      checker.push(write(id, id));
      checker.push(createReturnEvent(id));
    }
    checker.push(end);
    expect(checker.verdict().verdict).toBe(verdict);
  },
);

test('the online check gives unknown if its states alone exceed its memory', () => {
  const checker = online(register(), { memory: 100, chunk: 2 });
  for (let id = 0; id < 10; id++) {
    checker.push(write(id, id));
    checker.push(createReturnEvent(id));
  }
  expect(checker.verdict().keys).toMatchObject([{ verdict: 'unknown', reason: { kind: 'memory' } }]);
});

test('a cas of unknown outcome can still take effect after the unused states have been discarded', () => {
  const writes = Array.from({ length: 1000 }, (_, nth) => [write(nth + 3, nth), createReturnEvent(nth + 3)]);
  expectNoViolation([
    call(0, { f: 'cas', key: 'x', value: [-1, -2] }),
    unknownOutcome(0),
    ...writes.flat(),
    write(1, -1),
    createReturnEvent(1),
    read(2),
    createReturnEvent(2, { value: -2 }),
  ]);
});
