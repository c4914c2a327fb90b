/** Collects what only some runs add to an explanation: thrown errors, resent operations and interrupted requests. */
import { dirname } from 'node:path';
import { FaultLog } from '../../../checkers/run/faults.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import type { Op } from '../../../history/op.ts';
import { readHistory } from '../../../history/reader.ts';
import type { LoggedRequest } from '../../../nemesis/moments/requests.ts';
import { readRequests } from '../../store/requests.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { mayResend, ResentOperations } from './attempts.ts';
import { evidenceOf } from './evidence.ts';
import type { ProofPeriod } from './power-losses.ts';
import { serviceAccount, SuspectOperations, type ServiceAccount } from './service/index.ts';
import { findInterruptions, type Interruption } from './service/interruptions.ts';
import { ThrowingFunctions } from './thrown.ts';

/** An explainer that reads the history also pushes all its ops here, which saves a pass. Otherwise they are read on first use. */
export class RunAccount {
  readonly #history: string;
  readonly #check: CheckResult;
  readonly #requests: readonly LoggedRequest[];
  readonly #throwing: ThrowingFunctions | undefined;
  readonly #resent: ResentOperations | undefined;
  readonly #suspects: SuspectOperations;
  readonly #faults = new FaultLog();
  readonly #isNeeded: boolean;
  #hasOps = false;
  #interruptions: readonly Interruption[] | undefined;

  /** `check` is the one that is explained. */
  constructor(history: string, check: CheckResult) {
    this.#history = history;
    this.#check = check;
    this.#requests = readRequests(dirname(history));
    this.#throwing = check.checker === 'recovery' ? ThrowingFunctions.forRun(history) : undefined;
    this.#resent = mayResend(history) ? new ResentOperations() : undefined;
    this.#suspects = new SuspectOperations(check);
    this.#isNeeded = this.#requests.length > 0 || (this.#throwing ?? this.#resent) !== undefined;
  }

  push(op: Op): void {
    if (!this.#isNeeded) return;
    this.#hasOps = true;
    this.#throwing?.push(op);
    this.#resent?.push(op);
    this.#suspects.push(op);
    this.#faults.push(op);
  }

  throwingSentences(): readonly string[] {
    this.#readOnce();
    return this.#throwing?.sentences() ?? [];
  }

  /** `sentences` are those of the explanation so far. */
  attemptSentences(sentences: readonly string[]): readonly string[] {
    if (this.#resent === undefined) return [];
    this.#readOnce();
    const { indexes } = evidenceOf([this.#check] as RunVerdict['checks'], { sentences });
    return this.#resent.sentences(indexes, this.#suspects.periods);
  }

  service(period: ProofPeriod): ServiceAccount {
    this.#readOnce();
    if (this.#requests.length > 0)
      this.#interruptions ??= findInterruptions(this.#requests, this.#faults.faults);
    return serviceAccount(this.#history, this.#check, period, this.#interruptions, this.#suspects.periods);
  }

  #readOnce(): void {
    if (this.#isNeeded && !this.#hasOps) for (const op of readHistory(this.#history)) this.push(op);
  }
}
