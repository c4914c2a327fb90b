/**
 * Lets a set check excuse the losses of a store that promises to lose only its last writes. An element may be lost if it
 * became known less than `durableAfter` before a crash or power loss, unless a read shows that it survived that crash.
 * Time in which the node could not sync does not count.
 */
import { isList } from '../../history/json.ts';
import { isClientOp, type Json, type Op, type ProcessId } from '../../history/op.ts';
import { identity } from '../identity.ts';
import { FaultLog, wasOn, type Fault } from '../run/faults.ts';
import type { Checker, CheckResult } from '../types.ts';
import type { Loss, SetOptions } from './set.ts';

const STOPS = ['crash', 'power-loss'];
/** Faults during which a node cannot sync. */
const HINDRANCES = ['pause', 'disk', ...STOPS];

export interface DurableAfterOptions {
  /** The time in ms after which an element must be durable. By default no element may be lost. */
  readonly durableAfter?: number | undefined;
}

export function withDurableAfter<Options extends SetOptions>(
  create: (options: Options) => Checker,
): (options: Options & DurableAfterOptions) => Checker {
  return (options) =>
    options.durableAfter === undefined
      ? create(options)
      : new DurableAfter(options.durableAfter, (mayBeLost) => create({ ...options, mayBeLost }));
}

/** By node: the invocation of the last read that returned an element. The node is undefined if the history omits it. */
type Sightings = Map<string | undefined, number>;

class DurableAfter implements Checker {
  /** In ns. */
  readonly #limit: number;
  readonly #checker: Checker;
  readonly #log = new FaultLog();
  readonly #open = new Map<ProcessId, Op>();
  /** The time of each successful completion, by index. */
  readonly #times = new Map<number, number>();
  /** By key and element, and by the invocation of each add. */
  readonly #byElement = new Map<string | undefined, Map<number | string, Sightings>>();
  readonly #byAdd = new Map<number, Sightings>();

  constructor(durableAfter: number, create: (mayBeLost: (loss: Loss) => boolean) => Checker) {
    this.#limit = durableAfter * 1e6;
    this.#checker = create((loss) => this.#log.faults.some((fault) => this.#excuses(fault, loss)));
  }

  push(op: Op): void {
    this.#log.push(op);
    this.#checker.push(op);
    if (!isClientOp(op)) return;
    const invocation = this.#open.get(op.process);
    this.#open.delete(op.process);
    if (op.type === 'invoke') {
      this.#open.set(op.process, op);
      if (op.f === 'add') this.#byAdd.set(op.index, this.#sightings(op.key, op.value ?? null));
    }
    if (op.type !== 'ok' || invocation === undefined) return;
    this.#times.set(op.index, op.time);
    for (const element of op.f === 'read' && isList(op.value) ? op.value : []) {
      const sightings = this.#sightings(invocation.key, element);
      sightings.set(op.node, Math.max(invocation.index, sightings.get(op.node) ?? 0));
    }
  }

  finish(): CheckResult | Promise<CheckResult> {
    return this.#checker.finish();
  }

  #sightings(key: string | undefined, element: Json): Sightings {
    if (!this.#byElement.has(key)) this.#byElement.set(key, new Map());
    const [elements, id] = [this.#byElement.get(key)!, identity(element)];
    if (!elements.has(id)) elements.set(id, new Map());
    return elements.get(id)!;
  }

  /** An add may reach the node until the kill completes, and the kill may take effect as soon as it is requested. */
  #excuses(crash: Fault, { added, known, missed }: Loss): boolean {
    const { name, outcome, observed, index, from } = crash;
    const killed = crash.started?.index ?? Infinity;
    if (!STOPS.includes(name) || outcome === 'skipped' || observed === false) return false;
    if (index > missed || added > killed) return false;
    const nodes = nodesOf(crash);
    const sightings = [...(this.#byAdd.get(added) ?? [])];
    if (sightings.some(([node, read]) => read > killed && mayInclude(nodes, node))) return false;
    const hindrances = this.#log.faults.filter(
      (fault) =>
        HINDRANCES.includes(fault.name) &&
        wasOn(fault) &&
        (nodes?.some((node) => mayInclude(nodesOf(fault), node)) ?? true),
    );
    const since = this.#times.get(known)!;
    return from - since - activeBetween(hindrances, since, from) < this.#limit;
  }
}

/** Returns undefined if the history does not name the targets. A target can also be one process, as in `n1.redis`. */
function nodesOf({ targets }: Fault): readonly string[] | undefined {
  return isList(targets) && targets.length > 0 ? targets.map((one) => String(one).split('.')[0]!) : undefined;
}

function mayInclude(nodes: readonly string[] | undefined, node: string | undefined): boolean {
  return nodes === undefined || node === undefined || nodes.includes(node);
}

/** Returns how long in the period at least one fault was active, in ns. `faults` are ordered by their start. */
function activeBetween(faults: readonly Fault[], start: number, end: number): number {
  let [total, counted] = [0, start];
  for (const { from, until = end } of faults) {
    const last = Math.min(until, end);
    total += Math.max(0, last - Math.max(from, counted));
    if (from < end) counted = Math.max(counted, last);
  }
  return total;
}
