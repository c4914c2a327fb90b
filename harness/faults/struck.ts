/** Shared definition of faults that hit whole nodes and have no parameter except the target. */
import { drawTarget, type Drawing, type DrawnFields } from './drawing.ts';

interface Struck<Name> {
  readonly fault: Name;
  readonly nodes: readonly string[];
}

export const struck = {
  mistakes: (): [] => [],
  toEntry: <Entry extends { readonly fault: string; readonly target: unknown }, Timing>(
    { fault, target }: Entry,
    timing: Timing,
  ): { fault: Entry['fault']; target: Entry['target']; timing: Timing } => ({ fault, target, timing }),
  toEffect: <Name>({ fault, nodes }: Struck<Name>) => ({ fault, about: nodes.join(' '), nodes }),
  toScheduled: <Name>({ fault, nodes }: Struck<Name>) => ({ fault, nodes: [...nodes] }),
};

export const drawStruck = (drawing: Drawing): DrawnFields => ({ target: drawTarget(drawing) });
