/**
 * The date at which the virtual clock of a traced run starts.
 *
 * `today` is the next of a few fixed moments of the local day. It is not in the past, so a certificate that was just
 * issued is valid. It stays the same for up to an hour, so a seed repeats. And it avoids the round times at which jobs
 * are scheduled and calendars roll over.
 */
export const TODAY = 'today';
export const DATE_FORMS =
  '`today`, a date such as 2031-03-12, or a time such as 2031-03-12T10:00:00Z, in the years 1971 to 2199';

const DATE_PATTERN =
  /^((?:197[1-9]|19[89]\d|2[01]\d\d)-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d)?)(Z|[+-]\d\d:\d\d)?)?$/;
const DEFAULT_TIME = '10:37:19';
const START_SECOND = 19;
/** In minutes after midnight. The last ones keep the end of the day from moving to the next. */
const START_MINUTES = [
  ...Array.from({ length: 24 }, (_, hour) => hour * 60 + 37),
  23 * 60 + 47,
  23 * 60 + 53,
];

/** Returns seconds since 1970, or undefined if `text` has none of the `DATE_FORMS`. A time without a zone is in UTC. */
export function parseStartDate(text: string, now = new Date()): number | undefined {
  if (text === TODAY) {
    const moments = START_MINUTES.map((minutes) => new Date(now).setHours(0, minutes, START_SECOND, 0));
    return (moments.find((moment) => moment >= now.getTime()) ?? moments.at(-1)!) / 1000;
  }
  const [, day, time = DEFAULT_TIME, zone = 'Z'] = DATE_PATTERN.exec(text) ?? [];
  const ms = Date.parse(`${day}T${time}${zone}`);
  if (day === undefined || Number.isNaN(ms)) return undefined;
  // `Date` takes 30 February for a day in March.
  return new Date(day).toISOString().startsWith(day) ? ms / 1000 : undefined;
}

/** Returns the moment that a valid `text` means now, in a form that means the same on any day. */
export function fixStartDate(text: string): string {
  return new Date(parseStartDate(text)! * 1000).toISOString().replace('.000', '');
}
