/**
 * The strategy of `explore --moments`. A first run records which kinds of file operation and send the program performs. Each
 * later run injects a fault just before or after one of those operations (a *moment*).
 */
import type { Losses } from '../../../nemesis/host.ts';
import { parseOperation, type Moment, momentOfSend } from '../../../nemesis/moments/moment.ts';
import { MAX_SEND_KINDS } from '../../../nemesis/moments/sends.ts';
import { momentToPlanFields } from '../../plan/faults/moment-fields.ts';
import { nemesisEntry, type Plan } from '../../plan/index.ts';
import type { RunObservations } from '../report/observed.ts';
import { withinLimits, type FaultLimits } from '../space/fault-limits.ts';
import { repeatPlanAsSeed, type Candidate, type Strategy } from '../strategy.ts';

const AFTER_REPLY_MOMENT: Moment = { when: 'after', operation: 'reply' };

/** Returns the moments at which to inject faults: the most common file operation first, and then the rarest ones. */
export function candidateMoments({
  operations,
  sequences,
  writes = [],
  sends = [],
}: RunObservations): readonly Moment[] {
  const count = (text: string): number => operations[text] ?? 0;
  const at = (phase: Moment['when'], text: string): Moment => ({ when: phase, ...parseOperation(text)! });
  const kinds = Object.keys(operations).sort((a, b) => count(a) - count(b));

  // Also try a common file operation right after a rare one, for example a sync during the transfer of a snapshot.
  const inContext = new Map<string, readonly [number, Moment]>();
  for (const sequence of sequences) {
    const last = sequence.at(-1)!;
    const earlier = sequence.slice(0, -1);
    const minCount = Math.min(...earlier.map(count));
    const rarest = earlier.findLastIndex((text) => count(text) === minCount);
    const key = `${earlier[rarest]}\n${last}`;
    if (2 * minCount <= count(last) && !inContext.has(key))
      inContext.set(key, [minCount, { ...at('before', last), following: earlier.slice(rarest) }]);
  }
  const plain = kinds.map((text) => [text === kinds.at(-1) ? 0 : count(text), at('before', text)] as const);
  return [
    AFTER_REPLY_MOMENT,
    ...[...plain, ...inContext.values()].sort(([a], [b]) => a - b).map(([, moment]) => moment),
    ...kinds.map((text) => at('after', text)),
    // Inject only after a write: the state just before a write equals the state after the previous operation.
    ...writes.map((text) => at('after', text)),
    ...sends.slice(0, MAX_SEND_KINDS).map(momentOfSend),
  ];
}

/** Returns the plan with a power loss at `moment`. With `loses: 'nothing'`, the fault only kills the process. A reply is lost by a reset instead. */
export function withFaultAt(
  plan: Plan,
  moment: Moment,
  loses: Losses | 'nothing',
  limits?: FaultLimits,
): Plan {
  const stop = loses === 'nothing' ? { fault: 'crash' } : { fault: 'power-loss', loses };
  const fault = nemesisEntry({
    ...(moment.replyTo === undefined ? stop : { fault: 'partition', shape: 'one', mode: 'reset' }),
    on: momentToPlanFields(moment),
    for: '100ms',
    every: '1s',
  });
  return { ...plan, nemesis: [...plan.nemesis, withinLimits(fault, limits)] };
}

/** The first seed runs the plan of `survey`. Each following seed repeats that plan with a fault at one of `moments`. */
export function momentStrategy(
  survey: Candidate,
  moments: readonly Moment[],
  loses: Losses | 'nothing',
): Strategy {
  const originalSeed = survey.plan.seed;
  return {
    candidateFor(seed) {
      if (seed === originalSeed) return survey;
      // Seeds wrap around at 2^32.
      const moment = moments[((seed - originalSeed) >>> 0) - 1]!;
      return {
        ...survey,
        plan: repeatPlanAsSeed(withFaultAt(survey.plan, moment, loses, survey.space.limits), seed),
      };
    },
    learn: () => undefined,
  };
}
