/** What the trials of every kind of scenario have in common: they are judged when one is unusual, and repeated until that decides. */
import { ROUNDS } from '../../../../checkers/races/depth.ts';
import { judge } from '../../../../checkers/races/judge.ts';
import type { Judgement } from '../../../../checkers/races/judgement.ts';
import { isExtraKind, kindOf, type ScenarioRecord } from '../../../../checkers/races/trials.ts';

const REPETITIONS_PER_REPORT = 4;

export abstract class ScenarioTrials {
  /** The latest one. No trial since then has been unusual. */
  judgement: Judgement | undefined;
  readonly #report: (news: string) => void;

  constructor(report: (news: string) => void) {
    this.#report = report;
  }

  abstract get record(): ScenarioRecord;

  /** Takes the first references. */
  abstract begin(): Promise<void>;

  /** Rounds count from 1. The first one takes the other references. */
  abstract runRound(round: number): Promise<void>;

  /** Takes references that show whether the last race has left the service intact. */
  abstract end(): Promise<void>;

  /** Performs the trials that a judgement needs. `repetition` counts the calls of one examination. */
  protected abstract meet(need: NonNullable<Judgement['need']>, repetition: number): Promise<void>;

  /** Returns the rounds that this scenario performs when the list has reached `round`. */
  roundsDueAt(round: number): readonly number[] {
    return [round];
  }

  /** A confirmed race goes on too, because its worst outcome may be rare. */
  takesRound(round: number): boolean {
    if (this.judgement === undefined) return true;
    const { findings, obstacle, endedBy, forms } = this.judgement;
    if (endedBy !== undefined) return false;
    if (findings.length > 0 || obstacle === undefined || obstacle.isChance) return true;

    // The steps before a limited one can still show a violation.
    const isPair = !isExtraKind(kindOf(this.record.scenario));
    return isPair && obstacle.isLimit === true && round <= ROUNDS.usual && forms[0]!.outcomes !== undefined;
  }

  protected async examine(): Promise<Judgement> {
    for (let repetition = 0; ; repetition++) {
      const { need } = (this.judgement = judge(this.record));
      if (need === undefined) return this.judgement;

      if (need.hits.length > 0 && repetition % REPETITIONS_PER_REPORT === 1)
        this.#report(`${this.record.trials.length} trials so far; repeating the orders to rule out chance`);
      await this.meet(need, repetition);
    }
  }
}
