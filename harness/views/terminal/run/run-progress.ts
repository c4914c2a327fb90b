/** Shows on a terminal how far a run without a dashboard has come. Virtual time can be much slower than real time. */
import { totalTimeOf } from '../../../plan/rounds.ts';
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import type { RunEvent } from '../../../run/plan/events.ts';
import type { StatusLine } from '../../../../platform/text/status-line.ts';
import { plural } from '../../../../platform/text/text.ts';
import { printableLine } from '../../../../platform/text/printable.ts';

export interface RunProgress {
  onEvent(event: RunEvent): void;
  /** Erases the line until the next event. Call this before printing anything else. */
  clear(): void;
}

export function scenarioText(event: Extract<RunEvent, { kind: 'scenario' | 'scenarios' }>): string {
  if (event.kind === 'scenarios') return 'sending the list in order';
  return `${event.stage} · ${event.name}${event.news === undefined ? '' : `: ${event.news}`}`;
}

export function runProgress(status: StatusLine): RunProgress {
  let total = '';
  let planned = 0;
  let seconds = 0;
  let operations = 0;
  /** Undefined once the run has a verdict. */
  let phase: string | undefined;
  let isLoading = true;
  const advance = (event: RunEvent): void => {
    if (event.kind === 'started') {
      planned = totalTimeOf(event.plan) / 1000;
      total = `${planned} s${resolveExecutionMode(event.plan).isVirtual ? ' of virtual time' : ''}`;
      phase = 'starting the nodes';
    } else if (event.kind === 'up') phase = `0 of ${total}`;
    else if (event.kind === 'scenario' || event.kind === 'scenarios') {
      isLoading = false;
      phase = printableLine(scenarioText(event));
    } else if (event.kind === 'second' && isLoading) {
      operations += event.second.ok + event.second.fail + event.second.info;
      phase = `${Math.min(++seconds, planned)} of ${total} · ${plural(operations, 'operation')}`;
    } else if (event.kind === 'final-reads') {
      isLoading = false;
      phase = 'final reads';
    } else if (event.kind === 'judging') phase = 'checking the history';
    else if (event.kind === 'judged') phase = undefined;
  };
  return {
    onEvent(event) {
      advance(event);
      if (phase === undefined) return status.clear();
      status.show((elapsed) => `${phase} · ${Math.floor(elapsed / 1000)} s elapsed`);
    },
    clear: status.clear,
  };
}
