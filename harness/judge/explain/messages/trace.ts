/**
 * Traces one operation through a system: selects the messages from the client's request to its response, and those that
 * carried the operation to nodes that had not seen it.
 *
 * The nodes' protocol is unknown. A message belongs to the operation if its sender could have known of the request and
 * the message carries the request's value. If no message does, as with reads, the trace contains the messages on which
 * the response could depend.
 */
import { identityKey } from '../../../../checkers/identity.ts';
import { isObject } from '../../../../history/json.ts';
import type { Json, Op } from '../../../../history/op.ts';
import { PayloadMatcher, leafValues } from './payload-matcher.ts';
import { isClient, isService, readMessages, type RecordedMessage } from './recorded.ts';

export interface TracedOperation {
  readonly invocation: Op;
  /** Undefined if the history has no completion. */
  readonly completion: Op | undefined;
}

export interface TracedMessage extends RecordedMessage {
  /** How many more times the message was lost on the same link, and when it was last sent (ns). */
  readonly again: { readonly times: number; readonly last: number } | undefined;
}

export interface MessageTrace {
  /** The messages, in send order. */
  readonly hops: readonly TracedMessage[];
  /** The operation's key and values, used to recognize the messages that carry the operation. */
  readonly words: ReadonlySet<number | string>;
  /** If false, the messages could have affected the response but may be unrelated to the operation. */
  readonly isSure: boolean;
  /** Nodes that the operation never reached. Empty if the operation need not reach all nodes. */
  readonly missing: readonly string[];
}

/** How long an operation without a completion is traced, in ns. */
const UNANSWERED_TRACE_NS = 10e9;
/** Maximum number of messages to examine. */
const MAX_MESSAGES = 100_000;

/** Traces an operation. Returns undefined if none of its messages were recorded. */
export async function traceOperation(
  file: string,
  { invocation, completion }: TracedOperation,
): Promise<MessageTrace | undefined> {
  const until = completion?.time ?? invocation.time + UNANSWERED_TRACE_NS;
  const concurrentMessages = await collectMessages(readMessages(file, invocation.time, until));
  const client =
    recordedClientName(concurrentMessages, invocation) ??
    inferClientName(concurrentMessages, invocation, until, completion?.type === 'ok');
  if (client === undefined) return undefined;
  const { value = null, key } = invocation;
  const words = new Set([...primitiveValuesIn(value), ...(key === undefined ? [] : [identityKey(key)])]);
  const request = concurrentMessages.find(({ message }) => message.src === client)!;
  const answer = concurrentMessages.findLast(({ message }) => message.dest === client);
  const answered = answer?.sent ?? until;
  const spread = await tracePropagation(file, request, value);
  if (spread !== undefined) {
    const ofClient = concurrentMessages.filter(
      ({ message }) => message.src === client || message.dest === client,
    );
    // Ignore messages to the node that received the request, which already has the value.
    const toOthers = ({ message }: RecordedMessage): boolean => message.dest !== request.message.dest;
    const { hops, informedAt } = propagatingMessages(
      [...ofClient, ...spread.messages],
      client,
      toOthers,
      answered,
    );
    const missing = spread.nodes.filter((node) => !informedAt.has(node) && node !== request.message.dest);
    return { hops, words, isSure: true, missing };
  }
  const requestValues = primitiveValuesIn(value);
  if (requestValues.size > 0) {
    const carries = ({ message }: RecordedMessage): boolean => {
      const found = primitiveValuesIn(message.body);
      const isAsked = isService(message.dest) && key !== undefined && found.has(identityKey(key));
      return isAsked || [...words].every((word) => found.has(word));
    };
    const { hops } = propagatingMessages(concurrentMessages, client, carries, answered);
    if (hops.some(({ message }) => message.src !== client && message.dest !== client))
      return { hops, words, isSure: true, missing: [] };
  }
  return { hops: causallyRelevantMessages(concurrentMessages, client), words, isSure: false, missing: [] };
}

