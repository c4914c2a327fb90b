import type { Space } from '../../space.ts';
import { AtFileOperation } from './at-file-operation.ts';
import { AtFunction } from './at-function.ts';
import { AtMark } from './at-mark.ts';
import { branch } from './branch.ts';
import { FreshMutator } from './fresh.ts';
import type { Mutator } from './mutator.ts';
import { vary } from './vary.ts';

/** Returns the mutators of one search. Those whose feedback a system lacks never make a proposal. */
export function mutatorsFor(space: Space): readonly Mutator[] {
  return [new FreshMutator(space), vary, branch, new AtMark(), new AtFileOperation(), new AtFunction()];
}
