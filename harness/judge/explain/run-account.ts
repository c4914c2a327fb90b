/** Collects the facts that only some runs have: the server's answer, thrown errors, resent operations and interrupted requests. */
import { dirname } from 'node:path';
import { operationsOfProof } from '../../../checkers/proofs.ts';
import { FaultLog } from '../../../checkers/run/faults.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import type { Op } from '../../../history/op.ts';
import { readRequests } from '../../store/requests.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { Fact, Facts } from '../story/facts.ts';
import { mayResend, ResentOperations } from './attempts.ts';
import { evidenceOf } from './evidence.ts';
import { serviceFacts, SuspectOperations } from './service/index.ts';
import { findInterruptions } from './service/interruptions.ts';
import { ThrowingFunctions } from './thrown.ts';

/** Takes all ops of the history in order. */
export class RunAccount {
  readonly faults = new FaultLog();
  readonly #history: string;
  readonly #check: CheckResult;
  readonly #throwing: ThrowingFunctions | undefined;
  readonly #resent: ResentOperations | undefined;
  readonly #suspects: SuspectOperations;
  /** The invocation or the completion of the failing operation. */
  readonly #failing: number | undefined;
  readonly #invocations = new Map<Op['process'], number>();
  readonly #answers: Fact[] = [];

  /** `check` is the one that is explained. */
  constructor(history: string, check: CheckResult) {
    this.#history = history;
    this.#check = check;
    this.#throwing = check.checker === 'recovery' ? ThrowingFunctions.forRun(history) : undefined;
    this.#resent = mayResend(history) ? new ResentOperations() : undefined;
    this.#suspects = new SuspectOperations(check);
    [this.#failing] = operationsOfProof(check).failing;
  }

  push(op: Op): void {
    this.#throwing?.push(op);
    this.#resent?.push(op);
    this.#suspects.push(op);
    this.faults.push(op);

    const { index, type, process, f, node, time, serverText: text } = op;
    if (type === 'invoke') this.#invocations.set(process, index);
    if (text === undefined) return;
    const invocation = this.#invocations.get(process)!;
    if (this.#failing === invocation || this.#failing === index)
      this.#answers.push({ kind: 'answer', op: invocation, f, node, time, text });
  }

  facts({ finding, period }: Facts): readonly Fact[] {
    const requests = readRequests(dirname(this.#history));
    const interruptions = requests.length > 0 ? findInterruptions(requests, this.faults.faults) : undefined;
    const { periods } = this.#suspects;
    return [
      ...this.#answers,
      ...(this.#throwing?.facts() ?? []),
      ...(this.#resent?.facts(evidenceOf([this.#check] as RunVerdict['checks'], finding).indexes, periods) ??
        []),
      ...serviceFacts(this.#history, this.#check, period, interruptions, periods),
    ];
  }
}
