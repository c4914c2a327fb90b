/** Finds the steps of the procedures in a history, and the other faults that hit them. */
import { getOwnProperty } from '../../history/json.ts';
import { wasActive, type Fault } from './faults.ts';
import { actionOf } from './membership.ts';

/** An action of a procedure, or the start or the end of one of its faults. Times are in ns. */
export interface Step {
  readonly run: Fault;
  /** As in a plan's `on`: `promote`, `partition` or `end partition`. */
  readonly name: string;
  /** Such as `promote on n2`. */
  readonly text: string;
  readonly index: number;
  readonly from: number;
  readonly until: number;
  readonly hasFailed: boolean;
  /** The faults from outside the procedure that were active meanwhile. */
  readonly hits: readonly Fault[];
}

export const isProcedure = ({ name }: Fault): boolean => name === 'procedure';

/** Returns the first run that threw or did not end. Its `problem` is a sentence that says so. */
export const findFailedProcedure = (faults: readonly Fault[]): Fault | undefined =>
  faults.find((fault) => isProcedure(fault) && fault.outcome === 'stopped' && !fault.isUndone);

/** Returns why a run of a procedure has given up, if it has. */
export function refusalOf(fault: Fault): string | undefined {
  const reason = isProcedure(fault) ? getOwnProperty(fault.evidence, 'gaveUp') : undefined;
  return typeof reason === 'string' ? reason : undefined;
}

export const hasCompleted = (run: Fault): boolean =>
  run.isUndone && refusalOf(run) === undefined && getOwnProperty(run.evidence, 'abandoned') !== true;

/** Names a fault. An action of a procedure has the name of its step. */
export const stepNameOf = ({ name, parameters }: Pick<Fault, 'name' | 'parameters'>): string =>
  name === 'do' && procedureOf(parameters) !== undefined ? actionOf(parameters) : name;

export const isOutsideFault = (fault: Fault): boolean =>
  fault.procedure === undefined && !isProcedure(fault) && wasActive(fault) && !fault.isIdle;

/** Returns the steps in the order of their beginnings. */
export function stepsOf(faults: readonly Fault[]): readonly Step[] {
  const others = faults.filter(isOutsideFault);
  const steps = faults.flatMap((part): Step[] => {
    const { procedure: run, name, description = '', started, stopInvocation, endTime = Infinity } = part;
    if (run === undefined) return [];
    const step = (fields: Omit<Step, 'run' | 'hits'>): Step => ({
      run,
      ...fields,
      hits: others.filter(
        (other) => other.from <= fields.until && (other.endTime ?? Infinity) >= fields.from,
      ),
    });

    const start = { index: part.index, from: part.from, until: started?.time ?? Infinity };
    if (name === 'do')
      return [
        step({
          ...start,
          name: actionOf(part.parameters),
          text: description,
          hasFailed: part.tookEffect === false,
        }),
      ];
    const text = `${name} ${description}`.trim();
    const begin = step({ ...start, name, text, hasFailed: !wasActive(part) });
    // A fault that ends by itself, or with the procedure, has no step for that.
    if (stopInvocation === undefined || !part.isEndedByStep) return [begin];
    const end = { index: stopInvocation.index, from: stopInvocation.time, until: endTime };
    return [begin, step({ ...end, name: `end ${name}`, text: `end ${text}`, hasFailed: !part.isUndone })];
  });
  return steps.sort((a, b) => a.index - b.index);
}

/** Names the procedure of a recorded op's value, if the op is one of its steps. */
export function procedureOf(value: unknown): string | undefined {
  const name = getOwnProperty(value, 'procedure');
  return typeof name === 'string' ? name : undefined;
}
