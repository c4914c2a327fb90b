/** Shared definition of faults that hit whole nodes and have no parameter except the target. */
import { drawTarget, type FaultDrawContext, type DrawnFields } from './drawing.ts';

interface NodeFaultEffect<Name> {
  readonly fault: Name;
  readonly nodes: readonly string[];
}

export const nodeFaultEffect = {
  validate: (): [] => [],
  toEntry: <Entry extends { readonly fault: string; readonly target: unknown }, Timing>(
    { fault, target }: Entry,
    timing: Timing,
  ): { fault: Entry['fault']; target: Entry['target']; timing: Timing } => ({ fault, target, timing }),
  toEffect: <Name>({ fault, nodes }: NodeFaultEffect<Name>) => ({ fault, about: nodes.join(' '), nodes }),
  toScheduleFields: <Name>({ fault, nodes }: NodeFaultEffect<Name>) => ({ fault, nodes: [...nodes] }),
};

export const drawNodeFault = (drawing: FaultDrawContext): DrawnFields => ({ target: drawTarget(drawing) });
