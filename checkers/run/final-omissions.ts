/**
 * Applies the excuses of a run to the checks at its end, and lists what they left out.
 *
 * An *excuse* is a fault after which a correct system need not recover; see `fault-excuses.ts`. An *omission* is a part
 * of a check that was not performed because of one. For example, if the disk of n2 is still full, n2 need not catch up.
 * Its lag is then no violation, and the verdict says that catching up was not checked for n2. Other nodes must still catch up.
 */
import { getOwnProperty } from '../../history/json.ts';
import type { Excuse, Caveat } from '../caveats.ts';
import type { CalmReport } from './calm.ts';
import type { LaggingNode } from './catch-up.ts';
import type { FailureContext } from './disturbances.ts';
import { coversNode, excusesOf, excusesStall, isDiskExcuse } from './fault-excuses.ts';
import type { Fault } from './faults.ts';

/** What a plan checks at the end of a run in which nothing is excused. */
export interface FinalChecks extends FailureContext {
  /** Whether the run has no final operations, because its trials read for themselves. */
  readonly endsWithTrials?: boolean;
  /** Whether the client knows the form of each answer, and records any other as wrong. */
  readonly hasProtocol?: boolean;

  readonly hasStateRules?: boolean;
  /** Whether nodes may do work in the background, which then waits if they have crashed. */
  readonly hasWorkers?: boolean;
  /** Whether the system is a JavaScript module of the user. A crashed node then stays down, so a stall may follow from the crash. */
  readonly isUsersModule?: boolean;
}

export class FinalOmissions {
  readonly #planned: FinalChecks;
  readonly #excuses: readonly Excuse[];
  readonly #isAllDamaged: boolean;

  readonly #omissions = new Map<string, Caveat & Excuse>();

  constructor(planned: FinalChecks, faults: readonly Fault[]) {
    this.#planned = planned;
    this.#excuses = excusesOf(faults, planned.settle);
    this.#isAllDamaged = faults.some(({ evidence }) => getOwnProperty(evidence, 'staggered') === true);
  }

  get all(): readonly (Caveat & Excuse)[] {
    return [...this.#omissions.values()];
  }

  /** Returns the lagging nodes that count. A node may lag if it or its leader is excused. */
  unexcusedLag(lagging: readonly LaggingNode[]): readonly LaggingNode[] {
    return lagging.filter(({ node, leader }) => {
      const excuse = this.#excuses.find((one) => coversNode(one, node) || coversNode(one, leader));
      if (excuse !== undefined) this.#add(excuse, 'recovery', 'catching up', [node]);
      return excuse === undefined;
    });
  }

  /** Returns what counts of a calm period. Any excused node may depose leaders. */
  unexcusedCalm(report: CalmReport): readonly CalmReport[] {
    const [excuse] = this.#excuses;
    if (excuse === undefined) return [report];
    if (report.leaders.length > 0) this.#add(excuse, 'recovery', 'stable leaders');
    const lagging = this.unexcusedLag(report.lagging);
    return lagging.length === 0 ? [] : [{ ...report, lagging, leaders: [] }];
  }

  /** Returns whether the final write may fail, given the nodes that take writes. Undefined stands for any node. */
  excusesWrite(writers: readonly (string | undefined)[]): boolean {
    const excuse = this.#excuses.find(
      (one) => isDiskExcuse(one) && writers.some((node) => node === undefined || coversNode(one, node)),
    );
    if (excuse !== undefined) this.#add(excuse, 'recovery', 'the final write');
    return excuse !== undefined;
  }

  /** Returns why the whole system may halt: a `flip` has hit every node, or a procedure has left it to its operator. */
  excuseOfAll(): string | undefined {
    const excuse = this.#excuses.find(
      ({ cause }) => cause === 'gave-up' || (cause === 'damaged-data' && this.#isAllDamaged),
    );
    if (excuse === undefined) return undefined;
    this.#add(excuse, 'recovery');
    return excuse.cause === 'gave-up' ? excuse.reason : 'the data of every node was damaged';
  }

  /** Lists why final operations that never succeeded are no stall. */
  addUndecidedStall(): void {
    const excuse = this.#excuses.find(excusesStall);
    if (excuse !== undefined) this.#add(excuse, 'recovery', 'stalls');
  }

  #add(
    { stance, cause, reason, remedy }: Excuse,
    check: string,
    part?: string,
    nodes?: readonly string[],
  ): void {
    const omission = {
      check,
      ...(part !== undefined && { part }),
      ...(nodes && { nodes }),
      stance,
      cause,
      reason,
      remedy,
    };
    this.#omissions.set(JSON.stringify(omission), omission);
  }
}
