/** Replaces the functions of SQL that would read the real clock, the real time zone or real random numbers. */
import nodeCrypto from 'node:crypto';
import { currentZone } from '../globals/time-zone.ts';

export interface SqlFunctions {
  define(
    name: string,
    options: { varargs?: boolean; deterministic?: boolean; useBigIntArguments?: boolean },
    compute: (...args: never[]) => unknown,
  ): void;
  /** Returns the column `value` of a query, from a connection whose functions are not replaced. */
  select(sql: string, args: readonly unknown[]): unknown;
}

type Zone = NonNullable<ReturnType<typeof currentZone>>;

/** With the position of the argument that is the time, which defaults to now. */
const TIME_FUNCTIONS = { date: 0, time: 0, datetime: 0, julianday: 0, unixepoch: 0, strftime: 1 };
const TIME_KEYWORDS = { current_date: 'date', current_time: 'time', current_timestamp: 'datetime' };
const SUBSECONDS = /^subsec(ond)?$/i;
const ENDS_WITH_ZONE = /:\d\d(\.\d+)?\s*(z|[+-]\d\d:\d\d)\s*$/i;
const DAY_MS = 86_400_000;
const JULIAN_DAY_OF_EPOCH = 2_440_587.5;
const LAST_LOCAL_TIME = Date.UTC(2038, 0, 18);

/** `date` returns the time of the simulated clock, in ms. */
export function simulateSqlFunctions(database: SqlFunctions, date: () => number): void {
  const calculate = (name: string, args: readonly unknown[]): unknown => {
    const value = database.select(`select ${name}(${args.map(() => '?').join()}) as value`, args);
    return name === 'unixepoch' && Number.isInteger(value) ? BigInt(value as number) : value;
  };
  const now = (): string => new Date(date()).toISOString();
  const withoutNow = (time: unknown): readonly unknown[] =>
    SUBSECONDS.test(String(time)) ? [now(), time] : [String(time).toLowerCase() === 'now' ? now() : time];
  const timeOf = (args: readonly unknown[]): number =>
    Math.round((Number(calculate('julianday', args) ?? NaN) - JULIAN_DAY_OF_EPOCH) * DAY_MS);

  const options = { deterministic: true, useBigIntArguments: true };
  for (const [name, at] of Object.entries(TIME_FUNCTIONS))
    database.define(name, { ...options, varargs: true }, (...args: unknown[]) => {
      const [time = 'now', ...modifiers] = args.slice(at);
      return calculate(name, [
        ...args.slice(0, at),
        ...inNodeZone([...withoutNow(time), ...modifiers], timeOf),
      ]);
    });
  database.define('timediff', options, (one: unknown, other: unknown) =>
    calculate('timediff', [withoutNow(one)[0], withoutNow(other)[0]]),
  );
  for (const [keyword, name] of Object.entries(TIME_KEYWORDS))
    database.define(keyword, {}, () => calculate(name, [now()]));

  database.define('random', {}, () => nodeCrypto.randomBytes(8).readBigInt64LE());
  database.define('randomblob', {}, (size: number) => nodeCrypto.randomBytes(Math.max(1, size)));
}

/** Replaces the modifiers `localtime` and `utc`, which use the zone of the real process, by the shifts that they mean for the node. */
function inNodeZone(
  [time, ...modifiers]: readonly unknown[],
  timeOf: (args: readonly unknown[]) => number,
): readonly unknown[] {
  const args = [time];
  // SQLite does not convert a time that it knows to be in the wanted zone.
  let knownZone = ENDS_WITH_ZONE.test(String(time)) ? 'utc' : undefined;
  for (const modifier of modifiers) {
    const wanted = String(modifier).toLowerCase();
    const zone = wanted === 'localtime' || wanted === 'utc' ? currentZone() : undefined;
    if (zone === undefined) args.push(modifier);
    else {
      const shiftOf = wanted === 'utc' ? shiftToUtc : shiftToLocal;
      args.push(`${wanted === knownZone ? 0 : shiftOf(zone, timeOf(args)) / 1000} seconds`);
      knownZone = wanted;
    }
  }
  return args;
}

/** Outside the years of a 32-bit `time_t`, SQLite takes the offset of the same day in one of the years 2000 to 2003. */
function shiftToLocal(zone: Zone, time: number): number {
  const date = new Date(time);
  if (time < 0 || time > LAST_LOCAL_TIME) date.setUTCFullYear(2000 + (date.getUTCFullYear() % 4));
  return zone.offsetAt(date.getTime());
}

/** SQLite corrects its guess three times, which decides what a local time means that occurs twice or never. */
function shiftToUtc(zone: Zone, local: number): number {
  let shift = 0;
  for (let guess = 0; guess < 3; guess++) shift = -shiftToLocal(zone, local + shift);
  return shift;
}
