/**
 * Advances the online checker's configurations (possible situations of the object) over events, either exactly or with
 * limits that keep the search cheap. In both modes every resulting configuration is really possible, so the history so
 * far is linearizable if any remains. An empty result proves a violation only in exact mode.
 */
import { CAS } from '../structures/kinds.ts';
import type { Action } from './action.ts';
import {
  Configuration,
  LINEARIZED,
  MAYBE_LINEARIZED,
  PENDING,
  addUsedUnknownClass,
} from './configuration.ts';
import { costliestOperationIds } from './costly.ts';
import { LOG2_COMPARISONS_PER_STEP, type Expansion } from './expansion.ts';
import { Frontier } from './frontier.ts';
import type { OnlineOperation } from './operation.ts';
import type { Lookahead } from './lookahead.ts';
import type { RecentEvents } from './recent.ts';
import type { UnknownOperations } from './unknown.ts';

export interface SearchLimits {
  /** Maximum number of configurations at one point in time. */
  readonly width: number;
  /** Maximum number of search steps for expanding one configuration when an operation returns. */
  readonly steps: number;
  /** If true, exceeding a limit throws `TooManyConfigurations`. Otherwise some configurations are dropped. */
  readonly isExact: boolean;
}

/** Thrown if an exact search exceeds its limits. */
export class TooManyConfigurations extends Error {
  /** Ids of the operations of unknown outcome that enlarge the search most. */
  readonly costlyOperationIds: readonly number[];

  constructor(costly: readonly number[]) {
    super('too many configurations');
    this.name = 'TooWide';
    this.costlyOperationIds = costly;
  }
}

export class EventSearch<S, I> {
  readonly #recentEvents: RecentEvents<S, I>;
  readonly #unknownOperations: UnknownOperations<S>;
  readonly #expansion: Expansion<S, I>;
  #lookahead: Lookahead<S, I> | undefined;
  /** The number of steps that exact searches may still take. */
  #remainingSteps = 0;

  constructor(
    recentEvents: RecentEvents<S, I>,
    unknownOperations: UnknownOperations<S>,
    expansion: Expansion<S, I>,
  ) {
    this.#recentEvents = recentEvents;
    this.#unknownOperations = unknownOperations;
    this.#expansion = expansion;
  }

  /** Adds `steps` to the work budget of exhaustive searches, up to a total of `maxSteps`. */
  addSteps(steps: number, maxSteps: number): void {
    this.#remainingSteps = Math.min(maxSteps, this.#remainingSteps + steps);
  }

  /** Replays the stored events up to position `to`, and returns the configurations that remain possible. */
  run(
    from: readonly Configuration<S>[],
    to: number,
    extent: SearchLimits,
    outlook?: Lookahead<S, I>,
  ): readonly Configuration<S>[] {
    this.#lookahead = outlook;
    let configurations = from;
    while (this.#recentEvents.at < to && configurations.length > 0)
      configurations = this.step(configurations, extent);
    return configurations;
  }

  /** Returns the search states that remain possible after the next event of the history. */
  step(from: readonly Configuration<S>[], extent: SearchLimits): readonly Configuration<S>[] {
    const { kind, operation } = this.#recentEvents.nextEvent;
    if (operation.status === 'failed') {
      this.#recentEvents.advance();
      return from;
    }
    switch (kind) {
      case 'call':
        this.#recentEvents.advance();
        return this.#applyCall(from, operation);
      case 'return': {
        const after = operation.action ? this.#applyReturn(from, operation, extent) : from;
        this.#recentEvents.advance();
        return after;
      }
      case 'unknown':
        this.#recentEvents.advance();
        return operation.action ? this.#applyUnknownOutcome(from, operation) : from;
      case 'fail':
        throw new Error('a failed operation reached the search');
    }
  }

  #applyCall(
    from: readonly Configuration<S>[],
    { slot, action }: OnlineOperation<S, I>,
  ): readonly Configuration<S>[] {
    if (!action) return from;
    return mapIfChanged(from, (configuration) => {
      const next = action.nextState(configuration.state);
      if (action.isPure) return next ? configuration.copyWithSlotStatus(slot, LINEARIZED) : configuration;
      return next === configuration.state
        ? configuration.copyWithSlotStatus(slot, MAYBE_LINEARIZED)
        : configuration;
    });
  }

