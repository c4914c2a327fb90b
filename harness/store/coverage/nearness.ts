/**
 * Rates how close each function is to *fault code*: the functions that ran, but never before a seed's first fault. Code
 * that no seed reached matters if it is close to that, whereas the rest belongs to features that the plan does not use.
 */
import type { MappedFunction } from '../../../tracer/index.ts';
import type { ReachedBinary } from './reached-code.ts';

/** Compilers keep the order of the source, so this many functions on each side mostly belong to the same feature. */
const NEIGHBOURS = 8;
/** The share of its nearness that an unreached function passes on to those that it calls. */
const INDIRECT_SHARE = 0.5;

/** Returns a number for each function. They must be in order of their addresses. */
export function nearnessToFaultCode(
  functions: readonly MappedFunction[],
  { blocks, calmFunctions }: Pick<ReachedBinary, 'blocks' | 'calmFunctions'>,
): readonly number[] {
  const indexes = new Map(functions.map((func, index) => [func.blocks[0], index]));
  const callees = functions.map((func, index) =>
    (func.callees ?? []).flatMap((address) => indexes.get(address) ?? []).filter((other) => other !== index),
  );
  const callers = functions.map((): number[] => []);
  for (const [caller, called] of callees.entries())
    for (const callee of called) callers[callee]!.push(caller);
  const hasRun = functions.map((func) => blocks.has(func.blocks[0]!));
  const faultCode = functions.map((func, index) =>
    Number(hasRun[index] && !calmFunctions.has(func.blocks[0]!)),
  );

  // Calls through interfaces and pointers are unknown, so the position in the file counts too.
  const neighboursOf = (index: number): number[] =>
    Array.from({ length: 2 * NEIGHBOURS + 1 }, (_, nth) => index - NEIGHBOURS + nth).filter(
      (other) =>
        other !== index && other in functions && functions[other]!.package === functions[index]!.package,
    );
  // A dispatcher runs without faults too, but its other cases are close to those that are fault code.
  const involvement = faultCode.map((own, index) =>
    hasRun[index] ? own || share(callees[index]!, faultCode) : 0,
  );
  const direct = functions.map((_, index) =>
    hasRun[index]
      ? 0
      : share(callers[index]!, involvement) +
        share(callees[index]!, faultCode) +
        2 * share(neighboursOf(index), faultCode),
  );
  // A function of one block, such as a getter, has nothing to test.
  return functions.map(
    (func, index) =>
      (direct[index]! + INDIRECT_SHARE * share(callers[index]!, direct)) * Math.log2(func.blocks.length),
  );
}

/** Nearly a mean, so that a helper which everything calls is close to nothing. One link alone counts half. */
const share = (indexes: readonly number[], values: readonly number[]): number =>
  indexes.reduce((sum, index) => sum + values[index]!, 0) / (indexes.length + 1);
