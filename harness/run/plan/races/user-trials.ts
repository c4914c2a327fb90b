/** The trials of two users. Both go through the whole list, and send each step together, or in a reference, one after the other. */
import { RACES_PER_ROUND } from '../../../../checkers/races/depth.ts';
import type { Judgement } from '../../../../checkers/races/judgement.ts';
import {
  isConcurrent,
  type ScenarioRecord,
  type Timing,
  type TrialNote,
} from '../../../../checkers/races/trials.ts';
import { UserReferences } from '../../../../checkers/races/user-references.ts';
import { mixedOrdersOf } from '../../../../checkers/races/users.ts';
import { SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import type { PlannedScenario } from '../../../plan/requests/scenarios.ts';
import { note, Pass, REREAD_WAIT_MS, type TrialParts } from './pass.ts';
import { ScenarioTrials } from './scenario-trials.ts';
import { placeInRound } from './timings.ts';

type Send = (user: number) => Promise<void>;

export class UserTrials extends ScenarioTrials {
  readonly #parts: TrialParts;
  readonly #planned: PlannedScenario;
  /** Those that no reference has had yet. */
  readonly #mixedOrders: (readonly number[])[];
  #round = 1;
  #references: UserReferences | undefined;
  /** Whether a trial since the latest judgement has had an unusual reply. */
  #isUnusual = false;
  /** The reads that have lacked a user's data for the whole of `settle`. */
  readonly #lasting = new Set<number>();

  constructor(parts: TrialParts, planned: PlannedScenario, report: (news: string) => void) {
    super(report);
    this.#parts = parts;
    this.#planned = planned;
    this.#mixedOrders = [...mixedOrdersOf(planned.scenario)];
    note(parts, 'scenario', planned.scenario);
  }

  get record(): ScenarioRecord {
    return this.#parts.reader.records.get(this.#planned.scenario.position!)!;
  }

  async begin(): Promise<void> {
    for (const first of [0, 1]) await this.#takeTurns(() => first);
    await this.examine();
  }

  async runRound(round: number): Promise<void> {
    this.#round = round;
    this.#isUnusual = false;
    const place = placeInRound(round, this.#parts.random);
    for (const offset of [0, place / 2, -place])
      await this.#run({ kind: offset === 0 ? 'together' : 'sweep', offset });
    if (this.#isUnusual) await this.examine();
  }

  async end(): Promise<void> {
    await this.#takeTurns(() => 0);
    await this.examine();
  }

  protected async meet({ hits }: NonNullable<Judgement['need']>): Promise<void> {
    const timings = hits.slice(-RACES_PER_ROUND).map(({ timing }) => timing);
    for (let nth = 0; nth < RACES_PER_ROUND; nth++) {
      await this.#run(timings[nth % timings.length]!);
      const mixed = this.#mixedOrders.shift();
      await this.#takeTurns((step) => mixed?.[step] ?? this.#parts.random.int(2));
    }
  }

  /** The order has the user who is first at each step. */
  async #takeTurns(chooseFirst: (step: number) => number): Promise<void> {
    await this.#run({ kind: 'order', order: this.#planned.requests.map((_, step) => chooseFirst(step)) });
    this.#references = undefined;
  }

  async #run(timing: Timing): Promise<void> {
    const { pacer, pause } = this.#parts;
    const { steps, position } = this.#planned.scenario;
    await pacer.awaitResumption();

    const a = new Pass(this.#parts, this.#planned);
    const passes = [a, new Pass(this.#parts, this.#planned, a.name)];
    const value: TrialNote = { ...timing, position: position!, round: this.#round, partner: passes[1]!.name };
    note(this.#parts, 'trial', value, a.name);

    let isCompared = true;
    for (const [step, { isRead }] of steps.entries()) {
      const send: Send = async (user) =>
        passes[user]!.keep(
          await passes[user]!.send(step, { lane: user, label: user === 0 ? 'A' : 'B', storesTaken: true }),
        );
      const rest = (): Promise<void> => pacer.sleep(isRead ? 0 : pause);

      if ('offset' in timing) {
        const race = (): Promise<void> => pacer.race(timing.offset * this.#durationOf(step), send).then(rest);
        await race();
        if (isCompared && isRead && (await this.#awaitLateData(step, send))) await race();
        if (!isCompared) continue;

        const { isLast, oddities } = this.#compare(step);
        isCompared = !isLast;
        this.#isUnusual ||= isLast || oddities.flat().length > 0;
      } else if (timing.kind === 'order') {
        const first = timing.order[step]!;
        for (const user of [first, 1 - first])
          await pacer
            .awaitTurn(1)
            .then(() => send(user))
            .then(rest);
      }
    }
    note(this.#parts, 'trial.ended', undefined, a.name);
  }

  /** A read may lack what a background job has yet to write. Repeats it in turn until it is usual, and returns whether it has become so. */
  async #awaitLateData(step: number, send: Send): Promise<boolean> {
    const { plan, pacer, stage } = this.#parts;
    const harms = (): readonly string[] =>
      this.#compare(step)
        .oddities.flat()
        .map(({ harm }) => harm);
    if (harms().length === 0 || harms().includes('leak') || this.#lasting.has(step)) return false;

    const deadline = stage.timeline.now() + (plan.settle ?? SETTLE_MS);
    for (
      let wait: number = REREAD_WAIT_MS.first;
      stage.timeline.now() < deadline;
      wait = Math.min(2 * wait, REREAD_WAIT_MS.most)
    ) {
      await pacer.sleep(wait);
      for (const user of [0, 1]) await pacer.awaitTurn(1).then(() => send(user));
      if (harms().length === 0) return true;
    }
    this.#lasting.add(step);
    return false;
  }

  #compare(step: number): ReturnType<UserReferences['compare']> {
    const { scenario, trials } = this.record;
    this.#references ??= new UserReferences(
      scenario,
      trials.filter((trial) => !isConcurrent(trial)),
    );
    return this.#references.compare(this.#parts.reader.open!, step);
  }

  /** The shortest of the first references, in ms. */
  #durationOf(step: number): number {
    const exchanges = this.record.trials.slice(0, 2).flatMap((trial) => trial.exchanges[step] ?? []);
    const durations = exchanges.map(
      ({ invocation, completion }) => (completion.time - invocation.time) / 1e6,
    );
    return durations.length === 0 ? 0 : Math.min(...durations);
  }
}
