/** The options of `faultline inspect` that open the cluster view, and that view as text. */
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { clusterLines } from '../../../views/tui/cluster/cluster-lines.ts';
import { parseTime } from '../../../views/tui/inspect/history/filter.ts';
import {
  NO_CLUSTER,
  openCluster,
  type ClusterOptions,
} from '../../../views/tui/inspect/panes/cluster-pane.ts';
import type { Run } from '../../../views/tui/inspect/run.ts';
import { toAnsi } from '../../../views/tui/theme.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { interruptibly } from '../../interruption.ts';
import { stderr, stdout } from '../../output.ts';

export interface ClusterCliOptions {
  readonly cluster?: boolean;
  readonly at?: string;
  readonly outline?: boolean;
  readonly replay?: boolean;
  readonly filter?: string;
}

/** A pipe has no size. */
const PRINTED_SIZE = { columns: 150, rows: 70 };

/** Returns undefined unless an option asks for the view. Throws `SetupError` if another one does not apply to it. */
export function clusterOptionsOf({
  cluster,
  at,
  outline,
  replay,
  filter,
  ...others
}: ClusterCliOptions): ClusterOptions | undefined {
  if ((cluster ?? at ?? outline ?? replay) === undefined) return undefined;
  const [other] =
    Object.entries(others).find(([name, value]) => name !== 'out' && String(value) !== '') ?? [];
  if (other !== undefined)
    throw new SetupError(
      `--${other} does not apply to the cluster view; use --filter, or "faultline trace --kind message,status"`,
    );
  const time = at === undefined ? undefined : parseTime(at);
  if (time !== undefined && 'problem' in time) throw new SetupError(`--at: ${time.problem}`);
  return { at: time?.ns, filter, isOutline: outline, mayExecute: replay };
}

export function printCluster(run: Run, options: ClusterOptions): Promise<ExitCode> {
  return interruptibly(async (signal) => {
    // One screen needs only the events near the cursor, unless it selects among them.
    const isAbridged = !options.filter && options.isOutline !== true;
    const opened = await openCluster(run, { ...options, isAbridged }, signal);
    if (opened === undefined) throw new SetupError(NO_CLUSTER);
    const { cursor, needsReplay } = opened;
    const lines = clusterLines(cursor, PRINTED_SIZE).map((line) => toAnsi(line).trimEnd());
    stdout.lines(lines.filter((line, at) => line !== '' || lines[at - 1] !== ''));
    stderr.lines(cursor.data.notes);
    if (needsReplay)
      stderr.line("--replay adds all messages and states; it executes the run's programs or modules.");
    return EXIT.met;
  });
}
