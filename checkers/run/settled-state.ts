/**
 * Judges the `settled-state` entry, with which the runner records the last answers to the plan's rules on the settled state. A rule
 * without an answer is `unknown`.
 *
 * `details`: `SettledState`, or null if the history has no such entry.
 */
import type { Op } from '../../history/op.ts';
import { joinWithAnd, plural } from '../../history/wording.ts';
import { invalidResultFields } from '../anomalies.ts';
import { describeIdleServer, withCaveats, type OwnCaveat } from '../caveats.ts';
import { DEFECT, TOO_FEW_OPERATIONS, valid } from '../conclusion.ts';
import type { Checker, CheckResult } from '../types.ts';
import { formatLogLine } from './crashes/log-lines.ts';
import type { Waited } from './waited.ts';

export type RuleResult = {
  readonly name: string;
  /** The number of offending rows, and the first of them. */
  readonly count: number;
  readonly rows: readonly string[];
  /** The node that was asked, if the rule names one. */
  readonly node?: string;
  /** Why the rule could not be evaluated. */
  readonly error?: string;
};

export type SettledState = {
  readonly rules: readonly RuleResult[];
  readonly waited: Waited;
  /** The stand-ins that got no request from another node. */
  readonly idle?: readonly string[];
  /** Set if no client has read, and every table that the rules read is empty. */
  readonly isEmpty?: true;
};

const NOTHING_STORED: OwnCaveat = {
  stance: 'unchecked',
  cause: 'not-exercised',
  part: 'stored data',
  reason:
    'the service may have stored nothing: only rules judge its writes, and every table that they read is empty',
  remedy: 'give the client a `read`',
};

export class SettledStateChecker implements Checker {
  #state: SettledState | undefined;

  push({ process, f, value }: Op): void {
    if (process === 'runner' && f === 'settled-state') this.#state = value as SettledState;
  }

  finish(): CheckResult {
    const checker = 'settled-state';
    const details = this.#state;
    if (details === undefined)
      return {
        checker,
        ...TOO_FEW_OPERATIONS,
        summary: 'the run ended before its rules were evaluated',
        details: null,
      };
    const anomalies = details.rules
      .filter(({ count }) => count > 0)
      .map(({ name, count, rows }) => ({
        kind: name,
        summary: `${name} is broken by ${plural(count, 'row')}${count > 1 ? ', including' : ':'} ${formatLogLine(rows[0]!)}`,
      }));
    if (anomalies.length > 0) return { checker, ...invalidResultFields(anomalies, '; '), details };
    const problem = describeUnevaluatedRule(details);
    if (problem !== undefined) return { checker, ...DEFECT, summary: problem, details };
    const idle = details.rules.find(({ node = '' }) => details.idle?.includes(node));
    if (idle !== undefined)
      return {
        checker,
        ...TOO_FEW_OPERATIONS,
        summary: `${idle.name} compared nothing: the stand-in ${idle.node} got no request; check that the service is configured to call it`,
        details,
      };

    const names = details.rules.map(({ name }) => name);
    const summary = `${joinWithAnd(names)} ${names.length === 1 ? 'holds' : 'hold'}`;
    return withCaveats({ checker, ...valid(names.length), summary, details }, [
      ...(details.isEmpty ? [NOTHING_STORED] : []),
      ...(details.idle ?? []).map((part): OwnCaveat => ({
        stance: 'scope',
        cause: 'not-exercised',
        part,
        reason: describeIdleServer(`the stand-in ${part}`),
      })),
    ]);
  }
}

export function describeUnevaluatedRule({ rules }: SettledState): string | undefined {
  const rule = rules.find(({ error }) => error !== undefined);
  return rule && `${rule.name} could not be evaluated: ${formatLogLine(rule.error!)}`;
}
