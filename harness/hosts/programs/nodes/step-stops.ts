/** Tells a server that a step of a procedure has stopped from one that has crashed. */
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import type { Ending } from '../../../../checkers/run/crashes/ending.ts';

/** Marks the processes of a step, which outlive the server that they stop. */
export const STEP_VARIABLE = 'FAULTLINE_STEP';
/** The signals that a program does not raise in itself when it fails. */
const SENT_SIGNALS = ['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGKILL', 'SIGTERM'] as const;
/** A command such as `kill` returns before the server has gone. */
const STOP_REQUEST = /kill|stop|shutdown|quit|halt/i;
/** For how many ms after a step an exit still belongs to it. */
const GRACE_MS = { afterStopRequest: 10_000, otherwise: 100 } as const;

export class StepStops {
  /** Whether a step has stopped the server, and none has started it since. */
  isStopped = false;
  hasHadStep = false;
  #openCount = 0;
  #asksForStop = false;
  #hasRunCommand = false;
  #graceEnd = -Infinity;

  get isInStep(): boolean {
    return this.#openCount > 0;
  }

  get isOnlyStep(): boolean {
    return this.#openCount === 1;
  }

  /** Returns the function that ends the step. */
  begin(command: string): () => void {
    if (!this.isOpen) this.#hasRunCommand = false;
    if (!this.isInStep) this.#asksForStop = false;
    this.#asksForStop ||= STOP_REQUEST.test(command);
    this.hasHadStep = true;
    this.#openCount++;
    return () => {
      this.#openCount--;
      const grace = this.#asksForStop && !this.isStopped ? GRACE_MS.afterStopRequest : GRACE_MS.otherwise;
      this.#graceEnd = Math.max(this.#graceEnd, performance.now() + grace);
    };
  }

  /** Call for a command that a step runs on the node. Only that can send a signal. */
  noteCommand(argv: readonly string[]): void {
    this.#hasRunCommand = true;
    this.#asksForStop ||= STOP_REQUEST.test(argv.join(' '));
  }

  /** A request to stop does not concern the next server. */
  noteStart(): void {
    this.#graceEnd = -Infinity;
    this.#asksForStop = false;
  }

  isStop({ code, signal }: Ending): boolean {
    // A shell or a JVM reports a signal in its exit code.
    const isSent = SENT_SIGNALS.some((name) => signal === name || code === 128 + constants.signals[name]);
    return this.isOpen && (code === 0 || (isSent && this.#hasRunCommand));
  }

  /** Whether an exit now would belong to a step. */
  get isOpen(): boolean {
    return this.isInStep || performance.now() < this.#graceEnd;
  }
}

export function belongsToStep(pid: number): boolean {
  try {
    return `\0${readFileSync(`/proc/${pid}/environ`, 'latin1')}`.includes(`\0${STEP_VARIABLE}=`);
  } catch {
    return false;
  }
}
