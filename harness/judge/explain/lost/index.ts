/**
 * Finds why an acknowledged element never reached a node, from the recorded messages and faults. Works with any protocol
 * between the nodes.
 */
import { violationDetailsOf } from '../../../../checkers/details.ts';
import type { ConvergenceDetails, LostElement } from '../../../../checkers/objects/convergence.ts';
import { stopKindOf, targetsOf } from '../../../../checkers/run/fault-sentences.ts';
import { FaultLog } from '../../../../checkers/run/faults.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { identityKey } from '../../../../checkers/identity.ts';
import { getOwnProperty } from '../../../../history/json.ts';
import type { Op, ProcessId } from '../../../../history/op.ts';
import { formatNsAsSeconds } from '../phrases.ts';
import { displayValue } from '../value.ts';
import { PayloadMatcher } from '../messages/payload-matcher.ts';
import { isService, findMessageLog, readMessages, type RecordedMessage } from '../messages/recorded.ts';
import { WHOLE_RUN, type Fact, type Facts, type Journey } from '../../story/facts.ts';

/** The number of lost elements to explain. */
const MAX_EXPLAINED_ELEMENTS = 3;

type SendAttempts = readonly RecordedMessage[];

export class LostElementExplainer {
  readonly #details: ConvergenceDetails;
  readonly #faults = new FaultLog();
  /** The faults that have kept an element from a node, by the index of their start. */
  readonly #involved: number[] = [];
  readonly #elements = new Set<number | string>();
  readonly #invocations = new Map<ProcessId, Op>();
  /** When each node's last successful read began and ended, ns. */
  readonly #lastRead = new Map<string, { readonly began: number; readonly ended: number }>();

  /** The runner's own additions, whose values the history lacks. */
  #finalWrites = 0;
  /** The read that the proof marks: its completion, and then its invocation once that is known. */
  #failingRead: number | undefined;

  private constructor(details: ConvergenceDetails) {
    this.#failingRead = details.cited?.failing[0];
    this.#details = details;
  }

  /** Returns undefined if nothing was lost. */
  static forChecks(checks: readonly CheckResult[]): LostElementExplainer | undefined {
    const details = violationDetailsOf(checks, 'everywhere');
    return details && details.lost.count > 0 ? new LostElementExplainer(details) : undefined;
  }

