/** Finds when the lines were printed that a check has found in the nodes' logs. */
import { violationDetailsOf } from '../../../../checkers/details.ts';
import { signatureOf } from '../../../judge/findings/finding.ts';
import { narrowToKind } from '../../../judge/findings/narrow.ts';
import { logEpochOf } from '../../../store/log-epoch.ts';
import { logFilesIn, logLines } from '../../../store/read-node-logs.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import type { RunOutcome } from '../run.ts';

interface CitedLine {
  readonly node: string;
  readonly line: number;
}

/** Returns for each such finding a time by which its line had appeared, in ns. */
export function readLoggedTimes({ folder, verdict }: RunOutcome): { readonly [signature: string]: number } {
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
  return Object.fromEntries(
    verdict.checks.flatMap((check) =>
      (check.anomalies ?? []).flatMap(({ kind }) => {
        const own = [narrowToKind(check, kind) ?? check];
        const line =
          violationDetailsOf(own, 'nodes')?.logged?.[0] ??
          violationDetailsOf(own, 'log-pattern')?.matches.first[0];
        return line === undefined ? [] : [[signatureOf({ checker: check.checker, kind }), timeOf(line)]];
      }),
    ),
  );
}
