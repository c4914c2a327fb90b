/** Collects what a history says about the health of a cluster: which nodes and links had a fault, and which time does not count. */
import { traitsOfFault } from '../../../history/fault-traits.ts';
import { getOwnProperty, isList } from '../../../history/json.ts';
import type { Json, Op } from '../../../history/op.ts';
import { isLeadingRole } from '../../../history/roles.ts';
import type { Excuse } from '../../caveats.ts';
import { excusesOf } from '../fault-excuses.ts';
import { FaultLog, type Fault } from '../faults.ts';
import { undeclaredChangeOf } from '../membership.ts';
import { isProcedure } from '../procedures.ts';
import type { NodePair } from './majority.ts';

/** In ns. `until` is Infinity while it lasts. */
export interface Period {
  readonly from: number;
  until: number;
}

/** A reason why some nodes cannot belong to a healthy majority, or why time does not count. */
export interface Impairment extends Period {
  /** `all` if the history does not tell which. */
  nodes: readonly string[] | 'all';
  cuts: readonly NodePair[];
  /** `always`: the clients are cut off or idle. `if leading`: the nodes or links work, but badly, so the others need not replace them. */
  stopsClock: 'no' | 'always' | 'if leading';
  /** Set if it is the effect of a fault. */
  readonly fault?: Fault;
  /** Set if a procedure has caused it. */
  readonly isPlanned?: boolean;
}

export interface Leadership {
  readonly time: number;
  readonly node: string;
  readonly leads: boolean;
}

const CLIENTS = 'clients';
const DOWN_EVENTS = ['node.exited', 'node.halted', 'node.waiting', 'node.stopped'];
const DOWN_STATES: readonly (Json | undefined)[] = ['exited', 'halted'];

/** A target is a node, or one of its processes as `NODE.PROCESS`. */
export const nodesHitBy = ({ targets }: Fault): readonly string[] =>
  isList(targets) ? targets.map((target) => String(target).split('.', 1)[0]!) : [];

/** Takes the ops of a history that are not those of clients, in order. */
export class HealthLog {
  readonly faultLog = new FaultLog();
  /** In the order of their beginnings, apart from the stalls of the harness. */
  impairments: Impairment[] = [];
  /** The changes in what nodes say of themselves. */
  leaderships: Leadership[] = [];
  /** The latest end of an impairment, in ns. It can lie ahead, and no op marks it then. */
  lastEnd = -Infinity;
  readonly namedNodes = new Set<string>();
  /** Set once an action may have changed the members, and so what a majority is. */
  memberChange: (Pick<Excuse, 'reason' | 'remedy'> & { readonly time: number }) | undefined;

  readonly #leaderRole: string | undefined;
  readonly #limit: number;
  readonly #ofFaults = new Map<Fault, Impairment>();
  readonly #downNodes = new Map<string, Impairment>();
  readonly #leads = new Map<string, boolean>();
  #pause: Impairment | undefined;

  /** `limit` is the longest outage that is allowed, in ms. */
  constructor(leaderRole?: string, limit = Infinity) {
    this.#limit = limit;
    this.#leaderRole = leaderRole;
  }