async function collectMessages(messages: AsyncIterable<RecordedMessage>): Promise<RecordedMessage[]> {
  const all: RecordedMessage[] = [];
  for await (const message of messages) if (all.push(message) === MAX_MESSAGES) break;
  return all.sort((a, b) => a.sent - b.sent || a.at - b.at);
}

/** Returns the name of the operation's client, if the messages record their process. */
function recordedClientName(messages: readonly RecordedMessage[], { process }: Op): string | undefined {
  return messages.find((one) => one.process === process && isClient(one.message.src))?.message.src;
}

/**
 * Infers the name of the operation's client from timing: the client whose first request is closest to the invocation
 * and whose last response is closest to the completion. If the operation succeeded, its client must have got a response.
 */
function inferClientName(
  messages: readonly RecordedMessage[],
  { time }: Op,
  until: number,
  isOk: boolean,
): string | undefined {
  const spans = new Map<string, { readonly from: number; until: number | undefined }>();
  for (const { sent, at, message } of messages) {
    const existing = spans.get(message.dest);
    if (existing !== undefined) existing.until = at;
    else if (isClient(message.src) && !spans.has(message.src))
      spans.set(message.src, { from: sent, until: undefined });
  }
  // A client without a response also loses a tie, which is common in virtual time.
  const unanswered = isOk ? until - time : 1;
  const distance = (span: { readonly from: number; readonly until: number | undefined }): number =>
    span.from - time + (span.until === undefined ? unanswered : Math.abs(until - span.until));
  return [...spans].sort(([, one], [, other]) => distance(one) - distance(other))[0]?.[0];
}

/** Returns the primitive values in a message body, except null and message ids. */
function primitiveValuesIn(body: Json): ReadonlySet<number | string> {
  const words = new Set<number | string>();
  for (const [member, value] of leafValues(body, ''))
    if (value !== null && member !== 'msg_id' && member !== 'in_reply_to') words.add(identityKey(value));
  return words;
}

interface Propagation {
  readonly messages: readonly RecordedMessage[];
  /** All nodes that received a client request. */
  readonly nodes: readonly string[];
}

/**
 * For a request that broadcasts a value that no other request has, returns the messages between nodes that carry the
 * value, however late. Returns undefined for any other request.
 */
async function tracePropagation(
  file: string,
  request: RecordedMessage,
  value: Json,
): Promise<Propagation | undefined> {
  const { body } = request.message;
  if (!isObject(body) || (typeof value !== 'number' && typeof value !== 'string')) return undefined;
  const type = body['type'] ?? null;
  const member = Object.keys(body).find((name) => name !== 'msg_id' && body[name] === value);
  if (member === undefined || Object.keys(body).some((name) => !['type', 'msg_id', member].includes(name)))
    return undefined;
  const id = identityKey(value);
  const elements = new Set<number | string>([id]);
  const payloadMatcher = new PayloadMatcher(elements);
  const nodes = new Set<string>();
  const found: RecordedMessage[] = [];
  for await (const one of readMessages(file)) {
    const { src, dest, body: said } = one.message;
    if (isClient(src)) {
      nodes.add(dest);
      if (!isObject(said) || said['type'] !== type) continue;
      const element = identityKey(said[member] ?? null);
      if (element === id && one.sent !== request.sent) return undefined;
      elements.add(element);
    } else if (!isClient(dest)) {
      payloadMatcher.learnFields(said);
      if (
        one.sent >= request.sent &&
        found.length < MAX_MESSAGES &&
        payloadMatcher.findCarriedElements(said).has(id)
      )
        found.push(one);
    }
  }
  const messages = found.filter(({ message }) => payloadMatcher.findCarriedElements(message.body).has(id));
  return messages.length === 0 ? undefined : { messages, nodes: [...nodes].sort() };
}

/**
 * Selects the messages that carry the request to nodes that had not seen it, and the replies to those messages that
 * were sent by `until` (ns), the time of the response to the client.
 */