  push(op: Op): void {
    if (op.f === 'final-write') this.#finalWrites += Number(getOwnProperty(op.value, 'attempts') ?? 1);
    if (op.key !== undefined && op.key !== (this.#details.key ?? op.key)) return;
    if (op.f === 'add' && op.type === 'invoke' && op.value !== undefined)
      this.#elements.add(identityKey(op.value));
    if (op.type === 'invoke') this.#invocations.set(op.process, op);
    else if (op.index === this.#failingRead) this.#failingRead = this.#invocations.get(op.process)?.index;
    if (op.f === 'read' && op.type === 'ok' && op.node !== undefined)
      this.#lastRead.set(op.node, {
        began: this.#invocations.get(op.process)?.time ?? op.time,
        ended: op.time,
      });
    this.#faults.push(op);
  }

  /** `history` is the path of the history; the messages are in the same folder. */
  async facts(history: string): Promise<Facts> {
    const { lost } = this.#details;
    const explained = lost.first.slice(0, MAX_EXPLAINED_ELEMENTS);
    // With several sets, a message that contains the same element may be about another set.
    const file = this.#details.key === undefined ? findMessageLog(history) : undefined;
    const carrying = file === undefined ? undefined : await this.#messagesContaining(explained, file);
    const events = explained.flatMap((one, at) => {
      const messages = carrying?.get(identityKey(one.element));
      return messages ? this.#deliveries(one, messages, at === 0) : [];
    });

    const { element, missing, acknowledged } = lost.first[0]!;
    const read = this.#failingRead;
    const omitted = lost.count - explained.length;
    const sentences = [
      ...explained.map(lossSentence),
      ...(omitted > 0 ? [`${omitted} more ${omitted === 1 ? 'was' : 'were'} lost.`] : []),
      ...(read === undefined
        ? []
        : [`The last read of ${missing[0]} (op ${read}) lacks ${displayValue(element)}.`]),
    ];
    const { faults } = this.#faults;
    const onset = faults.findLast(({ from }) => from <= (acknowledged?.time ?? 0))?.started?.index ?? 0;
    const scene = {
      faults,
      from: onset,
      until: read ?? Infinity,
      onset,
      nodes: missing,
      involved: this.#involved,
    };
    return { finding: { pattern: 'lost element', sentences }, period: WHOLE_RUN, scene, events };
  }

  /** Returns the messages that contain each element, in the order in which they were sent. */
  async #messagesContaining(
    lost: readonly LostElement[],
    file: string,
  ): Promise<ReadonlyMap<number | string, SendAttempts>> {
    const payloadMatcher = new PayloadMatcher(this.#elements, this.#finalWrites);
    for await (const { message } of readMessages(file)) payloadMatcher.learnFields(message.body);
    const found = new Map<number | string, RecordedMessage[]>(
      lost.map(({ element }) => [identityKey(element), []]),
    );
    for await (const recorded of readMessages(file)) {
      const elements = payloadMatcher.findCarriedElements(recorded.message.body);
      for (const [element, messages] of found) if (elements.has(element)) messages.push(recorded);
    }
    for (const messages of found.values()) messages.sort((a, b) => a.sent - b.sent);
    return found;
  }

  /** Nodes with the same journey share a fact. */
  #deliveries(
    { element, missing, acknowledged }: LostElement,
    messages: SendAttempts,
    isFirst: boolean,
  ): Fact[] {
    if (acknowledged?.node && missing.includes(acknowledged.node))
      this.#involveStop(acknowledged.node, acknowledged.time);
    const journeys = missing
      .filter((node) => node !== acknowledged?.node)
      .map((node) => ({ node, journey: this.#journeyTo(node, messages) }));
    const keyOf = ({ node, journey }: (typeof journeys)[number]): string =>
      JSON.stringify([journey, (journey.fate === 'arrived' || journey.fate === 'down') && node]);
    return Array.from(Map.groupBy(journeys, keyOf).values(), (group, at) => ({
      kind: 'delivery',
      element,
      nodes: group.map(({ node }) => node),
      isFirst: isFirst && at === 0,
      journey: group[0]!.journey,
    }));
  }

  #journeyTo(node: string, messages: SendAttempts): Journey {
    const tries = messages.filter(({ message }) => message.dest === node && !isService(message.src));
    const arrivals = tries.filter(({ fate }) => fate === 'ok').sort((a, b) => a.at - b.at);
    const { began = Infinity, ended = Infinity } = this.#lastRead.get(node) ?? {};
    const arrived = arrivals.findLast(({ at }) => at < began) ?? arrivals[0];
    if (arrived !== undefined) {
      const arrival = { fate: 'arrived', sender: arrived.message.src, time: arrived.at } as const;
      if (arrived.at >= began)
        return { ...arrival, lateFor: arrived.at > ended ? ['ended', ended] : ['began', began] };
      this.#involveStop(node, arrived.at);
      return arrival;
    }

    const last = tries.at(-1);
    if (last === undefined) return { fate: 'never sent' };
    const fate = last.fate === 'lost' || last.fate === 'down' ? last.fate : 'cut';
    const cut = this.#faults.faults.find(
      ({ name, from, endTime = Infinity }) => name === 'partition' && from <= last.at && endTime >= last.at,
    );
    if (fate === 'cut' && cut) this.#involved.push(cut.index);
    const senders = [...new Set(tries.map(({ message }) => message.src))];
    return { fate, senders, time: last.sent, tries: tries.length };
  }

  /** A node that had the element at `time` may have lost it in a stop before its last read. */
  #involveStop(node: string, time: number): void {
    const read = this.#lastRead.get(node)?.ended ?? Infinity;
    const stop = this.#faults.faults.find(
      (fault) =>
        stopKindOf(fault) && fault.from >= time && fault.from <= read && targetsOf(fault).includes(node),
    );
    if (stop) this.#involved.push(stop.index);
  }
}

function lossSentence({ element, missing, acknowledged }: LostElement): string {
  const origin = acknowledged
    ? `acknowledged by ${acknowledged.node ?? 'a node'} at ${formatNsAsSeconds(acknowledged.time)}`
    : 'seen in a read';
  return `${displayValue(element)}, ${origin}, is missing on ${missing.join(', ')}.`;
}
