/**
 * Explains why an acknowledged element never reached a node, from the recorded messages and faults. Works with any protocol
 * between the nodes.
 */
import { violationDetailsOf } from '../../../../checkers/details.ts';
import type { ConvergenceDetails, LostElement } from '../../../../checkers/objects/convergence.ts';
import { stopKindOf } from '../../../../checkers/run/fault-sentences.ts';
import { FaultLog, displayedStartTime, type Fault } from '../../../../checkers/run/faults.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { identityKey } from '../../../../checkers/identity.ts';
import { getOwnProperty } from '../../../../history/json.ts';
import type { Op, ProcessId } from '../../../../history/op.ts';
import { formatNsAsSeconds } from '../phrases.ts';
import { displayValue } from '../value.ts';
import { PayloadMatcher } from '../messages/payload-matcher.ts';
import { isService, findMessageLog, readMessages, type RecordedMessage } from '../messages/recorded.ts';
import { WHOLE_RUN, type Facts } from '../../story/facts.ts';

/** The number of lost elements to explain. */
const MAX_EXPLAINED_ELEMENTS = 3;

const STOP_PHRASES = { crash: 'was killed', 'power-loss': 'lost power', shutdown: 'was shut down' };

type SendAttempts = readonly RecordedMessage[];

export class LostElementExplainer {
  readonly #details: ConvergenceDetails;
  readonly #faults = new FaultLog();
  /** The faults that the causes name. */
  readonly #named = new Set<Fault>();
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
    const omittedCount = lost.count - explained.length;
    const { element, missing } = lost.first[0]!;
    const read = this.#failingRead;
    const finding = {
      pattern: 'lost element',
      sentences: [
        ...explained.flatMap((element) =>
          this.#explainElement(element, carrying?.get(identityKey(element.element))),
        ),
        ...(omittedCount > 0 ? [`${omittedCount} more ${omittedCount === 1 ? 'was' : 'were'} lost.`] : []),
        ...(read === undefined
          ? []
          : [`The last read of ${missing[0]} (op ${read}) lacks ${displayValue(element)}.`]),
      ],
    };
    const faults = this.#faults.faults;
    const time = lost.first[0]!.acknowledged?.time ?? 0;
    const onset = faults.findLast(({ from }) => from <= time)?.started?.index ?? 0;
    const scene = { faults, from: onset, until: read ?? Infinity, onset, nodes: missing };
    return { finding, period: WHOLE_RUN, scene: this.#named.size === 0 ? scene : undefined };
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

  #explainElement(
    { element, missing, acknowledged }: LostElement,
    messages: SendAttempts | undefined,
  ): string[] {
    const originText =
      acknowledged === null
        ? 'seen in a read'
        : `acknowledged by ${acknowledged.node ?? 'a node'} at ${formatNsAsSeconds(acknowledged.time)}`;
    const sentenceStart = `${displayValue(element)}, ${originText}, never reached`;
    if (messages === undefined) return [`${sentenceStart} ${missing.join(', ')}.`];
    // Group nodes with the same cause.
    const byCause = new Map<string, string[]>();
    for (const node of missing) {
      const cause = this.#causeSentence(node, messages, acknowledged?.node ?? undefined, acknowledged?.time);
      byCause.set(cause, [...(byCause.get(cause) ?? []), node]);
    }
    const causes = [...byCause].sort(
      ([one], [other]) => Number(one === NEVER_SENT_TEXT) - Number(other === NEVER_SENT_TEXT),
    );
    return causes.map(([cause, nodes], index) =>
      index === 0 ? `${sentenceStart} ${nodes.join(', ')}: ${cause}.` : `Nor ${nodes.join(', ')}: ${cause}.`,
    );
  }

  #causeSentence(
    node: string,
    messages: SendAttempts,
    acknowledgedBy: string | undefined,
    sinceTime: number | undefined,
  ): string {
    const tries = messages.filter(({ message }) => message.dest === node && !isService(message.src));
    if (node === acknowledgedBy && sinceTime !== undefined)
      return `${node} acknowledged it, ${this.#describeLossOnNode(node, sinceTime)}`;
    const arrivals = tries.filter(({ fate }) => fate === 'ok').sort((a, b) => a.at - b.at);
    const { began = Infinity, ended = Infinity } = this.#lastRead.get(node) ?? {};
    const arrived = arrivals.findLast(({ at }) => at < began) ?? arrivals[0];
    if (arrived !== undefined) {
      const { message, at } = arrived;
      const arrival = `it arrived from ${message.src} at ${formatNsAsSeconds(at)}`;
      if (at < began) return `${arrival}, ${this.#describeLossOnNode(node, at)}`;
      const read =
        at > ended ? `ended at ${formatNsAsSeconds(ended)}` : `began at ${formatNsAsSeconds(began)}`;
      return `${arrival}, after the last read of ${node} ${read}`;
    }
    const last = tries.at(-1);
    if (last === undefined) return NEVER_SENT_TEXT;
    const senders = [...new Set(tries.map(({ message }) => message.src))];
    const timesText = tries.length > senders.length ? ` ${tries.length} times` : '';
    const timeText =
      tries.length === 1
        ? ` at ${formatNsAsSeconds(last.sent)}`
        : `${timesText}, last at ${formatNsAsSeconds(last.sent)},`;
    return `${senders.join(' and ')} sent it${timeText} ${this.#describeDelivery(node, last)}, and did not send it again`;
  }

  #describeDelivery(node: string, { at, fate }: RecordedMessage): string {
    if (fate === 'lost') return 'and the network lost it';
    if (fate === 'down') return `while ${node} was down`;
    const cut = this.#faults.faults.find(
      ({ name, from, endTime = Infinity }) => name === 'partition' && from <= at && endTime >= at,
    );
    if (cut !== undefined) this.#named.add(cut);
    return `into the partition${cut?.description === undefined ? '' : ` ${cut.description}`}`;
  }

  /** Explains why a node that received the element at `sinceTime` did not return it in its last read. */
  #describeLossOnNode(node: string, sinceTime: number): string {
    const read = this.#lastRead.get(node)?.ended ?? Infinity;
    const stop = this.#faults.faults.find((fault) => {
      const { from, targets } = fault;
      return (
        stopKindOf(fault) &&
        from >= sinceTime &&
        from <= read &&
        Array.isArray(targets) &&
        targets.includes(node)
      );
    });
    if (stop === undefined) return `but the last read of ${node} does not contain it`;
    this.#named.add(stop);
    return `and ${node} lost it when it ${STOP_PHRASES[stopKindOf(stop)!]} at ${formatNsAsSeconds(displayedStartTime(stop))}`;
  }
}

const NEVER_SENT_TEXT = 'it was never sent there';