function propagatingMessages(
  messages: readonly RecordedMessage[],
  client: string,
  carries: (message: RecordedMessage) => boolean,
  until: number,
): { readonly hops: readonly TracedMessage[]; readonly informedAt: ReadonlyMap<string, number> } {
  /**
   * For each node, `aware` is the earliest time at which the node could know of the request, and `informedAt` is the time
   * at which another node first delivered the request to it.
   */
  const aware = new Map<string, number>();
  const informedAt = new Map<string, number>();
  const hops: TracedMessage[] = [];
  const lost = new Map<string, number>();
  /** Messages that await a reply, keyed by the link on which the reply would travel. */
  const open = new Map<string, RecordedMessage>();
  for (const one of [...messages].sort((a, b) => a.sent - b.sent || a.at - b.at)) {
    const { sent, at, fate, message } = one;
    const { src, dest } = message;
    const linkKey = `${src}→${dest}`;
    if (src === client || dest === client) {
      hops.push({ ...one, again: undefined });
      if (src === client && fate === 'ok') aware.set(dest, Math.min(at, aware.get(dest) ?? Infinity));
      continue;
    }
    if (isClient(src) || isClient(dest)) continue;
    const asked = open.get(linkKey);
    if (
      asked !== undefined &&
      asked.at <= sent &&
      sent <= until &&
      isAnswer(message.body, asked.message.body)
    ) {
      open.delete(linkKey);
      hops.push({ ...one, again: undefined });
      continue;
    }
    if ((aware.get(src) ?? Infinity) > sent || !carries(one)) continue;
    // Compare arrival times, because a partition can hold a message back until later messages have arrived.
    if ((informedAt.get(dest) ?? Infinity) <= at && !isService(dest)) continue;
    if (fate === 'ok') {
      informedAt.set(dest, Math.min(at, informedAt.get(dest) ?? Infinity));
      aware.set(dest, Math.min(at, aware.get(dest) ?? Infinity));
      open.set(`${dest}→${src}`, one);
      hops.push({ ...one, again: undefined });
      continue;
    }
    const before = lost.get(linkKey);
    if (before === undefined) lost.set(linkKey, hops.push({ ...one, again: undefined }) - 1);
    else
      hops[before] = {
        ...hops[before]!,
        again: { times: (hops[before]!.again?.times ?? 0) + 1, last: sent },
      };
  }
  return { hops, informedAt };
}

/** Matches a reply by `in_reply_to`. If the request has no `msg_id`, any message counts as the reply. */
function isAnswer(body: Json, request: Json): boolean {
  const number = isObject(request) ? request['msg_id'] : undefined;
  return number === undefined || (isObject(body) && body['in_reply_to'] === number);
}

/** Returns the messages that the request could have caused and that could have affected the response, if any. */
function causallyRelevantMessages(
  messages: readonly RecordedMessage[],
  client: string,
): readonly TracedMessage[] {
  const informed = new Map<string, number>();
  const caused = messages.filter(({ sent, at, fate, message: { src, dest } }) => {
    const isOurs = src === client || dest === client;
    if (!isOurs && (isClient(src) || isClient(dest) || (informed.get(src) ?? Infinity) > sent)) return false;
    if (fate === 'ok' && dest !== client) informed.set(dest, Math.min(at, informed.get(dest) ?? Infinity));
    return true;
  });
  const isAnswered = caused.some(({ message }) => message.dest === client);
  const needed = new Map<string, number>();
  const mattered = caused.reverse().filter(({ sent, at, fate, message: { src, dest } }) => {
    const isOurs = src === client || dest === client;
    const isRelevant = fate === 'ok' ? (needed.get(dest) ?? -1) >= at : (needed.get(src) ?? -1) >= sent;
    if (isAnswered && !isOurs && !isRelevant) return false;
    if (src !== client) needed.set(src, Math.max(sent, needed.get(src) ?? -1));
    return true;
  });
  return mattered.reverse().map((one) => ({ ...one, again: undefined }));
}
