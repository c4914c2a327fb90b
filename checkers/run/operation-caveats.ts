/** Words the caveats that follow from the table of operations. The checks of data ignore failures, so a bug that only causes errors would pass in silence. */
import { joinWithAnd, plural } from '../../history/wording.ts';
import type { OwnCaveat } from '../caveats.ts';
import { formatLogLine } from './crashes/log-lines.ts';
import { isUnjudgedAbsence } from './disturbances.ts';
import {
  isOpenReply,
  isProgrammingError,
  isServerError,
  OPEN_REPLY_REMEDY,
  PROGRAMMING_ERROR,
} from './error-kind.ts';
import type { OperationTable, UnexcusedFailures } from './operation-table.ts';

export const EXPECTED_ERROR_REMEDY =
  'if that is expected and has no effect, make it a refusal, with `refused` in a mapping or `Refused` in a module';

const ABSENT_READS_REMEDY =
  'if that answer means "no value", let the read succeed with null, as with `ok: { 404: null }`; if not, make it a refusal';

export function caveatsOfFailures(
  table: OperationTable,
  isUsersModule = false,
  isRun = true,
): readonly OwnCaveat[] {
  return [...table.unexcused].map(([part, failures]) => caveatOf(part, failures, isUsersModule, isRun));
}

function caveatOf(
  part: string,
  failures: UnexcusedFailures,
  isUsersModule: boolean,
  isRun: boolean,
): OwnCaveat {
  const { kind, first, unexplained, functions, nodes, errors } = failures;
  const error = formatLogLine(errors.mostCommon()!.error);

  if (isUsersModule && isProgrammingError(first))
    return {
      check: 'some operations',
      stance: 'scope',
      cause: 'type-error',
      reason: `during a fault they threw ${formatLogLine(PROGRAMMING_ERROR.exec(first.error ?? '')?.[0] ?? error)}`,
      remedy: "fix that error, whose stack is in the node's log",
    };

  // The judge reads these answers as "no value" too (`absent-reads.ts`).
  if (isUnjudgedAbsence(first))
    return {
      stance: 'scope',
      cause: 'absent-reads',
      part: 'failed reads',
      reason: `${plural(errors.total, 'read')} failed with ${error}`,
      remedy: ABSENT_READS_REMEDY,
    };

  const operations = plural(errors.total, 'operation');
  const example = unexplained ?? first;
  const where = nodes.size === 0 ? '' : ` on ${joinWithAnd([...nodes].sort())}`;
  const isTimeout = kind === 'timeout' && !isServerError(example) && !isOpenReply(example);
  const otherRemedy = isOpenReply(example) ? OPEN_REPLY_REMEDY : EXPECTED_ERROR_REMEDY;
  return {
    // Whether a history from elsewhere had a fault is not known.
    stance: unexplained !== undefined && isRun ? 'doubt' : 'scope',
    cause: 'tolerated',
    part: isTimeout ? 'timeouts' : part,
    reason: `no fault explains the errors of ${operations} (${joinWithAnd([...functions].sort())}${where}), first op ${example.index}: ${isTimeout ? 'timed out' : error}`,
    remedy: isTimeout
      ? 'look for a request that is never answered, or raise `workload.opTimeout`'
      : otherRemedy,
  };
}

/** A stale replica would go unnoticed on a node whose state no client saw. */
export function caveatsOfUnseenNodes(table: OperationTable, nodes: readonly string[]): readonly OwnCaveat[] {
  if (nodes.length < 2) return [];

  const serving = new Set(table.rows.filter(({ kind }) => kind === 'ok').map(({ node }) => node));
  serving.delete(null);
  const gap = (part: string, rest: string): OwnCaveat => ({
    stance: 'scope',
    cause: 'not-exercised',
    part,
    reason: part + rest,
  });
  if (serving.size === 0)
    return [
      gap('the client does not report which node answered', ', so some nodes may never have been asked'),
    ];

  const unserved = nodes.filter((node) => !serving.has(node));
  const failing = unserved.filter((node) => table.mostCommonErrorOn(node) !== undefined);
  const unused = unserved.filter((node) => !failing.includes(node));
  return [
    ...(unused.length > 0
      ? [gap(`no client operation went to ${unused.join(', ')}`, '; stale data there would not be seen')]
      : []),
    ...failing
      .slice(0, 1)
      .map((first) =>
        gap(
          `no operation succeeded on ${failing.join(', ')}`,
          `; most common error on ${first}: ${table.mostCommonErrorOn(first)}`,
        ),
      ),
  ];
}
