import type { Op } from '../../../../history/op.ts';
import type { Entry, Recorder } from '../../../../history/recorder.ts';
import type { OnlineChecks } from '../../../../checkers/online-checks.ts';
import type { FoundViolation } from '../../../../checkers/linearizable/online.ts';

/** Recorder that passes each op to the online checks, until the first violation. */
export class OnlineRecorder implements Recorder {
  readonly #recorder: Recorder;
  readonly #onViolation: (violation: FoundViolation) => void;
  #checks: OnlineChecks | undefined;

  constructor(recorder: Recorder, checks: OnlineChecks, onViolation: (violation: FoundViolation) => void) {
    this.#recorder = recorder;
    this.#checks = checks;
    this.#onViolation = onViolation;
  }

  record(entry: Entry): Op {
    const op = this.#recorder.record(entry);
    const violation = this.#checks?.push(op);
    if (violation !== undefined) {
      this.#checks = undefined;
      this.#onViolation(violation);
    }
    return op;
  }
}
