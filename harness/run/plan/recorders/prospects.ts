/**
 * Watches the history of a run of programs for signs that it will not become valid.
 *
 * - A fault could not be healed, and a node is not running. No stall can be proven then, so the run is hopeless.
 * - A function has failed every time with the same error. That is often a mistake in the client or the plan. It is only
 *   reported, because the system may still be warming up.
 */
import { FaultLog, type Fault } from '../../../../checkers/run/faults.ts';
import { ErrorCounts } from '../../../../checkers/run/function-outcomes.ts';
import { isClientOp, type Op } from '../../../../history/op.ts';
import { DECLINED_ERRORS } from '../../../../systems/programs/kit/outcome.ts';

/** A function is reported after so many equal errors in at least so many ns. */
const REPORTED = { errors: 10, span: 2e9 } as const;
/** With these, the server has answered correctly. */
const ANSWERS: ReadonlySet<string | undefined> = new Set([...Object.values(DECLINED_ERRORS), 'conflict']);

export interface ProspectListener {
  areAllNodesUp(): boolean;
  /** Called at most once for each function. */
  onFailing(f: string, text: string): void;
  onHopeless(): void;
}

interface Failures {
  readonly since: number;
  readonly errors: ErrorCounts;
  isReported: boolean;
}

export class Prospects {
  readonly #listener: ProspectListener;
  readonly #faultLog = new FaultLog();
  readonly #activeFaults = new Set<Fault>();
  readonly #succeeded = new Set<string>();
  readonly #failures = new Map<string, Failures>();

  constructor(listener: ProspectListener) {
    this.#listener = listener;
  }

  push(op: Op): void {
    if (!isClientOp(op)) this.#pushFault(op);
    else if (op.type === 'ok') this.#succeeded.add(op.f);
    else if (op.type !== 'invoke' && !this.#succeeded.has(op.f) && !ANSWERS.has(op.error))
      this.#pushFailure(op);
  }

  #pushFault(op: Op): void {
    const fault = this.#faultLog.push(op);
    if (fault === undefined) return;
    // A slow link may last for the whole run, and does not explain an error.
    if (['starting', 'on'].includes(fault.outcome) && fault.name !== 'delay') this.#activeFaults.add(fault);
    else this.#activeFaults.delete(fault);
    const isUnhealed =
      fault.outcome === 'stopped' && !fault.isUndone && fault.tookEffect !== true && !fault.isIdle;
    if (isUnhealed && !this.#listener.areAllNodesUp()) this.#listener.onHopeless();
  }

  #pushFailure({ f, error, time }: Op): void {
    const failures = this.#failures.getOrInsertComputed(f, () => ({
      since: time,
      errors: new ErrorCounts(),
      isReported: false,
    }));
    const { since, errors } = failures;
    errors.add(error);
    const isPersistent =
      time - since >= REPORTED.span && (errors.mostCommon()?.count ?? 0) >= REPORTED.errors;
    if (isPersistent && !failures.isReported) {
      failures.isReported = true;
      const context = this.#activeFaults.size > 0 ? ', perhaps because of a fault' : '';
      this.#listener.onFailing(
        f,
        `every ${f} has failed so far (${errors.total} times${context}): ${errors.mostCommon()!.error}`,
      );
    }
  }
}
