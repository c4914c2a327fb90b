/**
 * Finds the violations of a key after its first. The result of the operation that cannot be linearized is set aside, and the key is
 * checked again. Setting a result aside cannot create a violation.
 */
import type { Model } from 'porcupine-ts';
import { detailsOf } from '../details.ts';
import { isPlainRead } from '../run/reads.ts';
import { isList } from '../../history/json.ts';
import type { Op } from '../../history/op.ts';
import { isUserModel } from '../user-model/user-model.ts';
import type { KeyDetails, LinearizableDetails } from './details.ts';
import { LinearizabilityChecker } from './linearizable.ts';
import { ReasonFinder } from './reasons/finder.ts';

/** The function that replaces the whole state, by model. */
const OVERWRITES = new Map([
  ['register', 'write'],
  ['cas-register', 'write'],
  ['kv', 'put'],
]);

async function checkKeys(ops: readonly Op[], model: Model, timeout: number): Promise<readonly KeyDetails[]> {
  if (ops.length === 0) return [];
  const checker = new LinearizabilityChecker(model, { timeout, isWhole: false });
  for (const op of ops) checker.push(op);
  return detailsOf([await checker.finish()], 'linearizable')?.keys ?? [];
}

export interface LaterViolation {
  /** It lacks a counterexample if the search cannot go on. Otherwise that is one of a part of the key. */
  readonly found: KeyDetails;
  /**
   * Returns `found` with its reason. `whole` derives the reason from all ops of the key. `near` is cheaper: it reads only the
   * part that failed, the writers of the failing result, and the key's last ops.
   */
  withReason(scope: 'whole' | 'near'): KeyDetails;
  /** Returns it with a counterexample of the whole key, which takes time in proportion to its length. */
  prove(): Promise<KeyDetails | undefined>;
}

export interface ViolatedKey {
  readonly details: LinearizableDetails;
  /** In order. */
  readonly ops: readonly Op[];
  /** The indexes of those that are not to be checked. */
  readonly skipped: ReadonlySet<number>;
  /** The ops of the history that are neither a client's nor a status. */
  readonly events: readonly Op[];
}

/** By index, the ops that replace others. Undefined removes an op. */
type Edits = Map<number, Op | undefined>;

const LAST_OPS = 16;

export async function* violationsOf(
  { details, ops: allOps, skipped, events }: ViolatedKey,
  model: Model,
  deadline: number,
): AsyncGenerator<LaterViolation> {
  const ops = allOps.filter(({ index }) => !skipped.has(index));
  const overwrite = isUserModel(model) ? undefined : OVERWRITES.get(model.name);
  const edits: Edits = new Map();
  const check = async (part: readonly Op[]): Promise<KeyDetails | undefined> => {
    const edited = part.flatMap((op) => (edits.has(op.index) ? (edits.get(op.index) ?? []) : op));
    const [found] = await checkKeys(edited, model, Math.max(1, deadline - performance.now()));
    const setAside = part.filter(
      ({ index, type }) => type === 'invoke' && edits.has(index) && !edits.get(index),
    );
    return found && { ...found, setAside: setAside.map(({ index }) => index) };
  };
  const addReason = (key: KeyDetails, from: Iterable<Op>): KeyDetails => {
    const finder = new ReasonFinder({ ...details, keys: [key] });
    for (const op of [...events, ...from].sort((a, b) => a.index - b.index)) finder.push(op);
    finder.finish();
    return key;
  };
  const writers = writersByValue(ops);

  for (const part of partsOf(ops, overwrite))
    for (let found = await check(part); found && found.verdict !== 'valid'; found = await check(part)) {
      const { counterexample, ...unproven } = found;
      const failing = counterexample?.operations.find(({ invoke }) => invoke === counterexample.blocked);
      const near = [
        ...part,
        ...(writers.get(JSON.stringify(failing?.result)) ?? []),
        ...ops.slice(-LAST_OPS),
      ];
      const key = found;
      const violation: LaterViolation = {
        found,
        withReason: (scope) => addReason(key, scope === 'near' ? new Set(near) : allOps),
        async prove() {
          const proof = await check(ops);
          return proof?.counterexample?.blocked === counterexample?.blocked
            ? proof && addReason(proof, allOps)
            : undefined;
        },
      };
      yield violation;
      if (failing === undefined) return;

      const added = editsWithout(part, failing.invoke, overwrite);
      if (added.every(([index]) => edits.has(index)) || performance.now() > deadline)
        return yield { ...violation, found: unproven };
      for (const [index, op] of added) edits.set(index, op);
    }
}

/** Returns the invocations and completions of the updates, by the JSON of the value that they write. */
function writersByValue(ops: readonly Op[]): ReadonlyMap<string, readonly Op[]> {
  const writers = new Map<string, Op[]>();
  const open = new Map<Op['process'], Op[]>();
  for (const op of ops.filter(({ f }) => !isPlainRead(f))) {
    const { type, f, value, process } = op;
    if (type === 'invoke') {
      const text = JSON.stringify(f === 'cas' && isList(value) ? value[1] : value);
      open.set(process, writers.get(text) ?? writers.set(text, []).get(text)!);
    }
    open.get(process)?.push(op);
  }
  return writers;
}

/**
 * Cuts the ops before each overwrite that overlaps no operation with a known outcome, since nothing earlier matters after it. Each
 * check then costs only as much as its part. A write of unknown outcome may take effect at any time, so each later part has it too.
 */
function* partsOf(ops: readonly Op[], overwrite: string | undefined): Generator<readonly Op[]> {
  const invocations = new Map<Op['process'], Op>();
  const unknown: Op[] = [];
  let part: Op[] = [];
  for (const [at, op] of ops.entries()) {
    const next = ops[at + 1];
    const isAlone = invocations.size === 0 && next?.process === op.process && next.type === 'ok';
    if (op.type === 'invoke' && op.f === overwrite && isAlone && part.length > 2 * unknown.length) {
      yield part;
      part = [...unknown];
    }

    part.push(op);
    if (op.type === 'invoke') invocations.set(op.process, op);
    else {
      if (op.type === 'info') unknown.push(invocations.get(op.process)!, op);
      invocations.delete(op.process);
    }
  }
  yield part;
}

/** A `cas` that should have failed has still written its value, or every read of that value would be a violation too. */
function editsWithout(
  ops: readonly Op[],
  blocked: number,
  overwrite: string | undefined,
): [number, Op | undefined][] {
  const invocation = ops.find(({ index }) => index === blocked)!;
  const { process, f, value } = invocation;
  const completion = ops.find((op) => op.index > blocked && op.process === process);
  if (completion === undefined || completion.type === 'info') return [];

  const changed = (fields: Partial<Op> | undefined, type = completion.type): [number, Op | undefined][] => [
    [blocked, fields && { ...invocation, ...fields }],
    [completion.index, fields && { ...completion, ...fields, type }],
  ];
  if (completion.type === 'fail' || isPlainRead(f)) return changed(undefined);
  if (f === 'cas' && overwrite !== undefined && isList(value))
    return changed({ f: overwrite, value: value[1]! });
  // A process may do nothing after an unknown outcome, so the operation gets one of its own.
  return changed({ process: Number.MAX_SAFE_INTEGER - blocked }, 'info');
}
