/** Number and text formatting shared by all output. */
import { formatWithCommas } from '../../history/wording.ts';

export { formatWithCommas, plural } from '../../history/wording.ts';

/** Formats a duration: `1234.5` becomes `1.23 s` and `0.4` becomes `0.40 ms`. */
export function formatMilliseconds(ms: number): string {
  if (ms >= 1000) return `${(ms / 1000).toFixed(ms >= 10_000 ? 1 : 2)} s`;
  return `${ms >= 100 ? ms.toFixed(0) : ms >= 10 ? ms.toFixed(1) : ms.toFixed(2)} ms`;
}

/** Formats a time in ms since the start of the run, such as `12.034 s`. */
export function formatRunTime(ms: number): string {
  // In a history that counts in ticks, every time would be zero.
  const seconds = (ms / 1000).toFixed(3);
  return ms >= 1e-6 && seconds === '0.000'
    ? `${(ms / 1000).toFixed(9).replace(/0+$/, '')} s`
    : `${seconds} s`;
}

const MAX_TEXT_LENGTH = 160;

/** Shortens long text by replacing its middle with the number of omitted characters. */
export function elideMiddle(text: string, longest: number = MAX_TEXT_LENGTH): string {
  if (text.length <= longest) return text;
  const head = text.slice(0, longest / 2);
  const tail = text.slice(-longest / 2);
  const short = `${head} … ${formatWithCommas(text.length - longest)} characters … ${tail}`;
  return short.length < text.length ? short : text;
}

/** Long enough for a sentence that cites several operations, or for a line of a server's log. */
const MAX_SUMMARY_LENGTH = 280;

/** Shortens the summary of a check, which may quote a value of any size. */
export function elidedSummary(summary: string): string {
  return elideMiddle(summary, MAX_SUMMARY_LENGTH);
}
