/**
 * Injects faults with the plan's commands. A command can succeed without effect, so the start and the end of each fault
 * are also verified by polling.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { errorText } from '../../../../nemesis/holds.ts';
import type { PastPoint } from '../../../../nemesis/host.ts';
import { withTimeout } from '../../../../systems/programs/wire/within.ts';
import { GuardedFault, type GuardedFaultOptions } from './guarded-fault.ts';

/** Timeouts in ms. Starting and ending a fault must each stay below the nemesis's own limit of 30 s. */
const BEGIN_TIMEOUT_MS = 3000;
const COMMAND_TIMEOUT_MS = 10_000;
const END_TIMEOUT_MS = 15_000;
const POLL_INTERVAL_MS = 100;

export interface FaultInjection extends GuardedFaultOptions {
  /** Identifies the fault in messages, such as `the crash of n1`. */
  readonly name: string;
  /** Returns whether the fault is in effect. */
  readonly isInEffect: () => Promise<boolean>;
  /** What `isInEffect` looks for, such as `n1 does not answer`. */
  readonly symptom: string;
}

/** When a check began: in the history, and by `performance.now()`. */
interface CheckStart {
  readonly position: PastPoint['position'];
  readonly at: number;
}

interface ActiveFault {
  readonly injection: FaultInjection;
  readonly guard: GuardedFault;
  /** The first check that saw the fault. Such a check is slow, because it waits for a timeout. */
  firstDetection?: CheckStart;
}

export class CommandFaults {
  readonly #activeFaults = new Map<string, ActiveFault>();
  readonly #historyPosition: () => PastPoint['position'];

  constructor(position: () => PastPoint['position']) {
    this.#historyPosition = position;
  }

  /** Returns when the last of these faults took effect, or undefined unless all of them were seen. */
  onsetOf(names: readonly string[]): PastPoint | undefined {
    const checks = names.flatMap((name) => this.#activeFaults.get(name)?.firstDetection ?? []);
    const [last] = checks.sort((a, b) => b.at - a.at);
    if (last === undefined || checks.length < names.length) return undefined;
    return { position: last.position, ageMs: performance.now() - last.at };
  }

  isActive(name: string): boolean {
    return this.#activeFaults.has(name);
  }

  /** Resolves when the fault is seen. Otherwise runs `stop` and rejects. */
  async begin(injection: FaultInjection): Promise<void> {
    const { name, isInEffect, symptom, start } = injection;
    if (this.isActive(name)) return;
    if (!(await waitUntilObserved(false, isInEffect, BEGIN_TIMEOUT_MS)))
      throw new Error(`${name} was not started, because its effect was already observed: ${symptom}`);
    const guard = new GuardedFault(injection);
    const active: ActiveFault = { injection, guard };
    this.#activeFaults.set(name, active);
    const check = async (): Promise<boolean> => {
      const start = { position: this.#historyPosition(), at: performance.now() };
      if (await isInEffect()) active.firstDetection = start;
      return active.firstDetection !== undefined;
    };
    try {
      await withCommandTimeout(start, guard.whenStarted);
      if (!(await waitUntilObserved(true, check, BEGIN_TIMEOUT_MS)))
        throw new Error(
          `\`${start.join(' ')}\` succeeded, but the effect of ${name} did not appear: ${symptom}`,
        );
    } catch (error) {
      this.#activeFaults.delete(name);
      await withCommandTimeout(injection.stop, guard.stop()).catch((secondError: unknown) => {
        throw new Error(`${errorText(error)}; ${errorText(secondError)}`);
      });
      throw error;
    }
  }

  /** Resolves when the fault is no longer seen. If it rejects, the fault remains active. */
  async end(name: string): Promise<void> {
    const active = this.#activeFaults.get(name);
    if (active === undefined) return;
    const { injection, guard } = active;
    await withCommandTimeout(injection.stop, guard.stop());
    if (!(await waitUntilObserved(false, injection.isInEffect, END_TIMEOUT_MS)))
      throw new Error(
        `${name} was not over ${END_TIMEOUT_MS / 1000} s after \`${injection.stop.join(' ')}\`: ${injection.symptom}`,
      );
    this.#activeFaults.delete(name);
  }

  /** Runs the `stop` command of every fault that is still active. Never rejects. */
  async close(): Promise<void> {
    await Promise.allSettled(
      [...this.#activeFaults.values()].map(({ injection, guard }) =>
        withCommandTimeout(injection.stop, guard.stop()),
      ),
    );
  }
}

async function withCommandTimeout(command: readonly string[], work: Promise<void>): Promise<void> {
  if (
    (await withTimeout(
      COMMAND_TIMEOUT_MS,
      work.then(() => true),
    )) === undefined
  )
    throw new Error(`\`${command.join(' ')}\` did not exit within ${COMMAND_TIMEOUT_MS / 1000} s`);
}

async function waitUntilObserved(
  expected: boolean,
  isSeen: () => Promise<boolean>,
  timeout: number,
): Promise<boolean> {
  const deadline = performance.now() + timeout;
  while ((await isSeen()) !== expected) {
    if (performance.now() > deadline) return false;
    await sleep(POLL_INTERVAL_MS);
  }
  return true;
}
