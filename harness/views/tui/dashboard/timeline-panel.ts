/** Renders the lines of the event timeline. */
import { formatRunTime } from '../../../../platform/text/text.ts';
import { numberCell, span, type Line, type Style } from '../spans.ts';
import type { TimelineLine } from './state.ts';

const STYLES: Readonly<Record<TimelineLine['tone'], Style>> = {
  start: 'fault',
  stop: 'good',
  bad: 'bad',
  leader: 'title',
  note: 'plain',
};

export function timelineLine({ ms, text, tone }: TimelineLine): Line {
  return [numberCell(formatRunTime(ms), 11, 'dim'), span('  '), span(text, STYLES[tone])];
}
