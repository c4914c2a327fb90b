/** Shows the log of the node that returned the failing operation, from around that time. */
import chalk from 'chalk';
import { join } from 'node:path';
import { violationDetailsOf } from '../../../checkers/details.ts';
import type { OperationDetails } from '../../../checkers/linearizable/linearizable.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { logEpochOf } from '../../store/log-epoch.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { readLogsInInterval } from '../../store/read-node-logs.ts';

const MAX_LINES = 4;
/** Margin in ms around the operation, because a program's output is timestamped only when it is read. */
const MARGIN_MS = 50;

/** `folder` is the run folder. Returns no lines if the node logged nothing at that time. */
export function nodeLogLines(
  run: RunVerdict,
  folder: string,
  checks = run.checks as readonly CheckResult[],
): readonly string[] {
  const blockedOperation = findBlockedOperation(checks);
  if (blockedOperation?.node == null || blockedOperation.completed === null) return [];
  const epoch = logEpochOf(folder, run);
  const from = blockedOperation.invoked / 1e6;
  const until = blockedOperation.completed / 1e6;
  const logs = readLogsInInterval(join(folder, 'nodes'), from - MARGIN_MS, until + MARGIN_MS, epoch);
  const lines = Object.hasOwn(logs, blockedOperation.node) ? logs[blockedOperation.node]! : [];
  if (lines.length === 0) return [];
  return [
    '',
    `Log of ${printableLine(blockedOperation.node)} around that time:`,
    ...[...lines]
      .sort((a, b) => Math.abs(a.time - until) - Math.abs(b.time - until))
      .slice(0, MAX_LINES)
      .sort((a, b) => a.time - b.time)
      .map(({ time, text }) => chalk.dim(`  ${(time / 1000).toFixed(4)} s  `) + printableLine(text)),
  ];
}

/** Returns the operation that cannot be linearized. */
function findBlockedOperation(checks: readonly CheckResult[]): OperationDetails | undefined {
  const [key] = violationDetailsOf(checks, 'linearizable')?.keys ?? [];
  return key?.counterexample?.operations.find(({ invoke }) => invoke === key.counterexample?.blocked);
}
