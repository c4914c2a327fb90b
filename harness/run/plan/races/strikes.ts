/**
 * Injects the plan's faults inside single writes. An entry with a moment strikes at one occurrence of it after another, and any other
 * entry at times across the write. Each fault is healed before its trial reads, so none reaches a reference.
 */
import { fits, type Outcomes } from '../../../../checkers/races/outcomes.ts';
import type { Trial } from '../../../../checkers/races/trials.ts';
import type { Entry } from '../../../../history/recorder.ts';
import type { Timing } from '../../../../nemesis/entry.ts';
import type { NemesisEntry } from '../../../../nemesis/faults/index.ts';
import { runNemesis, type RecordedFault } from '../../../../nemesis/index.ts';
import type { RunEvent } from '../events.ts';
import type { TrialParts } from './pass.ts';
import { durationsOf, occurrences, timesWithin } from './timings.ts';
import type { TrialRunner } from './trial-runner.ts';
import type { Clients } from '../../../../nemesis/clients.ts';

const DENSE_OCCURRENCES = 8;
const STRIKES_BY_TIME = 4;
/** Validation refuses the faults that suspend clients. */
const NO_CLIENTS: Clients = {
  count: 0,
  holdClients: () => ({ release: () => ({ invoked: 0, delayed: 0 }) }),
};

interface Parts extends TrialParts {
  /** Receives the faults that were injected. */
  readonly faults: RecordedFault[];
  readonly onEvent: (event: RunEvent) => void;
}

export class Strikes {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async strikeWrite(runner: TrialRunner, outcomes: Outcomes): Promise<void> {
    const { plan, random } = this.#parts;
    const { scenario, trials } = runner.record;
    const lanes = [...plan.nemesis.entries()].filter(([, { fault }]) => fault === scenario.fault);
    if (scenario.fault === 'crash' && !(await this.#survivesRestart(runner, lanes[0]![0], outcomes))) return;

    const [duration = 0] = durationsOf(scenario, trials);
    for (const [lane, entry] of lanes) {
      const strikeAt = (timing: Timing): Promise<Trial> =>
        this.#strike(runner, lane, { ...entry, timing }, outcomes);
      const { timing } = entry;
      if (timing.kind !== 'moment') {
        const length = timing.kind === 'always' ? this.#once : timing.for;
        for (const after of timesWithin(duration, STRIKES_BY_TIME, random))
          await strikeAt({ kind: 'clock', after, for: length, every: this.#once });
        continue;
      }

      for (const nth of occurrences(DENSE_OCCURRENCES, random, timing.moment.nth)) {
        const { wasStruck } = await strikeAt({
          ...timing,
          moment: { ...timing.moment, nth },
          every: this.#once,
        });
        if (!wasStruck) break;
      }
    }
  }

  get #once(): { readonly min: number; readonly max: number } {
    return { min: this.#parts.plan.time, max: this.#parts.plan.time };
  }

  async #strike(runner: TrialRunner, lane: number, entry: NemesisEntry, outcomes: Outcomes): Promise<Trial> {
    const strike = (send: () => Promise<void>): Promise<void> => this.#inject(lane, entry, send);
    const trial = await runner.run({ kind: 'fault' }, { outcomes, strike });
    // The service may notice a broken connection only when it next uses it.
    if (trial.wasStruck) await runner.run({ kind: 'warm-up' });
    return trial;
  }

  /** A service that keeps its data in memory fails at any crash, which says nothing about a request. */
  async #survivesRestart(runner: TrialRunner, lane: number, outcomes: Outcomes): Promise<boolean> {
    const { pacer, stage, pause } = this.#parts;
    const instant = { min: 0, max: 0 };
    const timing = { kind: 'clock', after: 0, for: instant, every: this.#once } as const;
    const strike = async (send: () => Promise<void>): Promise<void> => {
      await send();
      await pacer.sleep(pause);
      const crash = {
        fault: 'crash',
        target: { node: stage.host.clientEnv(0, 0, 0).nodes[0]! },
        timing,
      } as const;
      await this.#inject(lane, crash, (ended) => pacer.unlessEnded(ended));
    };
    return fits(outcomes.compare(await runner.run({ kind: 'restart' }, { outcomes, strike })));
  }

  /** Runs one entry for as long as `work` takes, and heals its fault. `work` gets a promise for the fault's own end. */
  async #inject(
    lane: number,
    entry: NemesisEntry,
    work: (ended: Promise<void>) => Promise<void>,
  ): Promise<void> {
    const { plan, stage, sender, random, faults, onEvent } = this.#parts;
    const { host, timeline, history, system } = stage;
    const start = timeline.now();
    const end = new AbortController();
    let onEnded = (): void => {};
    const ended = new Promise<void>((resolve) => (onEnded = resolve));

    // A moment that never came is only the end of the sweep, unless it is the first.
    const isFirst = entry.timing.kind !== 'moment' || (entry.timing.moment.nth ?? 1) === 1;
    let hasStarted = false;
    const record = (step: Entry): void => {
      hasStarted ||= step.type === 'invoke' && step.f !== 'heal' && !end.signal.aborted;
      if (
        step.type === 'info' ||
        (step.type === 'ok' && (step.f.endsWith('.stop') || 'skipped' in Object(step.value)))
      )
        onEnded();
      if (hasStarted || (isFirst && step.f !== 'heal')) onEvent({ kind: 'fault', op: history.record(step) });
    };
    const injecting = runNemesis({
      entries: [entry],
      firstLane: lane,
      seed: random.int(2 ** 31),
      host,
      clients: NO_CLIENTS,
      leaderRole: system.leaderRole,
      time: plan.time,
      clock: {
        now: () => timeline.now() - start,
        sleepUntil: (ms, signal) => timeline.sleepUntil(start + ms, signal),
      },
      record,
      signal: end.signal,
    });

    try {
      await work(ended);
    } finally {
      end.abort('over');
      for (const fault of await injecting)
        faults.push({ ...fault, at: start + fault.at, until: start + fault.until });
    }
    if (!hasStarted) return;
    await host.awaitSteadyNodes?.();
    sender.disconnect();
  }
}
