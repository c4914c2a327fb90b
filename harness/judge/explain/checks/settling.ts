/** Explains the work that a service had not done by the end of a run. */
import { detailsOf } from '../../../../checkers/details.ts';
import { formatLogLine } from '../../../../checkers/run/crashes/log-lines.ts';
import { ruleWaitSentence, waitSentence } from '../../../../checkers/run/waited.ts';
import { plural } from '../../../../history/wording.ts';
import { displayValue } from '../value.ts';
import { explanationOfRun } from './convergence.ts';
import type { ViolationExplainer } from './topic.ts';

export const settledStateExplainer: ViolationExplainer = (check) => {
  const { rules, waited } = detailsOf([check], 'settled-state')!;
  const { name, count, rows } = rules.find((rule) => rule.count > 0)!;
  return explanationOfRun(
    true,
    'broken rule',
    [],
    [
      `At the end of the run, ${name} returned ${plural(count, 'row')}${count > rows.length ? ', starting with' : ''}: ${rows.map(formatLogLine).join('; ')}.`,
    ],
    { advice: [ruleWaitSentence(waited)] },
  );
};

export const unappliedWriteExplainer: ViolationExplainer = (check) => {
  const { unapplied } = detailsOf([check], 'recovery') ?? {};
  const kind = 'write not applied';
  return explanationOfRun(
    unapplied !== undefined && check.anomalies?.[0]?.kind === kind,
    kind,
    [],
    [
      `After all faults were healed, the addition of ${displayValue(unapplied?.element ?? null)} was acknowledged, but no read returned it. The workers may have stopped.`,
    ],
    unapplied && { advice: [waitSentence(unapplied.waited)] },
  );
};