  push(op: Op): void {
    if (op.process === 'host') return this.#recordHostEvent(op);
    if (op.process === 'runner') return this.#recordRunnerEvent(op);

    const fault = this.faultLog.push(op);
    if (fault === undefined) return;
    // One action of Jepsen's nemesis can end several faults.
    for (const one of new Set([fault, ...this.#ofFaults.keys()])) this.#updateFault(one, op.time);
  }

  /** Keeps only what tells the health from `time` on. */
  forgetBefore(time: number): void {
    this.impairments = this.impairments.filter(({ until }) => until >= time);
    const past = new Map(this.leaderships.filter((one) => one.time < time).map((one) => [one.node, one]));
    this.leaderships = this.leaderships.filter((one) => one.time >= time || past.get(one.node) === one);
  }

  #begin(from: number, fields: Partial<Impairment>): Impairment {
    const impairment: Impairment = {
      from,
      until: Infinity,
      nodes: [],
      cuts: [],
      stopsClock: 'no',
      ...fields,
    };
    this.impairments.push(impairment);
    return impairment;
  }

  /** A fault may be active from the request for its start, but its targets are known only when that completes. */
  #updateFault(fault: Fault, time: number): void {
    if (!this.#ofFaults.has(fault)) {
      if (fault.outcome !== 'starting' || isProcedure(fault)) return;
      this.#ofFaults.set(fault, this.#begin(time, { fault, isPlanned: fault.procedure !== undefined }));
    }
    const impairment = this.#ofFaults.get(fault)!;
    if (fault.outcome === 'starting') return;

    if (fault.outcome !== 'skipped') Object.assign(impairment, effectOf(fault, this.#limit));
    for (const node of [...nodesHitBy(fault), ...impairment.cuts.flat()]) this.namedNodes.add(node);
    if (fault.outcome === 'on') return;

    this.#ofFaults.delete(fault);
    if (fault.outcome === 'stopped') this.#recordAftermath(fault, time);
    // What could not be undone may last. A node that could not be restarted is down until the history shows otherwise.
    const mayLast =
      fault.outcome === 'stopped' && !fault.isUndone && traitsOfFault(fault.name).blocks === 'links';
    if (mayLast) return;
    // A sync that began under the fault stays slow.
    impairment.until = time + (fault.syncDelay ?? 0) * 1e6;
    this.lastEnd = Math.max(this.lastEnd, impairment.until);
  }

  #recordAftermath(fault: Fault, time: number): void {
    const { ends, blocks } = traitsOfFault(fault.name);
    const states = getOwnProperty(fault.evidence, 'after');
    for (const node of nodesHitBy(fault)) {
      if (DOWN_STATES.includes(getOwnProperty(states, node)) || (!fault.isUndone && blocks === 'process'))
        this.#setDown(node, true, time);
      else if (ends !== 'no' || fault.mayHalt.includes(node)) this.#setDown(node, false, time);
    }

    const undeclared = fault.isIdle ? undefined : undeclaredChangeOf(fault);
    if (undeclared !== undefined) this.memberChange ??= { ...undeclared, time: fault.from };
    for (const excuse of excusesOf([fault])) {
      if (excuse.cause === 'member-change') this.memberChange ??= { ...excuse, time: fault.from };
      else this.#begin(time, { nodes: excuse.nodes ?? 'all', stopsClock: 'if leading' });
    }
  }

  #recordHostEvent({ f, node, value, time }: Op): void {
    if (node === undefined) return;
    if (DOWN_EVENTS.includes(f) || f === 'node.restarted')
      this.#setDown(node, f !== 'node.restarted', time, f === 'node.stopped');
    if (f !== 'node.status') return;

    this.namedNodes.add(node);
    const role = getOwnProperty(value, 'role');
    if (typeof role !== 'string') return;
    if (getOwnProperty(value, 'state') === 'up') this.#setDown(node, false, time);
    this.#setLeading(node, reportsLeading(node, value, this.#leaderRole), time);
  }

  #recordRunnerEvent({ f, value, time }: Op): void {
    if (f === 'stalled') this.#begin(time - Number(value) * 1e6, { until: time, stopsClock: 'always' });
    else if (f === 'workload.paused') this.#pause ??= this.#begin(time, { stopsClock: 'always' });
    else if (f === 'workload.resumed' && this.#pause !== undefined) {
      this.#pause.until = time;
      this.#pause = undefined;
    }
  }

  #setDown(node: string, isDown: boolean, time: number, isPlanned = false): void {
    const current = this.#downNodes.get(node);
    if (isDown && current === undefined) {
      this.#downNodes.set(node, this.#begin(time, { nodes: [node], isPlanned }));
      this.#setLeading(node, false, time);
    } else if (!isDown && current !== undefined) {
      current.until = time;
      this.#downNodes.delete(node);
    }
  }

  #setLeading(node: string, leads: boolean, time: number): void {
    if (this.#leads.get(node) === leads) return;
    this.#leads.set(node, leads);
    this.leaderships.push({ time, node, leads });
  }
}

export function reportsLeading(node: string, status: Json | undefined, leaderRole?: string): boolean {
  const role = String(getOwnProperty(status, 'role'));
  return role === leaderRole || isLeadingRole(role) || getOwnProperty(status, 'leader') === node;
}

/** Such a node can make no write durable within the limit, so the others must replace it as they would a dead one. */
export const hangsDisk = ({ syncDelay = 0 }: Fault, limit: number): boolean => syncDelay > limit;

function effectOf(fault: Fault, limit: number): Pick<Impairment, 'nodes' | 'cuts' | 'stopsClock'> {
  const { name, impaired, links = impaired, parameters } = fault;
  const hitsOnlyClients =
    name === 'quiet' || name === 'stall' || getOwnProperty(parameters, 'links') === CLIENTS;
  if (hitsOnlyClients) return { nodes: [], cuts: [], stopsClock: 'always' };

  if (links !== undefined) {
    const cuts = links.filter((link) => !link.includes(CLIENTS));
    if (cuts.length < links.length) return { nodes: [], cuts, stopsClock: 'always' };
    return { nodes: [], cuts, stopsClock: impaired === undefined ? 'no' : 'if leading' };
  }

  const nodes = nodesHitBy(fault);
  const { blocks, leaves } = traitsOfFault(name);
  const isAway = blocks === 'process' || blocks === 'links' || leaves === 'action' || hangsDisk(fault, limit);
  return { nodes: nodes.length > 0 ? nodes : 'all', cuts: [], stopsClock: isAway ? 'no' : 'if leading' };
}
