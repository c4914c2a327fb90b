/** Finds the lines of a run's logs that are new around a violation: no node had printed one of their form before. */
import { templateOf } from '../../../checkers/run/crashes/log-template.ts';
import { logFilesIn, logLines } from '../../store/read-node-logs.ts';
import type { Facts, LogQuote } from './facts.ts';
import { lastFaults } from './faults.ts';

const MAX_LINES = 10;
/** A node may log a request just after it has answered. */
const LAG_NS = 10e6;
const ALARMING =
  /\b(?:err(?:or)?|fatal|panic|warn(?:ing)?|fail\w*|corrupt\w*|cannot|unable|lost|drop\w*|discard\w*|truncat\w*)\b/i;
/** The host's own records in a node's log. */
export const LOG_NOTICE = /^(\[faultline: skipped |log-full\b)/;

/**
 * Returns the most telling lines first: alarming ones, those of the node that answered, and those nearest to the violation.
 * `folder` is the run's `nodes` folder, and `epoch` the logs' time at the start of the run, in ms.
 */
export function newLogLines(folder: string, epoch: number, { period, scene }: Facts): readonly LogQuote[] {
  const starts = [period.from, ...(scene ? lastFaults(scene) : []).map(({ from }) => from)];
  const from = Math.min(...starts.filter((time) => time > 0), period.endTime);
  if (from === Infinity) return [];

  const firstByForm = new Map<string, LogQuote>();
  for (const { node, file } of logFilesIn(folder))
    for (const line of logLines(file, epoch)) {
      const time = Math.round(line.time * 1e6);
      if (time > period.endTime + LAG_NS) break;
      const form = templateOf(line.text);
      if (time < (firstByForm.get(form)?.time ?? Infinity))
        firstByForm.set(form, { node, time, text: line.text });
    }

  const answering = scene?.answeredBy ? [scene.answeredBy] : (scene?.nodes ?? []);
  const weight = ({ node, text }: LogQuote): number =>
    2 * Number(ALARMING.test(text)) + Number(answering.includes(node));
  const distance = ({ time }: LogQuote): number =>
    Math.abs(time - (period.endTime < Infinity ? period.endTime : from));
  return [...firstByForm.values()]
    .filter(({ time, text }) => time >= from && /\p{L}/u.test(text) && !LOG_NOTICE.test(text))
    .sort((a, b) => weight(b) - weight(a) || distance(a) - distance(b))
    .slice(0, MAX_LINES);
}
