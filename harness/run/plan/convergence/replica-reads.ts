/**
 * Reads each node's own copy of the final state, until the copies agree or have stopped changing. A failed read is no
 * evidence: it neither ends the wait nor interrupts a difference, and is repeated until the node has failed for the whole limit.
 *
 * A node also fails the read of a key that it does not hold. Its failures therefore leave the result in doubt only if the
 * copies differed before, if its error suggests damage, or if it has returned no key and its error does not say that the key is elsewhere.
 * A node with damaged data or a failed disk may refuse every read.
 */
import { traitsOfCheck } from '../../../../checkers/catalogue.ts';
import { identityKey } from '../../../../checkers/identity.ts';
import { hasData } from '../../../../checkers/run/reads.ts';
import type { ReplicaDifference, ReplicaReport } from '../../../../checkers/run/replicas.ts';
import { isList, isObject } from '../../../../history/json.ts';
import type { Completion, Invocation, Json, NodeId } from '../../../../systems/contract.ts';
import { NO_OPERATION } from '../../../../systems/define/responses.ts';
import type { Timeline } from '../../../hosts/timeline.ts';
import type { Plan } from '../../../plan/index.ts';
import type { Member } from './members.ts';
import { limitsForNodes, Patience } from './patience.ts';
import { isDiskExcuse } from '../../../../checkers/run/fault-excuses.ts';

interface ReplicaReadOptions {
  readonly reads: readonly Invocation[];
  readonly invoke: (read: Invocation) => Promise<Completion | undefined>;
  /** True if the reads return sets, whose elements may come in any order. */
  readonly isUnordered: boolean;
  readonly timeline: Timeline;
  readonly signal: AbortSignal;
}

/** After this many failures in a row, a node is not asked again in the same round. */
const MAX_FAILURES = 2;
const ELSEWHERE =
  /\b(?:30[178]|421|moved)\b|wrong (?:shard|node|group)|not (?:\w+ )?(?:here|mine|own\w*|hold|held|responsible|replica)\b/i;
const DAMAGED = /^status 500\b|corrupt|checksum|internal.error|i\/o error|\bEIO\b/i;
const MAX_REPORTED_KEYS = 10;

const SET_WORKLOADS = ['set', 'g-set', 'broadcast'];

export function readsSets({ workload, checks }: Plan): boolean {
  return (
    SET_WORKLOADS.includes(workload.name) || checks.some((check) => traitsOfCheck(check).object === 'set')
  );
}

export class ReplicaReads {
  readonly #options: ReplicaReadOptions;
  /** The latest copies of each read that differ, or that a node has not returned. */
  readonly #unsettled = new Map<Invocation, ReadonlyMap<NodeId, Json>>();
  readonly #answered = new Set<NodeId>();
  readonly #compared = new Set<Invocation>();
  readonly #errors = new Map<NodeId, string>();
  #hasData = false;
  #members: readonly Member[];

  constructor(members: readonly Member[], options: ReplicaReadOptions) {
    this.#members = members;
    this.#options = options;
    for (const read of options.reads) this.#unsettled.set(read, new Map());
  }

  /** The keys whose copies differed when they were last read. */
  get differingKeys(): readonly (string | undefined)[] {
    return this.#differences().map(([{ key }]) => key);
  }

