/** Evaluates the plan's rules on the settled state until all of them hold, or the wait is over. */
import { SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import type { RuleResult, SettledState } from '../../../../checkers/run/settled-state.ts';
import { errorText } from '../../../../nemesis/holds.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import type { Timeline } from '../../../hosts/timeline.ts';
import { Patience } from '../convergence/patience.ts';

const MAX_ROWS = 10;
const MAX_TEXT_LENGTH = 300;
/** Work in progress can still break a rule, so the rules must hold twice, this many ms apart. */
const CONFIRMATION_MS = { real: 1000, virtual: 5000 } as const;

export interface StateRules {
  readonly names: readonly string[];
  readonly offendingRows: (name: string) => Promise<readonly string[]>;
  readonly nodeOf: (name: string) => string | undefined;
}

export async function awaitSettledState(
  stateRules: StateRules,
  wait: Patience,
  timeline: Pick<Timeline, 'now' | 'sleepUntil'>,
  signal: AbortSignal,
): Promise<SettledState> {
  const interval = CONFIRMATION_MS[wait.waited.isVirtual ? 'virtual' : 'real'];
  let haveHeld = false;
  let answeredAt = timeline.now();
  for (;;) {
    const rules: RuleResult[] = [];
    for (const name of stateRules.names) rules.push(await evaluate(name, stateRules));
    const answered = rules.filter(({ error }) => error === undefined);
    for (const { name, count, rows } of answered) wait.note(name, count, [count, rows.toSorted()]);
    const isBroken = rules.some(({ count }) => count > 0);
    const doHold = !isBroken && answered.length === rules.length;
    if (isBroken || doHold) answeredAt = timeline.now();
    const isDecided = doHold ? haveHeld : timeline.now() - answeredAt >= SETTLE_MS;
    const pause = isDecided || signal.aborted ? undefined : wait.nextPause(interval);
    if (pause === undefined) return { rules, waited: wait.waited };
    haveHeld = doHold;
    await timeline.sleepUntil(timeline.now() + (doHold ? Math.min(pause, interval) : pause), signal);
  }
}

async function evaluate(name: string, { offendingRows, nodeOf }: StateRules): Promise<RuleResult> {
  const shown = (text: string): string => elideMiddle(text, MAX_TEXT_LENGTH);
  try {
    const rows = await offendingRows(name);
    const node = nodeOf(name);
    return {
      name,
      count: rows.length,
      rows: rows.slice(0, MAX_ROWS).map(shown),
      ...(node !== undefined && { node }),
    };
  } catch (error) {
    return { name, count: 0, rows: [], error: shown(errorText(error)) };
  }
}
