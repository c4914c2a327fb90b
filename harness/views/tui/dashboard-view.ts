/** Shows a run in the live dashboard, and prints the important events as plain text after it closes. */
import type { RunEvent } from '../../run/plan/events.ts';
import { openDashboard, type OpenDashboard } from './dashboard/open.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import { plainPrinter } from '../terminal/plain.ts';
import type { RunView, WriteLine } from '../terminal/run/run-view.ts';
import type { VerboseOptions } from '../terminal/verbose.ts';

/** `runNumber` is the 1-based number of this run out of `runCount`. */
export async function dashboardView(
  { runNumber, runCount }: { readonly runNumber: number; readonly runCount: number },
  write: WriteLine,
  format: VerboseOptions,
): Promise<RunView> {
  const print = plainPrinter(write, format);
  const keptEvents: RunEvent[] = [];
  let open: OpenDashboard | undefined;
  const flush = (): void => {
    for (const event of keptEvents.splice(0)) print(event);
  };
  const broken = (error: unknown): void => {
    open = undefined;
    flush();
    const reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
    write(
      printableLine(`the dashboard failed, so output continues as plain text; please report this: ${reason}`),
    );
  };
  // In raw mode the terminal does not turn Ctrl-C into SIGINT, so send the signal here.
  const onInterrupt = (): void => void process.kill(process.pid, 'SIGINT');
  const { dashboard } = (open = await openDashboard({ runNumber, runCount, onInterrupt }, broken));
  return {
    onEvent(event) {
      if (open === undefined) return print(event);
      dashboard.onEvent(event);
      if (PRINTED_EVENTS.includes(event.kind)) keptEvents.push(event);
    },
    liveControl: dashboard.liveControl,
    showMessage: (line) => (open === undefined ? write(line) : dashboard.addNote(line)),
    close() {
      open?.close();
      open = undefined;
      flush();
      return dashboard.decision === 'inspect';
    },
  };
}

/** The events that are printed after the dashboard closes. */
const PRINTED_EVENTS: readonly RunEvent['kind'][] = [
  'started',
  'notice',
  'host',
  'violation',
  'watch-lost',
  'judged',
];
