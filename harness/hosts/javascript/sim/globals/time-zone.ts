/**
 * Gives local times the zone in a node's `TZ`. The real zone is common to all threads of a process, so it cannot be changed. Local
 * times are instead computed as UTC, with the offset that `Intl` knows.
 */
import { currentNode, LOCKSTEP_ADVICE, refuse } from '../guard.ts';
import { perNode } from './realm.ts';
import { replaceWith } from './replace.ts';

const FIELDS = ['FullYear', 'Month', 'Date', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'];
const DAY_MS = 86_400_000;
const MAX_CACHED_DAYS = 100_000;
const DATE_ONLY = /^([+-]\d\d)?\d{4}(-\d\d){0,2}$/;
const ISO_TIME = /^[+-]?[\d-]+T[\d:.]+$/i;
const NAMES_ZONE = /(?<![a-z])(Z|UTC?|GMT|[ECMP][SD]T)(?![a-z])|:\d\d(\.\d+)?\s*([AP]M\s*)?[+-]\d/i;

const RealDate = Date;
const { parse, UTC } = Date;
const { getTime, setTime } = Date.prototype;
const RealFormat = Intl.DateTimeFormat;
const zones = new Map<string, Zone | undefined>();
/** Reading the real environment is slow. */
const realZoneOf = perNode(() => process.env['TZ']);

class Zone {
  readonly name: string;
  readonly #offsets: Intl.DateTimeFormat;
  readonly #names: Intl.DateTimeFormat;
  /** The offsets at the starts of days in UTC. Asking `Intl` takes microseconds. */
  readonly #offsetsByDay = new Map<number, number>();

  /** Throws if there is no such zone. */
  constructor(timeZone: string) {
    this.name = timeZone;
    this.#offsets = new RealFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
    this.#names = new RealFormat('en-US', { timeZone, timeZoneName: 'long' });
  }

  /** Returns how far local time is ahead of UTC, in ms. */
  offsetAt(time: number): number {
    // No zone changes its offset and changes it back within a day.
    const day = Math.floor(time / DAY_MS);
    const offset = this.#offsetOfDay(day);
    return offset === this.#offsetOfDay(day + 1) ? offset : this.#lookUp(time);
  }

  #offsetOfDay(day: number): number {
    let offset = this.#offsetsByDay.get(day);
    if (offset === undefined) {
      if (this.#offsetsByDay.size >= MAX_CACHED_DAYS) this.#offsetsByDay.clear();
      this.#offsetsByDay.set(day, (offset = this.#lookUp(day * DAY_MS)));
    }
    return offset;
  }

  #lookUp(time: number): number {
    if (Number.isNaN(new RealDate(time).getTime())) return NaN;
    const [, sign, hours = 0, minutes = 0, seconds = 0] =
      /GMT(?:([+-])(\d+):(\d+)(?::(\d+))?)?/.exec(this.#offsets.format(time)) ?? [];
    return (sign === '-' ? -1000 : 1000) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds));
  }

  /** Returns the date whose UTC fields are the local fields of `time`. */
  toLocal(time: number): Date {
    return new RealDate(time + this.offsetAt(time));
  }

  /** A local time that occurs twice or never is read with the offset from before the change. */
  fromLocal(local: number): number {
    const [before = NaN, after = NaN] = [-DAY_MS, DAY_MS].map((shift) => this.offsetAt(local + shift));
    const fits = (offset: number): boolean => this.offsetAt(local - offset) === offset;
    return local - (fits(before) || !fits(after) ? before : after);
  }

  parse(text: string): number {
    if (DATE_ONLY.test(text) || NAMES_ZONE.test(text) || Number.isNaN(parse(text))) return parse(text);
    return this.fromLocal(parse(ISO_TIME.test(text) ? `${text}Z` : `${text} UTC`));
  }

  /** Returns the results of `toDateString` and `toTimeString`. */
  describe(time: number): readonly [date: string, time: string] {
    const [weekday, day, month, year, clock] = this.toLocal(time).toUTCString().split(/,? /);
    const offset = this.offsetAt(time);
    const digits = new RealDate(Math.abs(offset)).toISOString().slice(11, 16).replace(':', '');
    const name = this.#names.format(time).replace(/^.*?, /, '');
    return [`${weekday} ${month} ${day} ${year}`, `${clock} GMT${offset < 0 ? '-' : '+'}${digits} (${name})`];
  }
}

