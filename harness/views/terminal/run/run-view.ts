/**
 * Selects how a run is displayed: as plain text, or on a terminal as a dashboard. `dashboard-view.ts` is slow to load
 * and is imported lazily.
 */
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import type { RunEvent } from '../../../run/plan/events.ts';
import type { LiveControl } from '../../../run/plan/live.ts';
import type { Plan } from '../../../plan/index.ts';
import { statusLine, type StatusOutput } from '../../../../platform/text/status-line.ts';
import { runProgress } from './run-progress.ts';
import { plainPrinter } from '../plain.ts';
import type { VerboseOptions } from '../verbose.ts';
import { printableLine } from '../../../../platform/text/printable.ts';

export interface RunView {
  readonly onEvent: (event: RunEvent) => void;
  /** Interactive controls for the run. Undefined without a dashboard. */
  readonly liveControl: LiveControl | undefined;
  /** Shows a message while the run is in progress. */
  showMessage(line: string): void;
  /** Closes the view. Returns whether the user asked to inspect the run. */
  close(): boolean;
}

export type WriteLine = (line: string) => void;

export interface TerminalInfo {
  readonly stdin: { readonly isTTY?: boolean };
  readonly stdout: { readonly isTTY?: boolean };
  readonly env: NodeJS.ProcessEnv;
}

/** Returns whether the dashboard can be used, which requires an interactive terminal and a run in real time. */
export function canShowDashboard(plan: Plan, { stdin, stdout, env }: TerminalInfo): boolean {
  if (stdin.isTTY !== true || stdout.isTTY !== true || resolveExecutionMode(plan).isVirtual) return false;
  return !isCi(env) && env['TERM'] !== 'dumb';
}

export function isCi(env: NodeJS.ProcessEnv): boolean {
  return !['', '0', 'false'].includes(env['CI'] ?? '');
}

/** A view that prints no events. The caller prints the outcome afterwards. */
export function quietView(write: WriteLine): RunView {
  let isJudged = false;
  // After the verdict, a notice says that the run could not be stored.
  const onEvent: RunView['onEvent'] = (event) => {
    isJudged ||= event.kind === 'judged';
    if (isJudged && event.kind === 'notice') write(printableLine(event.text));
  };
  return { onEvent, liveControl: undefined, showMessage: write, close: () => false };
}

export function plainView(terminal: StatusOutput, write: WriteLine, format: VerboseOptions): RunView {
  const progress = runProgress(statusLine(terminal));
  const writeLine: WriteLine = (line) => {
    progress.clear();
    write(line);
  };
  const print = plainPrinter(writeLine, format);
  return {
    onEvent(event) {
      print(event);
      progress.onEvent(event);
    },
    liveControl: undefined,
    showMessage: writeLine,
    close() {
      progress.clear();
      return false;
    },
  };
}