  #applyReturn(
    from: readonly Configuration<S>[],
    operation: OnlineOperation<S, I>,
    extent: SearchLimits,
  ): readonly Configuration<S>[] {
    const { slot } = operation;
    const { width, isExact } = extent;
    const { at, openOperations } = this.#recentEvents;
    const outlook = isExact ? this.#lookahead : undefined;
    const after = new Frontier(
      { openOperations, lookahead: outlook, at, sinceEvent: at + 1 },
      this.#unknownOperations,
    );
    const take = (configuration: Configuration<S>): boolean => {
      const { state, slots } = configuration;
      if (isExact) this.#remainingSteps -= after.size >> LOG2_COMPARISONS_PER_STEP;
      after.add(
        outlook ? configuration.copyWithDeadFlag(outlook.isDead(state, slots, at, at + 1)) : configuration,
      );
      return after.size >= width;
    };
    const lateConfigurations: Configuration<S>[] = [];
    for (const configuration of from) {
      if (configuration.slots[slot] !== LINEARIZED) lateConfigurations.push(configuration);
      else take(configuration.copyWithSlotStatus(slot, PENDING));
    }
    // An inexact search stops here if some configurations have already linearized the returning read-only operation.
    if (!isExact && after.size > 0 && operation.action!.isPure) return after.configurations;
    const now = { openOperations, lookahead: outlook, at, sinceEvent: at };
    for (const configuration of lateConfigurations) {
      const steps = isExact ? Math.max(0, Math.min(extent.steps, this.#remainingSteps)) : extent.steps;
      const complete = this.#expansion.run(configuration, operation, now, { steps, isExact }, take);
      if (isExact) this.#remainingSteps -= steps - this.#expansion.unusedSteps;
      if (after.size >= width || (isExact && !complete)) {
        if (isExact) throw new TooManyConfigurations(costliestOperationIds(after.configurations));
        break;
      }
    }
    return after.configurations;
  }

  #applyUnknownOutcome(
    from: readonly Configuration<S>[],
    { slot, unknownClass }: OnlineOperation<S, I>,
  ): readonly Configuration<S>[] {
    const { at, openOperations } = this.#recentEvents;
    const after = new Frontier(
      { openOperations, lookahead: undefined, at, sinceEvent: at + 1 },
      this.#unknownOperations,
    );
    for (const configuration of from) {
      const rest = configuration.copyWithSlotStatus(slot, PENDING);
      const isSpent = configuration.slots[slot] === LINEARIZED;
      after.add(
        isSpent
          ? new Configuration(rest.slots, addUsedUnknownClass(rest.usedUnknowns, unknownClass!), rest.path)
          : rest,
      );
    }
    return after.configurations;
  }

  /**
   * Updates configurations computed while `operation` was pending with what is now known about the operation. Returns
   * only the configurations that certainly remain possible.
   */
  applyOperationOutcome(
    from: readonly Configuration<S>[],
    operation: OnlineOperation<S, I>,
  ): readonly Configuration<S>[] {
    const { slot, assumedEffect, action, call } = operation;
    if (!action || (assumedEffect && isSameAction(assumedEffect, action))) return from;
    const resolvedConfigurations: Configuration<S>[] = [];
    for (const configuration of from) {
      const mark = slotStatusAfterResult(configuration, slot, call, assumedEffect, action);
      if (mark !== undefined) resolvedConfigurations.push(configuration.copyWithSlotStatus(slot, mark));
    }
    return resolvedConfigurations;
  }

  /**
   * Returns the configurations in which the failed operation in slot `slot` did not take effect, and frees that slot.
   */
  excludeFailedOperation(from: readonly Configuration<S>[], slot: number): readonly Configuration<S>[] {
    const keptConfigurations = from.filter(({ slots }) => slots[slot] !== LINEARIZED);
    return mapIfChanged(keptConfigurations, (configuration) =>
      configuration.copyWithSlotStatus(slot, PENDING),
    );
  }
}

function isSameAction<S>(a: Action<S>, b: Action<S>): boolean {
  return a.kind === b.kind && a.from === b.from && a.to === b.to && (a.isAlwaysLegal || a.isPure);
}

function slotStatusAfterResult<S>(
  configuration: Configuration<S>,
  slot: number,
  call: number,
  asked: Action<S> | undefined,
  action: Action<S>,
): number | undefined {
  const mark = configuration.slots[slot] ?? PENDING;
  if (asked?.from === action.from && action.kind === CAS) return mark === LINEARIZED ? LINEARIZED : PENDING;
  if (mark === LINEARIZED) return undefined;
  if (!action.isPure) return PENDING;
  return configuration.hasVisited(call, (state) => action.nextState(state) !== undefined)
    ? LINEARIZED
    : PENDING;
}

/** Like `Array.map`, but returns the original array if no item changes. */
function mapIfChanged<T>(list: readonly T[], change: (item: T) => T): readonly T[] {
  let changed: T[] | undefined;
  list.forEach((item, i) => {
    const next = change(item);
    if (next === item) return;
    changed ??= list.slice();
    changed[i] = next;
  });
  return changed ?? list;
}
