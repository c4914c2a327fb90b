/**
 * Chooses the cases of `exec --faults`, in waves: the survey of a seed, the faults that it lists, and the second faults
 * that those list. A wave is chosen when all outcomes of the last are in, so the cases do not depend on timing. A state
 * that an earlier wave or seed has had is skipped.
 *
 * A seed gets one batch of faults and a limited number of second faults. With `--for` and no more than one `--seeds`, the
 * search stays with a seed until it has no state left. Every shard surveys every seed, and takes its share of the faults.
 *
 * A time limit may end any wave. Crashes, losses of data and disk errors then take turns, and a search that has not reached
 * one of the three does not pass.
 */
import { inTurns, spread } from '../../../platform/disk/log/order.ts';
import { joinWithAnd } from '../../../history/wording.ts';
import { whyInconclusive } from '../../judge/findings/gate.ts';
import type { TestCase } from '../../run/command/engine.ts';
import type { JudgedTest } from '../../run/command/test-subject.ts';
import type { ListedFault } from '../../run/crash/fault-list.ts';
import type { CrashDetails } from '../../run/crash/subject.ts';
import type { Fault } from '../../store/crash.ts';
import type { SearchedStates } from '../report/searched-states.ts';
import { belongsToShard } from '../shards/shard.ts';
import type { SeedRange, TestStrategy } from './test-strategy.ts';

/** For each seed and each sort: in the recovery, and after a failed sync. */
const MAX_SECOND_FAULTS = 200;

const SORTS = ['crash', 'loss of unsynced data', 'disk error'] as const;
type Sort = (typeof SORTS)[number];

const sortOf = ({ error, stop }: Fault): Sort =>
  error ? 'disk error' : (stop?.lost ?? stop?.cut) === undefined ? 'crash' : 'loss of unsynced data';

interface CrashSearch extends SeedRange {
  readonly test: string;
  readonly hasTimeLimit: boolean;
  readonly reduces: boolean;
  readonly maxUnknown: number;
  /** The surveys of the seeds with earlier findings. */
  readonly reruns: readonly TestCase[];
}

interface Candidate extends ListedFault {
  readonly seed: number;
}

export class CrashStrategy implements TestStrategy {
  readonly total = Infinity;
  readonly required: number;
  readonly notes = new Set<string>();
  readonly #search: CrashSearch;
  readonly #isExhaustive: boolean;
  readonly #seen = new Set<string>();
  readonly #tried = { crash: 0, 'power-loss': 0, disk: 0, recovery: 0 };
  readonly #listedSorts = new Set<Sort>();
  readonly #triedSorts = new Set<Sort>();
  /** By seed: the states that its surveys have not listed. */
  readonly #unlisted = new Map<number, number>();
  /** In reverse order. */
  #wave: TestCase[];
  #nextWave: TestCase[] = [];
  #secondFaults: (readonly Candidate[])[] = [];
  #nextBatch: TestCase | undefined;
  #startedSeeds = 0;
  #planned: number;
  #leftOut = 0;
  #operations = 0;
  #unknown = 0;
  #problem: string | undefined;

  constructor(search: CrashSearch) {
    this.#search = search;
    this.#isExhaustive = search.hasTimeLimit && (search.seeds === 1 || search.seeds === Infinity);
    this.#wave = search.reruns.toReversed();
    this.#planned = search.reruns.length;
    this.required = search.reruns.length;
  }

  /** The number of cases that have been chosen so far. */
  get planned(): number {
    return this.#planned;
  }

