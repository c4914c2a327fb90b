import type { SearchSpace } from '../../space/space.ts';
import { AcrossProcedureMutator } from './across-procedure.ts';
import { FileOperationMutator } from './at-file-operation.ts';
import { UnsyncedFileMutator } from './at-unsynced-file.ts';
import { EarlyAimMutator } from './early-aims.ts';
import { FailoverMutator } from './failover.ts';
import { FreshMutator } from './fresh.ts';
import type { Mutator } from './mutator.ts';
import { VariationMutator } from './vary.ts';
import { isLeftOut } from '../../ablation.ts';
import { SendMutator } from './at-send.ts';
import { StepMutator } from './at-step.ts';
import { experimentOf } from '../../../plan/experiment-kind.ts';

/** Returns the mutators of one search. Those whose feedback a system lacks never make a proposal. */
export function mutatorsFor(space: SearchSpace): readonly Mutator[] {
  if (!experimentOf(space.base).takesAnyFault) return [new FreshMutator(space)];

  const optional = [
    ...(space.faults?.hasProcedures === true ? [new AcrossProcedureMutator(), new StepMutator()] : []),
    new VariationMutator(),
    new FileOperationMutator(),
    new UnsyncedFileMutator(),
    // An aim is urgent for one seed only, so it must be asked before the mutators that can wait.
    ...(space.faults?.dense?.isOwnCode === true ? [new EarlyAimMutator()] : []),
    ...(space.isProgram ? [new FailoverMutator(), new SendMutator(space)] : []),
  ];
  return [new FreshMutator(space), ...optional.filter(({ name }) => !isLeftOut(name))];
}
