/** Performs the trials of one scenario: the setup, the racers in some order or together, and the later steps. */
import { Form } from '../../../../checkers/races/forms.ts';
import { differingStepsOf, isCausedByReading } from '../../../../checkers/races/judged-trial.ts';
import { setupObstacle, staysOpen } from '../../../../checkers/races/obstacles.ts';
import { fits, type Comparison, type Outcomes } from '../../../../checkers/races/outcomes.ts';
import { outcomeKeyOf, rowsOf } from '../../../../checkers/races/proof.ts';
import {
  isConcurrent,
  type Scenario,
  type ScenarioRecord,
  type Step,
  type Timing,
  type Trial,
  type TrialNote,
} from '../../../../checkers/races/trials.ts';
import { SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import { ANY_REQUEST } from '../../../../nemesis/moments/sends.ts';
import type { PlannedScenario } from '../../../plan/requests/scenarios.ts';
import type { TemplateVars } from '../../../plan/system/template-vars.ts';
import { note, Pass, REREAD_WAIT_MS, type TrialParts } from './pass.ts';
import { OTHER_STEPS } from './sender.ts';

/** So many distinct outcomes in the same steps are each read again for the whole of `settle`. */
const MAX_AWAITED_OUTCOMES = 3;

export interface TrialOptions {
  readonly isShort?: boolean;
  /** The wait after each write, in ms. Defaults to the learnt one. */
  readonly pause?: number;
  /** Sends the reads after a write at once, and pauses before the next write instead. */
  readonly readsAtOnce?: boolean;
  /** Two steps after the racers, each of which is sent at the place of the other. */
  readonly swap?: readonly [number, number];
  /** A longer wait between the racers of an order. */
  readonly gap?: number;
  /** While a racer is in progress, each reading of the service's clock advances it by so many ms. */
  readonly clockStep?: number;
  /** Those of the trial's form. If given, reads that fit none of them are repeated. */
  readonly outcomes?: Outcomes | undefined;
  /** Sends A by calling `send`, and injects a fault around it. */
  readonly strike?: (send: () => Promise<void>) => Promise<void>;
}

/** The trial in progress. Its steps are numbered as in its form. */
interface Course extends TrialOptions {
  readonly form: Form;
  readonly pass: Pass;
  readonly secondActor: Pass | undefined;
  readonly pause: number;
}

export class TrialRunner {
  /** Undefined if the scenario does not run in rounds. */
  round: number | undefined;
  readonly #parts: TrialParts;
  #planned!: PlannedScenario;
  /** By the steps that differ: the outcomes that have outlasted `settle`. Further trials need not wait for them. */
  readonly #lasting = new Map<string, Set<string>>();

  constructor(parts: TrialParts, planned: PlannedScenario) {
    this.#parts = parts;
    this.define(planned);
  }

  get scenario(): Scenario {
    return this.#planned.scenario;
  }

  get record(): ScenarioRecord {
    const { reader } = this.#parts;
    const { position } = this.scenario;
    return position === undefined ? reader.firstPasses! : reader.records.get(position)!;
  }

  define(planned: PlannedScenario): void {
    this.#planned = planned;
    note(this.#parts, 'scenario', planned.scenario);
  }

  amendStep(at: number, fields: Partial<Step>): void {
    const { steps } = this.scenario;
    this.define({
      ...this.#planned,
      scenario: { ...this.scenario, steps: steps.with(at, { ...steps[at]!, ...fields }) },
    });
  }

  /** Makes the next difference wait for the whole of `settle` again. */
  forgetLastingDifferences(): void {
    this.#lasting.clear();
  }

  async run(timing: Timing, options: TrialOptions = {}): Promise<Trial> {
    const { isShort = false, pause = this.#parts.pause } = options;
    await this.#parts.pacer.awaitResumption();

    const form = new Form(this.scenario, isShort);
    const pass = new Pass(this.#parts, this.#planned);
    const hasSecond = this.scenario.steps.some(({ isSecond }) => isSecond);
    const secondActor = hasSecond ? new Pass(this.#parts, this.#planned, pass.name) : undefined;
    const course = { ...options, form, pass, secondActor, pause };
    const { position } = this.scenario;
    const value: TrialNote = {
      ...timing,
      ...(position !== undefined && { position }),
      ...(this.round !== undefined && { round: this.round }),
      ...(isShort && { isShort }),
      ...(secondActor && { actor: secondActor.name }),
    };
    note(this.#parts, 'trial', value, pass.name);

    const { racers } = form.scenario;
    const firstRacer = racers[0] ?? 0;
    for (let step = 0; step < firstRacer; step++) await this.#sendInTurn(course, step);

    let isBrief = false;
    if (
      setupObstacle(form.scenario, { ...this.#open(form), timing: { kind: 'order', order: [] } }) ===
      undefined
    ) {
      await (this.scenario.copies === undefined
        ? this.#race(timing, course)
        : this.#sendCopies(timing, course));
      isBrief = await this.#finish(course, firstRacer + racers.length);
    }

    note(this.#parts, 'trial.ended', isBrief ? { isBrief } : undefined, pass.name);
    return this.record.trials.at(-1)!;
  }

  /** Returns a copy, because outcomes remember what they have made of a trial. */
  #open(form: Form): Trial {
    return form.cut(this.#parts.reader.open!);
  }

  async #race(
    timing: Timing,
    { pass, secondActor, pause, gap = 0, clockStep, strike }: Course,
  ): Promise<void> {
    const { pacer, stage } = this.#parts;
    const { racers } = this.scenario;
    const taken: TemplateVars[] = [];
    const send = async (racer: number): Promise<void> => {
      const how = { lane: racer, label: racer === 0 ? 'A' : 'B' } as const;
      if (this.scenario.steps[racers[racer]!]!.isSecond) await secondActor!.send(racers[racer]!, how, pass);
      else taken[racer] = await pass.send(racers[racer]!, how);
    };

    if (strike !== undefined) await strike(() => send(0));
    else if (timing.kind === 'inside') await this.#raceInside(timing, send);
    else if ('offset' in timing) await pacer.race(timing.offset, send);
    else {
      const order = ('order' in timing ? timing.order : undefined) ?? [...racers.keys()];
      if (timing.kind === 'no pause') await pacer.awaitTurn(order.length);
      for (const [place, racer] of order.entries()) {
        if (timing.kind !== 'no pause')
          await pacer.sleep(place > 0 ? Math.max(gap, pause) : 0).then(() => pacer.awaitTurn(1));
        if (clockStep !== undefined) stage.host.stepClocks!(clockStep);
        await send(racer);
        if (clockStep !== undefined) await pacer.sleep(stage.host.stepClocks!(0));
      }
    }

    // If both take a name, later steps use the value of A, whatever the order was.
    pass.keep({ ...taken[1], ...taken[0] });
    await pacer.sleep(pause);
  }

  /** If the first racer ends before that reply, the other follows it without a pause. */
  async #raceInside(
    { first, nth, hold }: Extract<Timing, { kind: 'inside' }>,
    send: (racer: number) => Promise<void>,
  ): Promise<void> {
    const { stage, pacer } = this.#parts;
    await pacer.awaitTurn(2);

    const ended = new AbortController();
    const moment = { when: 'before', operation: 'send', replyTo: ANY_REQUEST, nth } as const;
    const reaching = stage.host.holdAt!(moment, ended.signal, true);
    const sendOther = async (): Promise<void> => {
      const held = await reaching;
      // The other racer may wait for a lock of the first.
      const cancel = stage.timeline.setTimer(hold, () => void held?.release());
      await send(1 - first).finally(() => {
        cancel();
        void held?.release();
      });
    };
    await Promise.all([send(first).finally(() => ended.abort()), sendOther()]);
  }

  /** The copies take nothing, because it is chance which of them is the last. */
  async #sendCopies(timing: Timing, { pass, pause }: Course): Promise<void> {
    const { pacer, reader } = this.#parts;
    const { copies = 0, racers } = this.scenario;
    const step = racers[0]!;
    if (timing.kind === 'together') {
      // A correct service may answer one copy after the other.
      const { start, end } = this.record.trials.findLast((trial) => !isConcurrent(trial))!;
      const how = { label: 'A', extraTime: Math.ceil((end - start) / 1e6) } as const;
      await pacer.awaitTurn(copies);
      this.#parts.stage.host.alignRequests?.();
      await Promise.all(Array.from({ length: copies }, (_, lane) => pass.send(step, { ...how, lane })));
      return pacer.sleep(pause);
    }

    for (let lane = 0; lane < copies; lane++) {
      await pacer.awaitTurn(1);
      await pass.send(step, { label: 'A', lane });
      await pacer.sleep(pause);
      if (reader.open!.exchanges[step]?.reply === undefined) return;
    }
  }

  /** Sends the steps from `first` on. Returns whether a difference was read again only briefly. */
  async #finish(course: Course, first: number): Promise<boolean> {
    const { steps, racers } = course.form.scenario;
    const { swap } = course;
    let isBrief = false;
    for (let step = first, firstRead = first; step < steps.length; step++) {
      await this.#sendInTurn(course, swap?.includes(step) ? swap[0] + swap[1] - step : step);
      if (racers.length === 0 && staysOpen(this.#parts.reader.open!.exchanges[step])) break;

      if (!steps[step]!.isRead) firstRead = step + 1;
      else if (course.outcomes !== undefined && !steps[step + 1]?.isRead)
        isBrief ||= await this.#readAgain(course, firstRead, step + 1);
    }
    return isBrief;
  }

  /** Repeats consecutive reads for as long as only they differ from every order, but at most for `settle` and the backlog of a burst. */
  async #readAgain(course: Course, first: number, end: number): Promise<boolean> {
    const { plan, pacer, stage } = this.#parts;
    const { form, outcomes } = course;
    const compareUpTo = (step: number): Comparison => outcomes!.compare(this.#open(form), step);
    // One worker may need as long for the jobs of a burst as the copies have waited when they were sent in turn.
    const backlog = (this.scenario.copies ?? 0) * course.pause;
    const deadline = stage.timeline.now() + (plan.settle ?? SETTLE_MS) + backlog;

    const atFirst = compareUpTo(end);
    if (fits(atFirst) || !fits(compareUpTo(first))) return false;
    for (let wait: number = REREAD_WAIT_MS.first; ; wait = Math.min(2 * wait, REREAD_WAIT_MS.most)) {
      const left = deadline - stage.timeline.now();
      await pacer.sleep(Math.min(wait, left));
      for (let step = first; step < end; step++) await this.#sendInTurn(course, step);

      const trial = this.#open(form);
      const comparison = compareUpTo(end);
      if (comparison.shortfalls.length === 0 && isCausedByReading(trial, atFirst, comparison)) return false;

      const steps = differingStepsOf(comparison)
        .map((step) => form.positions[step])
        .join();
      const rows = rowsOf(outcomes!.scenario, { trial, comparison, first: atFirst });
      const outcome = outcomeKeyOf(rows, this.scenario.isDuplicate === true);
      const lasting = this.#lasting.get(steps) ?? new Set();
      if (lasting.has(outcome) || lasting.size >= MAX_AWAITED_OUTCOMES) return true;
      if (wait < left) continue;

      this.#lasting.set(steps, lasting.add(outcome));
      return false;
    }
  }

  async #sendInTurn({ form, pass, secondActor, pause, readsAtOnce }: Course, step: number): Promise<void> {
    const { pacer } = this.#parts;
    const { isRead, isSecond } = form.scenario.steps[step]!;
    const sender = isSecond ? secondActor! : pass;
    if (!isRead && readsAtOnce) await pacer.sleep(pause);
    await pacer.awaitTurn(1);
    // While it prepares, the second actor may use a shared ID of the first, such as a product, but never the first actor's {fresh}.
    const owner = isSecond && form.scenario.target?.includes('fresh') === false ? pass : undefined;
    sender.keep(await sender.send(form.positions[step]!, { lane: OTHER_STEPS }, owner));
    if (!isRead && !readsAtOnce) await pacer.sleep(pause);
  }
}