  /** Reads every unsettled key from every node once. */
  async readRound(): Promise<void> {
    const failures = new Map<NodeId, number>();
    for (const read of [...this.#unsettled.keys()]) {
      const copies = new Map<NodeId, Json>();
      for (const { node } of this.#members) {
        if ((failures.get(node) ?? 0) >= MAX_FAILURES || this.#options.signal.aborted) continue;
        const copy = await this.#readCopy(read, node);
        failures.set(
          node,
          copy === undefined && !this.#pointsElsewhere(node) ? (failures.get(node) ?? 0) + 1 : 0,
        );
        if (copy !== undefined) copies.set(node, copy);
      }
      const groups = this.#members.filter(({ node }) => copies.has(node)).map(({ group }) => group);
      if (new Set(groups).size < groups.length) this.#compared.add(read);
      if (this.#unreadNodes(copies).length === 0 && this.#differingNodes(copies) === undefined)
        this.#unsettled.delete(read);
      else this.#unsettled.set(read, copies);
    }
  }

  /** Repeats the reads without the `excluded` nodes. A difference lasts if its copies stay the same for `limit` ms. */
  async settle(excluded: readonly NodeId[], limit: number): Promise<ReplicaReport> {
    const { timeline, signal, reads } = this.#options;
    this.#members = this.#members.filter(({ node }) => !excluded.includes(node));
    const patience = new Patience(timeline, limitsForNodes(limit));
    const lastCopies = new Map<Invocation, ReadonlyMap<NodeId, Json>>();
    const lasting = new Map<Invocation, ReplicaDifference>();
    for (;;) {
      await this.readRound();
      const differences = new Map(this.#differences());
      let isWaiting = false;
      for (const [read, copies] of this.#unsettled) {
        const last = new Map([...(lastCopies.get(read) ?? []), ...copies]);
        lastCopies.set(read, last);
        const isStalled = patience.isStalled(String(reads.indexOf(read)), [...last]);
        const differing = differences.get(read);
        if (!isStalled) lasting.delete(read);
        else if (differing !== undefined)
          lasting.set(read, { key: read.key ?? '', copies: differing, isLasting: true });
        // A node whose last copy differed may have caught up since, so it must answer once more.
        if (this.#differingNodes(last) !== undefined) isWaiting ||= !lasting.has(read);
        else
          isWaiting ||= !isStalled && !this.#unreadNodes(last).every((node) => this.#pointsElsewhere(node));
      }
      if (signal.aborted || patience.isExhausted || !isWaiting) {
        const found = [...this.#unsettled.keys()].flatMap((read) => {
          const copies = differences.get(read);
          return (
            lasting.get(read) ??
            (copies === undefined ? [] : { key: read.key ?? '', copies, isLasting: false })
          );
        });
        return { ...this.#report(found, lastCopies), within: limit };
      }
      await patience.pause(signal);
    }
  }

  #pointsElsewhere(node: NodeId): boolean {
    return ELSEWHERE.test(this.#errors.get(node) ?? '');
  }

  /** A group in which no node has a key does not hold that key, if another group does. */
  #unreadNodes(copies: ReadonlyMap<NodeId, Json>): readonly NodeId[] {
    const holders = new Set(this.#members.filter(({ node }) => copies.has(node)).map(({ group }) => group));
    return this.#members
      .filter(({ node, group }) => !copies.has(node) && (holders.size === 0 || holders.has(group)))
      .map(({ node }) => node);
  }

  #report(
    differences: readonly ReplicaDifference[],
    lastCopies: ReadonlyMap<Invocation, ReadonlyMap<NodeId, Json>>,
  ): Omit<ReplicaReport, 'within'> {
    const unread = new Set<NodeId>();
    let isInDoubt = false;
    for (const [read, copies] of this.#unsettled) {
      const last = lastCopies.get(read)!;
      const hasDiffered = this.#differingNodes(last) !== undefined;
      for (const node of this.#unreadNodes(hasDiffered ? copies : last)) {
        unread.add(node);
        if (this.#members.some((one) => one.node === node && one.excuses?.some(isDiskExcuse))) continue;
        const mayLackKey = this.#answered.has(node) && !DAMAGED.test(this.#errors.get(node) ?? '');
        isInDoubt ||= hasDiffered || !(mayLackKey || this.#pointsElsewhere(node));
      }
    }
    const read = this.#members.filter(({ node }) => this.#answered.has(node) && !unread.has(node));
    const compared = read.filter((member) =>
      read.some((other) => other !== member && other.group === member.group),
    );
    const lasting = differences.filter(({ isLasting }) => isLasting);
    const shown = lasting.length > 0 ? lasting : differences;
    return {
      keys: this.#options.reads.length,
      nodes: compared.map(({ node }) => node),
      unread: Object.fromEntries([...unread].map((node) => [node, this.#errors.get(node) ?? 'no answer'])),
      ...(unread.size > 0 && { isInDoubt, comparedKeys: this.#compared.size }),
      ...(!this.#hasData && { isEmpty: true }),
      differing: shown.length,
      differences: shown.slice(0, MAX_REPORTED_KEYS),
    };
  }

  async #readCopy(read: Invocation, node: NodeId): Promise<Json | undefined> {
    const completion = await this.#options.invoke({ ...read, node });
    // A client that has asked another node did not read this node's copy.
    if (completion?.type === 'ok' && (completion.node ?? node) === node) {
      this.#answered.add(node);
      this.#hasData ||= hasData(completion.value);
      return canonicalCopy(completion.value ?? null, this.#options.isUnordered);
    }
    // A node without the operation, such as a server that only relays, has no copy.
    if (completion?.failure?.code === NO_OPERATION)
      this.#members = this.#members.filter((member) => member.node !== node);
    this.#errors.set(node, completion?.error ?? `${completion?.node ?? 'no node'} answered instead`);
    return undefined;
  }

  #differences(): readonly (readonly [Invocation, ReplicaDifference['copies']])[] {
    return [...this.#unsettled].flatMap(([read, copies]) => {
      const nodes = this.#differingNodes(copies);
      return nodes === undefined
        ? []
        : [[read, Object.fromEntries(nodes.map((node) => [node, copies.get(node)!]))] as const];
    });
  }

  /** Returns the nodes of the first replica group whose copies differ. */
  #differingNodes(copies: ReadonlyMap<NodeId, Json>): readonly NodeId[] | undefined {
    const read = this.#members.filter(({ node }) => copies.has(node));
    return read
      .map(({ group }) => read.filter((other) => other.group === group).map(({ node }) => node))
      .find((nodes) => new Set(nodes.map((node) => identityKey(copies.get(node)!))).size > 1);
  }
}

export function canonicalCopy(value: Json, isUnordered: boolean): Json {
  const byText = (a: unknown, b: unknown): number => {
    const one = JSON.stringify(a);
    const other = JSON.stringify(b);
    return one.length - other.length || Number(one > other) - Number(one < other);
  };
  if (isList(value)) return isUnordered ? value.toSorted(byText) : value;
  return isObject(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => byText(a, b))) : value;
}