  get searched(): SearchedStates {
    const unlisted = this.#search.shard.index === 1 ? [...this.#unlisted.values()] : [];
    const waiting = new Set(
      this.#secondFaults
        .flat()
        .map(({ key }) => key)
        .filter((key) => !this.#seen.has(key)),
    );
    // The campaign also counts surveys, which must not make up for faults that were not judged.
    const seeds = Object.values(this.#tried).reduce((sum, count) => sum + count);
    const shortfall =
      seeds + this.#leftOut === 0
        ? undefined
        : whyInconclusive({ seeds, invalid: 0, unknown: this.#unknown }, this.#search.maxUnknown);
    const untried = [...this.#listedSorts].filter((sort) => !this.#triedSorts.has(sort));
    const omission =
      untried.length === 0
        ? undefined
        : `the search ended before it had tried ${joinWithAnd(untried.map((sort) => `a ${sort}`))}; give it more time`;
    return {
      seeds: this.#unlisted.size,
      operations: this.#operations,
      tried: this.#tried,
      leftOut: unlisted.reduce((sum, count) => sum + count, this.#leftOut + waiting.size),
      problem: this.#problem ?? shortfall?.replace('seed', 'fault') ?? omission,
    };
  }

  awaitsOutcomes(): boolean {
    return this.#wave.length === 0;
  }

  caseAt(): TestCase | undefined {
    if (this.#wave.length === 0) {
      const faults = [...this.#nextWave.splice(0), ...this.#chooseSecondFaults()];
      this.#wave = faults.length > 0 ? faults.reverse() : this.#nextSurvey();
      this.#planned += this.#wave.length;
    }
    return this.#wave.pop();
  }

  /** Call with each outcome, in order. */
  add(testCase: TestCase, outcome: JudgedTest): void {
    const { seed, crash: { fault, repetition = 0 } = {} } = testCase;
    const { next, notes = [], hasMoreFindings } = outcome.details as CrashDetails;
    for (const note of notes) this.notes.add(note);
    if (fault === undefined) return this.#addSurvey(testCase, outcome);
    if (hasMoreFindings === true)
      this.#nextWave.push({ ...testCase, crash: { ...testCase.crash, repetition: repetition + 1 } });
    if (repetition > 0) return;
    if (outcome.verdict === 'unknown') this.#unknown++;
    this.#triedSorts.add(sortOf(fault));
    this.#tried[fault.secondStop ? 'recovery' : fault.error ? 'disk' : fault.stop!.kind]++;
    this.#leftOut += (next?.remaining ?? 0) - 1;
    if (next !== undefined) this.#secondFaults.push(next.faults.map((listed) => ({ ...listed, seed })));
  }

  #addSurvey(testCase: TestCase, { details, undecided }: JudgedTest): void {
    const { seed, crash: { batch = 0 } = {} } = testCase;
    const { shard, reruns, seeds, hasTimeLimit } = this.#search;
    const { next, problem, operations = 0 } = details as CrashDetails;
    if (next === undefined) {
      this.#problem ??= `${seeds > 1 ? `with seed ${seed}, ` : ''}${undecided[0]?.summary}`;
      return;
    }
    this.#problem ??= problem;
    const isRerun = reruns.includes(testCase);
    this.#operations = Math.max(this.#operations, operations);
    this.#unlisted.set(seed, next.remaining);
    const own = next.faults.filter(
      (listed, place) => this.#isNew(listed) && (isRerun || belongsToShard(shard, place)),
    );
    const ofEachSort = SORTS.map((sort) => own.filter(({ fault }) => sortOf(fault) === sort));
    for (const listed of hasTimeLimit ? inTurns(ofEachSort) : own) {
      this.#leftOut++;
      this.#listedSorts.add(sortOf(listed.fault));
      this.#nextWave.push(this.#caseOf({ ...listed, seed }));
    }
    if (this.#isExhaustive && next.remaining > 0 && !isRerun)
      this.#nextBatch = { ...testCase, crash: { batch: batch + 1 } };
  }

  /** The first faults take turns in the choice. The cases then keep their order, so that those of one share its run. */
  #chooseSecondFaults(): readonly TestCase[] {
    const lists = this.#secondFaults.splice(0);
    const limit = this.#isExhaustive ? Infinity : Math.ceil(MAX_SECOND_FAULTS / this.#search.shard.of);
    const counts = { recovery: 0, sync: 0 };
    const chosen = new Set<Candidate>();
    // Recoveries resemble each other, so each starts at another place, or only their first calls would be tried.
    const rotated = [...spread(lists)].map((list, place) => {
      const start = list[0]?.fault.secondStop === undefined ? 0 : place % list.length;
      return [...list.slice(start), ...list.slice(0, start)];
    });
    for (const candidate of inTurns(rotated)) {
      if (!this.#isNew(candidate)) continue;
      this.#leftOut++;
      if (counts[candidate.fault.secondStop ? 'recovery' : 'sync']++ < limit) chosen.add(candidate);
    }
    return lists
      .flat()
      .filter((candidate) => chosen.has(candidate))
      .map((candidate) => this.#caseOf(candidate));
  }

  #nextSurvey(): TestCase[] {
    const { test, firstSeed, seeds } = this.#search;
    const batch = this.#nextBatch;
    this.#nextBatch = undefined;
    if (batch !== undefined) return [batch];
    const isHopeless = this.#problem !== undefined && this.#unlisted.size === 0;
    return isHopeless || this.#startedSeeds >= seeds
      ? []
      : [{ test, seed: firstSeed + this.#startedSeeds++, crash: { batch: 0 } }];
  }

  #isNew({ key }: ListedFault): boolean {
    return this.#seen.size < this.#seen.add(key).size;
  }

  #caseOf({ seed, fault }: Candidate): TestCase {
    return { test: this.#search.test, seed, crash: { fault, reduces: this.#search.reduces } };
  }
}
