/** Explains the finding `outage`. */
import { detailsOf } from '../../../../checkers/details.ts';
import { formatOutageLength, type Outage } from '../../../../checkers/run/outages/report.ts';
import { formatNsAsSeconds } from '../../../../checkers/wording.ts';
import { joinWithAnd } from '../../../../history/wording.ts';
import type { ViolationExplainer } from './topic.ts';

export const outageExplainer: ViolationExplainer = (check) => {
  const { outages = [], loss } = detailsOf([check], 'availability')?.writes ?? {};
  if (outages[0] === undefined) return undefined;

  const { key, ms, from, until, first, last } = outages[0];
  return {
    pattern: 'outage',
    sentences: [
      `No write ${key === undefined ? '' : `of key ${JSON.stringify(key)} `}succeeded for ${formatOutageLength(ms)}, from ${formatNsAsSeconds(from)} (op ${first}) to ${formatNsAsSeconds(until)} (op ${last}).`,
      majoritySentence(outages[0]),
      ...(loss === undefined
        ? []
        : [`The network lost messages at random throughout the run (${loss}), which may be the cause.`]),
    ],
    citedOperations: [],
    span: { from: first, until: last, onset: first, nodes: [] },
    period: { from, endTime: until },
  };
};

function majoritySentence({ majority, procedure }: Outage): string {
  if (procedure !== undefined) return `That is the downtime of the procedure ${procedure}.`;
  return majority.length === 1
    ? `All that time, ${majority[0]} ran and had no fault.`
    : `All that time, ${joinWithAnd(majority)} ran, reached each other and had no other fault.`;
}