/** Returns undefined if the running code has the zone of the real process. */
export function currentZone(): Zone | undefined {
  const node = currentNode();
  const name = (node?.realm.process as NodeJS.Process | undefined)?.env['TZ'];
  if (name === undefined || name === realZoneOf(node!)) return undefined;

  if (!zones.has(name)) {
    try {
      zones.set(name, new Zone(name.replace(/^:/, '') || 'UTC'));
    } catch {
      zones.set(name, undefined);
    }
  }
  return (
    zones.get(name) ??
    refuse(`local time with TZ=${name}`, `use a name such as \`Europe/Berlin\`, or ${LOCKSTEP_ADVICE}`)
  );
}

/** Returns the arguments of `new Date` that mean the same time in the real zone. */
export function inRealZone(args: unknown[]): unknown[] {
  const zone = args.length > 1 || typeof args[0] === 'string' ? currentZone() : undefined;
  if (zone === undefined) return args;
  return [
    args.length > 1 ? zone.fromLocal(Reflect.apply(UTC, undefined, args)) : zone.parse(args[0] as string),
  ];
}

export function replaceTimeZone({
  Date,
  Intl,
  Temporal,
}: Pick<typeof globalThis, 'Date' | 'Intl' | 'Temporal'>): void {
  const { prototype } = Date;
  const inZone = (
    owner: object,
    name: string,
    run: (zone: Zone, date: Date, args: unknown[]) => unknown,
  ): void =>
    replaceWith(owner, name, {
      apply(original, self, args) {
        const zone = currentZone();
        return zone === undefined ? Reflect.apply(original, self, args) : run(zone, self, args);
      },
    });

  for (const field of [...FIELDS, 'Day']) {
    const get = Reflect.get(prototype, `getUTC${field}`) as () => number;
    inZone(prototype, `get${field}`, (zone, date) => get.call(zone.toLocal(getTime.call(date))));
  }
  for (const field of FIELDS) {
    const set = Reflect.get(prototype, `setUTC${field}`) as (...args: unknown[]) => number;
    inZone(prototype, `set${field}`, (zone, date, args) =>
      setTime.call(date, zone.fromLocal(set.apply(zone.toLocal(getTime.call(date)), args))),
    );
  }
  inZone(prototype, 'getYear', (_, date) => date.getFullYear() - 1900);
  inZone(
    prototype,
    'getTimezoneOffset',
    (zone, date) => 0 - Math.trunc(zone.offsetAt(getTime.call(date)) / 60_000),
  );
  inZone(Date, 'parse', (zone, _, [text]) => zone.parse(String(text)));

  for (const [name, ...range] of [
    ['toString', 0, 2],
    ['toDateString', 0, 1],
    ['toTimeString', 1, 2],
  ] as const)
    inZone(prototype, name, (zone, date) =>
      Number.isNaN(getTime.call(date))
        ? 'Invalid Date'
        : zone
            .describe(getTime.call(date))
            .slice(...range)
            .join(' '),
    );

  const formatting: ProxyHandler<(...args: unknown[]) => unknown> = {
    apply: (original, self, args) => Reflect.apply(original, self, withZone(args)),
    construct: (original, args, newTarget) =>
      Reflect.construct(original, withZone(args), newTarget) as object,
  };
  for (const name of ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString'])
    replaceWith(prototype, name, formatting);
  if (Temporal !== undefined) replaceWith(Temporal.Instant.prototype, 'toLocaleString', formatting);
  replaceWith(Intl, 'DateTimeFormat', formatting);
  Intl.DateTimeFormat.prototype.constructor = Intl.DateTimeFormat;
}

function withZone(args: unknown[]): unknown[] {
  const [locales, options = {}] = args as [unknown, Intl.DateTimeFormatOptions?];
  const zone = options === null || options.timeZone !== undefined ? undefined : currentZone();
  return zone === undefined
    ? args
    : [locales, Object.create(Object(options), { timeZone: { value: zone.name } })];
}
