/** How a host takes part in a plan with `fromCopy`: it either prepares the data folders or starts from a copy of them. */
import type { Program } from '../../../../systems/program.ts';

export type ClusterCopy =
  /** Starts the cluster and shuts it down again. */
  (
    | { readonly kind: 'save' }
    /** `nodes` is the folder `nodes` of the run that saved the cluster. */
    | { readonly kind: 'restore'; readonly nodes: string }
  ) & {
    /** Set if the copy holds only what the setup of the built-in servers wrote. No node has run on it. */
    readonly isOfDependencies?: boolean;
  };

/** The `part` of the caveat which says that a cluster differs from the one that it is a copy of. */
export const COPY_PART = 'copy';

/** Returns which hooks of the program a start calls. Between them, saving and restoring call each hook once. */
export function startupSteps(
  { copied }: Program,
  copy: ClusterCopy | undefined,
): { readonly settle: boolean; readonly prepare: boolean } {
  if (copy?.isOfDependencies === true) return { settle: true, prepare: true };
  const prepares = copied === 'before-prepare' ? 'restore' : 'save';
  return { settle: copy?.kind !== 'restore', prepare: copy === undefined || copy.kind === prepares };
}
