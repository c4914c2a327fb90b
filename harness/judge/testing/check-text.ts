/** Checks a history given as text, through the same steps as `faultline check`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CheckResult } from '../../../checkers/types.ts';
import { HistoryFormatError } from '../../../history/reader.ts';
import { formatCheckResults } from '../../views/terminal/verdict.ts';
import { firstCheckCrash } from '../failed-check.ts';
import { prepareHistory, type CheckRequest } from '../prepare.ts';
import { judgePreparedHistory } from '../judged.ts';
import { AmbiguousHistoryError } from '../interpret/operations/ambiguous-history-error.ts';

const SILENT_PROGRESS = { read: () => {}, reportDecidedKeys: () => {}, clear: () => {} };

export type TextOptions = Omit<Partial<CheckRequest>, 'map'> & {
  /** The argument of `--map`, as the user would type it. */
  readonly map?: string;
  readonly showsCaveats?: boolean;
  /** By default, the text loses its indentation and gets a final newline. */
  readonly isVerbatim?: boolean;
};

/** Returns the verdict or `refused`, then what a user would read. Throws if a checker crashed. */
export async function checkText(
  text: string,
  { map, showsCaveats, isVerbatim, ...options }: TextOptions = {},
): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-text-'));
  const file = join(folder, 'history');
  writeFileSync(file, isVerbatim ? text : `${text.trim().replace(/^ +/gm, '')}\n`);
  const names = map?.split(',').map((pair) => pair.split('=').reverse() as [string, string]);
  const checkRequest: CheckRequest = {
    timeout: 60_000,
    memory: 2 ** 28,
    ...options,
    ...(names && { map: new Map(names) }),
  };
  try {
    const prepared = await prepareHistory(file, checkRequest, false, SILENT_PROGRESS);
    const { judged, explanation, otherChoice } = await judgePreparedHistory(
      prepared,
      checkRequest,
      SILENT_PROGRESS,
    );
    const checks = judged.checks as readonly CheckResult[];
    const crash = firstCheckCrash(checks);
    if (crash !== undefined) throw crash;
    const caveats = showsCaveats ? checks.flatMap(({ warnings = [] }) => warnings) : [];
    const lines = [...caveats, ...formatCheckResults(judged.verdict, checks, explanation)];
    return [`${judged.verdict}: ${prepared.about}`, ...lines, otherChoice?.option ?? ''].join('\n');
  } catch (error) {
    if (error instanceof AmbiguousHistoryError || error instanceof HistoryFormatError)
      return `refused: ${error.message}`;
    throw error;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * Writes operations that do not overlap as EDN, 1 ms apart. Each is `PROCESS F ARGUMENT [-> RESULT] [| FIELDS]`; the
 * fields go on both ops, and may override `:type` of the completion as in `| info`. `wait` lets 10 s pass.
 */
export function ednHistory(...operations: readonly string[]): string {
  let time = 0;
  return operations
    .flatMap((operation) => {
      if (operation === 'wait') {
        time += 10e9;
        return [];
      }
      const [, process, f, argument, result = argument, rest = ''] =
        /^(\d+) (\S+) (.+?)(?: -> (.+?))?(?: \| (.+))?$/.exec(operation)!;
      const [, type = 'ok', fields] = /^(fail|info)? ?(.*)$/.exec(rest)!;
      const op = (opType: string, value: string | undefined): string =>
        `{:time ${(time += 1e6)}, :process ${process}, :type :${opType}, :f :${f}, :value ${value} ${fields}}`;
      return [op('invoke', argument), op(type, result)];
    })
    .join('\n');
}
