/** Performs one trial: the setup, the racers in some order or together, and the later steps. */
import { createHash, randomInt } from 'node:crypto';
import { freshName, NAME_COUNT } from '../../../../checkers/races/names.ts';
import { fits, type Outcomes } from '../../../../checkers/races/outcomes.ts';
import { differenceKeyOf, isCausedByReading } from '../../../../checkers/races/scenario.ts';
import { setupObstacle } from '../../../../checkers/races/obstacles.ts';
import type { Timing, Trial, TrialReader } from '../../../../checkers/races/trials.ts';
import { SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import type { Json } from '../../../../history/op.ts';
import { ANY_REQUEST } from '../../../../nemesis/moments/sends.ts';
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import type { Plan } from '../../../plan/plan.ts';
import type { PlannedScenario, RequestList } from '../../../plan/requests/scenarios.ts';
import type { TemplateVars } from '../../../plan/system/template-vars.ts';
import { deriveStreamSeed } from '../seeds.ts';
import type { Pacer } from './pacer.ts';
import type { Lane, Sender } from './sender.ts';
import type { RunContext } from '../load/make-load.ts';

/** The wait before a read is repeated doubles up to this many ms. */
const MAX_REREAD_WAIT_MS = 2000;
const FIRST_REREAD_WAIT_MS = 100;

export interface TrialOptions {
  /** The wait after each write, in ms. Defaults to `TrialRunner.pause`. */
  readonly pause?: number;
  /** A longer wait between the racers of an order. */
  readonly gap?: number;
  /** If given, reads that fit none of them are repeated. */
  readonly outcomes?: Outcomes | undefined;
  /** Sends A by calling `send`, and injects a fault around it. */
  readonly strike?: (send: () => Promise<void>) => Promise<void>;
}

interface Parts {
  readonly plan: Plan;
  readonly list: RequestList;
  readonly stage: RunContext;
  readonly reader: TrialReader;
  readonly sender: Sender;
  readonly pacer: Pacer;
}

export class TrialRunner {
  pause = 0;
  readonly #parts: Parts;
  #nameNumber: number;
  #planned!: PlannedScenario;
  /** The differences of this scenario that have outlasted `settle`. Further trials need not wait for them. */
  readonly #lasting = new Set<string>();
  #vars: TemplateVars = {};

  constructor(parts: Parts) {
    this.#parts = parts;
    // Only a deterministic host is certain to start without the data of an earlier run.
    this.#nameNumber = resolveExecutionMode(parts.plan).isDeterministic
      ? deriveStreamSeed(parts.plan, 'workload', 'names')
      : randomInt(NAME_COUNT);
  }

  /** The trials of the current scenario. */
  get trials(): readonly Trial[] {
    return this.#parts.reader.trials;
  }

  begin(planned: PlannedScenario): void {
    this.#planned = planned;
    this.#lasting.clear();
    this.#note('scenario', planned.scenario);
  }

  /** Makes the next difference wait for the whole of `settle` again. */
  forgetLastingDifferences(): void {
    this.#lasting.clear();
  }

  async run(timing: Timing, options: TrialOptions = {}): Promise<Trial> {
    const { reader, pacer } = this.#parts;
    const { scenario } = this.#planned;
    const { pause = this.pause } = options;
    await pacer.awaitResumption();

    const fresh = freshName(this.#nameNumber++);
    this.#vars = { fresh };
    this.#note('trial', timing, fresh);

    const firstRacer = scenario.racers[0] ?? 0;
    for (let step = 0; step < firstRacer; step++) await this.#sendInTurn(step, pause);

    let isBrief = false;
    if (firstRacer === 0 || this.#isPrepared()) {
      await this.#race(timing, { ...options, pause });
      isBrief = await this.#finish(firstRacer + scenario.racers.length, { ...options, pause });
    }

    this.#note('trial.ended', isBrief ? { isBrief } : undefined, fresh);
    return reader.trials.at(-1)!;
  }

  #isPrepared(): boolean {
    const setupOnly = { ...this.#parts.reader.open!, timing: { kind: 'order', order: [] } } as const;
    return setupObstacle(this.#planned.scenario, setupOnly) === undefined;
  }

  async #race(timing: Timing, { pause = 0, gap = 0, strike }: TrialOptions): Promise<void> {
    const { pacer } = this.#parts;
    const { racers } = this.#planned.scenario;
    const taken: TemplateVars[] = [];
    const send = async (racer: number): Promise<void> =>
      void (taken[racer] = await this.#send(racers[racer]!, racer as Lane));

    if (strike !== undefined) await strike(() => send(0));
    else if (timing.kind === 'inside') await this.#raceInside(timing, send);
    else if ('offset' in timing) {
      await pacer.awaitTurn(2);
      const [first, second] = timing.offset < 0 ? [1, 0] : [0, 1];
      const later = pacer.delayRacer(Math.abs(timing.offset));
      await Promise.all([send(first), later?.then(() => send(second)) ?? send(second)]);
    } else {
      const order = 'order' in timing ? timing.order : [...racers.keys()];
      if (timing.kind === 'no pause') await pacer.awaitTurn(order.length);
      for (const [place, racer] of order.entries()) {
        if (timing.kind !== 'no pause')
          await pacer.sleep(place > 0 ? Math.max(gap, pause) : 0).then(() => pacer.awaitTurn(1));
        await send(racer);
      }
    }

    // If both take a name, later steps use the value of A, whatever the order was.
    this.#vars = { ...this.#vars, ...taken[1], ...taken[0] };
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

  /** Sends the steps from `first` on. Returns whether a difference was read again only briefly. */
  async #finish(first: number, { pause = 0, outcomes }: TrialOptions): Promise<boolean> {
    const { steps } = this.#planned.scenario;
    let isBrief = false;
    for (let step = first, firstRead = first; step < steps.length; step++) {
      await this.#sendInTurn(step, pause);
      if (!steps[step]!.isRead) firstRead = step + 1;
      else if (outcomes !== undefined && !steps[step + 1]?.isRead)
        isBrief ||= await this.#readAgain(firstRead, step + 1, outcomes);
    }
    return isBrief;
  }

  /** Repeats consecutive reads for as long as only they differ from every order, but at most for `settle`. */
  async #readAgain(first: number, end: number, outcomes: Outcomes): Promise<boolean> {
    const { plan, reader, pacer, stage } = this.#parts;
    // The outcomes remember what they have made of a trial, so each comparison needs a copy.
    const compareUpTo = (step: number) => outcomes.compare({ ...reader.open! }, step);
    const deadline = stage.timeline.now() + (plan.settle ?? SETTLE_MS);

    const atFirst = compareUpTo(end);
    let comparison = atFirst;
    if (fits(comparison) || !fits(compareUpTo(first))) return false;
    for (let wait = FIRST_REREAD_WAIT_MS; ; wait = Math.min(2 * wait, MAX_REREAD_WAIT_MS)) {
      const left = deadline - stage.timeline.now();
      await pacer.sleep(Math.min(wait, left));
      for (let step = first; step < end; step++) await this.#sendInTurn(step, 0);

      comparison = compareUpTo(end);
      if (comparison.shortfalls.length === 0 && isCausedByReading(reader.open!, atFirst, comparison))
        return false;
      if (this.#lasting.has(differenceKeyOf(comparison))) return true;
      if (wait >= left) break;
    }

    this.#lasting.add(differenceKeyOf(comparison));
    return false;
  }

  async #sendInTurn(step: number, pause: number): Promise<void> {
    const { pacer } = this.#parts;
    await pacer.awaitTurn(1);
    this.#vars = { ...this.#vars, ...(await this.#send(step, 2)) };
    if (!this.#planned.scenario.steps[step]!.isRead) await pacer.sleep(pause);
  }

  /** Sends nothing if no reply has given a value that the request needs. */
  #send(step: number, lane: Lane): Promise<TemplateVars> {
    const { list, sender, pacer } = this.#parts;
    const request = this.#planned.requests[step]!;
    if (!list.needsOf(request).every((name) => Object.hasOwn(this.#vars, name))) return Promise.resolve({});

    const trial = this.#vars['fresh'] as string;
    const requestId = uuidOf(`${trial} ${this.#planned.requests.indexOf(request)}`);
    return pacer.unlessEnded(sender.send({ trial, step, request, vars: { requestId, ...this.#vars }, lane }));
  }

  #note(f: string, value: Json | undefined, key?: string): void {
    this.#parts.stage.history.record({ process: 'runner', type: 'info', f, key, value });
  }
}

function uuidOf(text: string): string {
  const hex = createHash('sha256').update(text).digest('hex');
  return hex.replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, '$1-$2-4$3-8$4-$5');
}
