/**
 * Watches the history of a run of programs for signs that it cannot become valid, and would only use up time.
 *
 * - A fault could not be healed, and a node is not running. No stall can be proven then.
 * - A function has failed every time with the same error, while no fault was active and other functions succeeded. That is
 *   a mistake in the client or the plan. If nothing succeeds, the cluster may still be forming, so the run is only reported.
 */
import { FaultLog, type Fault } from '../../../../checkers/run/faults.ts';
import { ErrorCounts } from '../../../../checkers/run/function-outcomes.ts';
import { isObject } from '../../../../history/json.ts';
import { isClientOp, type Op } from '../../../../history/op.ts';
import { DECLINED_ERRORS } from '../../../../systems/programs/kit/outcome.ts';

/** A function is reported, and then given up, after so many equal errors in at least so many ns. */
const REPORTED = { errors: 10, span: 2e9 } as const;
const HOPELESS = { errors: 20, span: 10e9 } as const;
/** The cluster counts as available for this long after a success. */
const RECENT_NS = 1e9;
/** With these, the server has answered correctly. */
const ANSWERS: ReadonlySet<string | undefined> = new Set([...Object.values(DECLINED_ERRORS), 'conflict']);

/** A link that loses a larger share of its packets can act as a partition. */
const MAX_MILD_LOSS = 0.1;

/** A slow or slightly lossy link may last for the whole run, and does not explain why every attempt fails. */
function isMild({ name, parameters }: Fault): boolean {
  if (name !== 'packet') return name === 'delay';
  return isObject(parameters) && Number(parameters['loss']) <= MAX_MILD_LOSS;
}

export interface ProspectListener {
  areAllNodesUp(): boolean;
  /** Called at most once for each function. */
  onFailing(f: string, text: string): void;
  onHopeless(): void;
}

interface Failures {
  readonly since: number;
  readonly errors: ErrorCounts;
  /** Those that neither a fault nor an unavailable cluster explains. */
  readonly calmErrors: ErrorCounts;
  isReported: boolean;
}

export class Prospects {
  readonly #listener: ProspectListener;
  readonly #faultLog = new FaultLog();
  readonly #activeFaults = new Set<Fault>();
  readonly #succeeded = new Set<string>();
  readonly #failures = new Map<string, Failures>();
  #lastSuccess = -Infinity;

  constructor(listener: ProspectListener) {
    this.#listener = listener;
  }

  push(op: Op): void {
    if (!isClientOp(op)) this.#pushFault(op);
    else if (op.type === 'ok') {
      this.#succeeded.add(op.f);
      this.#lastSuccess = op.time;
    } else if (op.type !== 'invoke' && !this.#succeeded.has(op.f) && !ANSWERS.has(op.error))
      this.#pushFailure(op);
  }

  #pushFault(op: Op): void {
    const fault = this.#faultLog.push(op);
    if (fault === undefined) return;
    if (['starting', 'on'].includes(fault.outcome) && !isMild(fault)) this.#activeFaults.add(fault);
    else this.#activeFaults.delete(fault);
    const isUnhealed =
      fault.outcome === 'stopped' && !fault.isUndone && fault.tookEffect !== true && !fault.isIdle;
    if (isUnhealed && !this.#listener.areAllNodesUp()) this.#listener.onHopeless();
  }

  #pushFailure({ f, error, time }: Op): void {
    const failures = this.#failures.get(f) ?? {
      since: time,
      errors: new ErrorCounts(),
      calmErrors: new ErrorCounts(),
      isReported: false,
    };
    this.#failures.set(f, failures);
    const { since, errors, calmErrors } = failures;
    errors.add(error);
    if (this.#activeFaults.size === 0 && time - this.#lastSuccess < RECENT_NS && error !== 'timeout')
      calmErrors.add(error);
    const reaches = (counts: ErrorCounts, limit: typeof REPORTED | typeof HOPELESS): boolean =>
      time - since >= limit.span && (counts.mostCommon()?.count ?? 0) >= limit.errors;
    if (!failures.isReported && reaches(errors, REPORTED)) {
      failures.isReported = true;
      const context = this.#activeFaults.size > 0 ? ', perhaps because of a fault' : '';
      this.#listener.onFailing(
        f,
        `every ${f} has failed so far (${errors.total} times${context}): ${errors.mostCommon()!.error}`,
      );
    }
    if (reaches(calmErrors, HOPELESS)) this.#listener.onHopeless();
  }
}
