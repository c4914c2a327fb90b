/** Matches the operations of a workload against those that the system's client supports. */
import type { SystemEntry, WorkloadEntry } from '../fields/catalogue.ts';
import {
  lookup,
  formatAlternatives,
  ownProperty,
  inBackticks,
  type Diagnostic,
} from '../fields/diagnostic.ts';

type FunctionWeights = WorkloadEntry['functions'];

/** Returns the workload's default weights, without the operations that the system does not support. */
export function defaultSupportedWeights(
  workload: WorkloadEntry,
  system: Pick<SystemEntry, 'operations'>,
): FunctionWeights {
  return Object.fromEntries(
    Object.entries(workload.functions).filter(
      ([f, weight]) => weight === 0 || supportsOperation(system, clientFunctionName(f, workload), workload),
    ),
  );
}

/** Returns the operations that clients will invoke, given the plan's raw `workload` section. */
export function operationsInvokedBy(workload: unknown, functions: FunctionWeights): readonly string[] {
  const operations = ownProperty(workload, 'operations');
  if (Array.isArray(operations))
    return Object.keys(functions).filter((f) =>
      operations.some((operation) => ownProperty(operation, 'f') === f),
    );
  return Object.entries(rawOperationWeights(workload) ?? functions).flatMap(
    ([f, weight]: [string, unknown]) => (weight === 0 ? [] : [f]),
  );
}

/** Checks that the system supports every operation that the plan invokes, including the final reads. */
export function checkSupportedOperations(
  given: unknown,
  workload: WorkloadEntry | undefined,
  system: SystemEntry,
  workloads: { readonly [name: string]: WorkloadEntry },
): Diagnostic[] {
  const name = ownProperty(given, 'name') ?? ownProperty(given, 'model');
  if (workload === undefined) return [];
  const fits = (entry: WorkloadEntry): boolean =>
    entry.needs.every((word) => supportsOperation(system, word, entry));
  const isLeftOpen =
    rawOperationWeights(given) === undefined && !Array.isArray(ownProperty(given, 'operations'));
  const used = onlyWrites(workload, system) ? withoutFinalReads(workload) : workload;
  const lacks = (isLeftOpen ? used.needs : invokedOperations(given, used)).filter(
    (word) => !supportsOperation(system, word, workload),
  );
  if (lacks.length === 0) return [];
  const fittingWorkloads = Object.entries(workloads).flatMap(([other, entry]) =>
    fits(entry) ? [other] : [],
  );
  const left = Object.entries(defaultSupportedWeights(workload, system)).filter(([, weight]) => weight > 0);
  return [
    {
      path: ['workload', ownProperty(given, 'name') === undefined ? 'model' : 'name'],
      at: 'value',
      message: `workload ${inBackticks(String(name))} needs ${lacks.map(inBackticks).join(', ')}, which this system does not support`,
      ...(fits(workload)
        ? { hint: `leave it out: \`ops: { ${left.map(([f, weight]) => `${f}: ${weight}`).join(', ')} }\`` }
        : {
            expected:
              fittingWorkloads.length > 0
                ? formatAlternatives(fittingWorkloads)
                : 'another system: no workload fits this one',
          }),
    },
  ];
}

/** Returns whether the client reads from the node that an invocation names. */
export function offersCopies({
  operations,
  readsEachNode,
  readsOwnCopies,
}: Pick<SystemEntry, 'operations' | 'readsEachNode' | 'readsOwnCopies'>): boolean {
  return operations.includes('local') || readsEachNode === true || readsOwnCopies === true;
}

/** Returns whether rules on the settled state replace the workload's final reads and checks, because the client cannot read. */
export function onlyWrites(
  workload: WorkloadEntry,
  system: Pick<SystemEntry, 'operations' | 'hasStateRules'>,
): boolean {
  return (
    system.hasStateRules === true &&
    workload.check === undefined &&
    workload.finalReads.some((f) => !supportsOperation(system, clientFunctionName(f, workload), workload))
  );
}

function withoutFinalReads(workload: WorkloadEntry): WorkloadEntry {
  const reads = workload.finalReads.map((f) => clientFunctionName(f, workload));
  return { ...workload, needs: workload.needs.filter((word) => !reads.includes(word)), finalReads: [] };
}

/** Returns the client operations that a run invokes, including the final reads. */
export function invokedOperations(given: unknown, workload: WorkloadEntry): readonly string[] {
  const knownFunctions = operationsInvokedBy(given, workload.functions).filter((f) =>
    Object.hasOwn(workload.functions, f),
  );
  return [
    ...new Set([...knownFunctions, ...workload.finalReads].map((f) => clientFunctionName(f, workload))),
  ];
}

/** Returns whether the client supports the operation directly or can emulate it with a transaction. */
function supportsOperation(
  { operations }: Pick<SystemEntry, 'operations'>,
  word: string,
  { inTransactions }: WorkloadEntry,
): boolean {
  return operations.includes(word) || (inTransactions !== undefined && operations.includes('txn'));
}

export function clientFunctionName(f: string, { words = {} }: WorkloadEntry): string {
  return lookup(words, f) ?? f;
}

function rawOperationWeights(workload: unknown): object | undefined {
  const ops = ownProperty(workload, 'ops');
  return typeof ops === 'object' && ops !== null && !Array.isArray(ops) ? ops : undefined;
}
