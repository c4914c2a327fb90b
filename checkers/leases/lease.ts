/**
 * Checks locks that expire. `docs/reference/checks.md` has the operations and the rules.
 *
 * `details`: `BreachDetails` if the verdict is invalid.
 */
import type { Op } from '../../history/op.ts';
import { resultForBreaches } from '../breaches.ts';
import { MalformedOpError } from '../objects/objects.ts';
import { Pairing } from '../pairing.ts';
import type { Checker, CheckResult } from '../types.ts';
import { plural } from '../../history/wording.ts';
import { replayResourceAccesses, type Guard } from './guard.ts';
import { LeaseLog } from './leases.ts';
import { findPrematureGrants, hasToken, findTokenViolations } from './rules.ts';

export interface LeaseOptions {
  /** If set, the holders also update a resource with this guard, which must lose no update. */
  readonly guard?: Guard | undefined;
}

export class LeaseChecker implements Checker {
  readonly #guard: Guard | undefined;
  readonly #pairing = new Pairing();
  readonly #log = new LeaseLog();
  #hasClockFaults = false;
  #problem: string | undefined;

  constructor({ guard }: LeaseOptions = {}) {
    this.#guard = guard;
  }

  push(op: Op): void {
    this.#hasClockFaults ||= op.f === 'clock.start';
    const paired = this.#pairing.push(op);
    if (paired === undefined || this.#problem !== undefined) return;
    try {
      this.#log.recordOp(paired.invocation, op);
    } catch (error) {
      if (!(error instanceof MalformedOpError)) throw error;
      this.#problem = error.message;
    }
  }

  finish(): CheckResult {
    if (this.#problem !== undefined) return createCheckResult('unknown', this.#problem);
    const locks = [...this.#log.locks.values()];
    const guard = this.#guard;
    const isTimed = !this.#hasClockFaults;
    const hasTokens = locks.flat().every(hasToken);
    const canReplay = guard === 'none' || (guard === 'token' && hasTokens);
    const resources = canReplay ? locks.map((leases) => replayResourceAccesses(leases, guard)) : [];
    const breaches = [
      ...locks.flatMap((leases) => [
        ...findTokenViolations(leases),
        ...(isTimed ? findPrematureGrants(leases) : []),
      ]),
      ...resources.flatMap((resource) => resource.breaches),
    ];
    if (breaches.length > 0) return resultForBreaches('lease', breaches);
    const handovers = locks.reduce((sum, leases) => sum + leases.length - 1, 0);
    if (handovers === 0) return createCheckResult('unknown', 'no lock was acquired twice');
    if (guard === 'token' && !hasTokens)
      return createCheckResult('unknown', '`guard: token` needs tokens, and acquire returned none');
    const refused = resources.reduce((sum, resource) => sum + resource.refusedWriteCount, 0);
    const guarded = guard === 'token' ? `; the guard refused ${plural(refused, 'late write')}` : '';
    const count = plural(handovers, 'handover');
    if (isTimed)
      return createCheckResult(
        'valid',
        `${count}, none before the previous lease could have ended${guarded}`,
      );
    if (!hasTokens)
      return createCheckResult(
        'unknown',
        'with clock faults only tokens can be checked, and acquire returned none',
      );
    return {
      ...createCheckResult('valid', `${count} with rising tokens${guarded}`),
      warnings: ['the duration of leases was not checked, because the run had clock faults'],
    };
  }
}

function createCheckResult(verdict: CheckResult['verdict'], summary: string): CheckResult {
  return { checker: 'lease', verdict, summary, details: null };
}
