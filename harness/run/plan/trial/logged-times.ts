/** Finds when the lines were printed that a check has found in the nodes' logs. */
import { violationDetailsOf } from '../../../../checkers/details.ts';
import { logEpochOf } from '../../../store/log-epoch.ts';
import { logFilesIn, logLines } from '../../../store/read-node-logs.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import type { RunOutcome } from '../run.ts';

interface CitedLine {
  readonly node: string;
  readonly line: number;
  readonly text: string;
}

/** Returns for each such check a time by which each kind of line had appeared, in ns. */
export function readLoggedTimes({ folder, verdict }: RunOutcome): { readonly [checker: string]: number } {
  /** The log with times omits empty lines, so its nth line is not earlier than that of the raw output. */
  const timeOf = ({ node, line }: CitedLine): number => {
    const log = logFilesIn(new RunFolder(folder).nodes).find((one) => one.node === node);
    let last = Infinity;
    let count = 0;
    for (const { time } of log ? logLines(log.file, logEpochOf(folder, verdict) ?? 0) : []) {
      last = time * 1e6;
      if (++count === line) break;
    }
    return last;
  };
  const cited: Record<string, readonly CitedLine[] | undefined> = {
    nodes: violationDetailsOf(verdict.checks, 'nodes')?.logged,
    'log-pattern': violationDetailsOf(verdict.checks, 'log-pattern')?.matches.first,
  };
  return Object.fromEntries(
    Object.entries(cited).flatMap(([checker, lines = []]) => {
      const firstOfKinds = new Map(
        lines.toReversed().map((line) => [line.text.replaceAll(/\d+/g, ''), line]),
      );
      return lines.length === 0 ? [] : [[checker, Math.max(...[...firstOfKinds.values()].map(timeOf))]];
    }),
  );
}
