/** The interface of the features that tell the narrator what went on around a proof. They take no part in it. */
import type { ObservedOperation } from '../../../../checkers/observed.ts';
import type { Op } from '../../../../history/op.ts';
import type { Fault } from '../../../../checkers/run/faults.ts';
import type { Fact } from '../../story/facts.ts';

export interface FactCollector {
  /** Called as each operation ends. */
  notice?(operation: ObservedOperation): void;
  /** Called with each op that is not a client's. */
  observe?(op: Op): void;
  facts(faults: readonly Fault[]): readonly Fact[];
}
