/**
 * The consumer state of a client of Maelstrom's `kafka` workload. `assign` seeks to the committed offsets, `poll`
 * continues after the last message received, and `poll-all` reads logs from offset 0 to the end.
 */
import { parsePolledPairs } from '../../../../checkers/objects/logs.ts';
import { integerJson, parseInteger } from '../../../../history/numbers.ts';
import type { Completion, Invocation, Json } from '../../../../systems/contract.ts';
import type { MessageBody } from '../../../hosts/stdio/message.ts';
import { keyNumber, type ExpectedResult } from './requests.ts';

type CompletionCallback = (completion: Completion) => void;

/** Sends one request. On success the completion's value is the `expected` member of the response. */
export type SendRequest = (
  body: MessageBody,
  expected: ExpectedResult | undefined,
  done: CompletionCallback,
) => void;

type OffsetsByKey = Map<string, bigint>;
type OffsetAndMessage = readonly [offset: bigint, message: Json];
type MessagesByKey = Map<string, readonly OffsetAndMessage[]>;

export const LOG_FUNCTIONS = ['send', 'poll', 'commit', 'assign', 'poll-all'];

/** Maximum number of polls in one `poll-all`, in case a faulty node never stops returning messages. */
const MAX_POLLS = 100_000;

export class LogClient {
  /** The offset at which the next poll of each key begins. */
  #nextOffsets: OffsetsByKey = new Map();
  /** Keys for which a poll has returned messages since the last `assign`. */
  readonly #polledKeys = new Set<string>();

  invoke({ f, key = '', value = null }: Invocation, send: SendRequest, done: CompletionCallback): void {
    switch (f) {
      case 'send':
        return send(
          { type: 'send', key: wireKey(key), msg: value },
          { member: 'offset', kind: 'an integer' },
          onOk(done, (offset) => [offset, value]),
        );
      case 'assign':
        return this.#seekToCommitted(value as readonly string[], send, done);
      case 'poll':
        return pollOnce(this.#nextOffsets, send, done, (messages, completion) => {
          for (const [polled, pairs] of messages) if (pairs.length > 0) this.#polledKeys.add(polled);
          advanceOffsets(this.#nextOffsets, messages);
          done({ ...completion, value: messagesJson(messages) });
        });
      case 'commit': {
        const offsets = new Map(
          [...this.#polledKeys].map((polled) => [polled, this.#nextOffsets.get(polled)! - 1n]),
        );
        return send(
          { type: 'commit_offsets', offsets: offsetsJson(offsets, wireKey) },
          undefined,
          (completion) => done({ ...completion, value: offsetsJson(offsets) }),
        );
      }
      default:
        return pollAll(value as readonly string[], send, done);
    }
  }

  /** Seeks to the committed offset, not the one after it, because many nodes report 0 for a key without a commit. */
  #seekToCommitted(keys: readonly string[], send: SendRequest, done: CompletionCallback): void {
    send(
      { type: 'list_committed_offsets', keys: keys.map(wireKey) },
      { member: 'offsets', kind: '{ "KEY": OFFSET }' },
      onOk(done, (committed) => {
        const start = (key: string): bigint => {
          const offset = parseInteger((committed as MessageBody)[wireKey(key)]) ?? 0n;
          return offset < 0n ? 0n : offset;
        };
        this.#polledKeys.clear();
        this.#nextOffsets = new Map(keys.map((key) => [key, start(key)]));
        return offsetsJson(this.#nextOffsets);
      }),
    );
  }
}

function pollOnce(
  offsets: OffsetsByKey,
  send: SendRequest,
  onError: CompletionCallback,
  onMessages: (messages: MessagesByKey, completion: Completion) => void,
): void {
  const expected: ExpectedResult = { member: 'msgs', kind: '{ "KEY": [[OFFSET, MESSAGE], …] }' };
  send({ type: 'poll', offsets: offsetsJson(offsets, wireKey) }, expected, (completion) => {
    if (completion.type !== 'ok') return onError(completion);
    const entries = Object.entries(completion.value as MessageBody);
    onMessages(
      new Map(entries.map(([key, pairs]) => [historyKey(key), parsePolledPairs(pairs)!])),
      completion,
    );
  });
}

function pollAll(keys: readonly string[], send: SendRequest, done: CompletionCallback): void {
  const offsets: OffsetsByKey = new Map(keys.map((key) => [key, 0n]));
  const all = new Map<string, OffsetAndMessage[]>(keys.map((key) => [key, []]));
  let polls = 0;
  const onMessages = (messages: MessagesByKey, completion: Completion): void => {
    const requestedMessages = new Map([...messages].filter(([key]) => all.has(key)));
    for (const [key, pairs] of requestedMessages) for (const pair of pairs) all.get(key)!.push(pair);
    if (advanceOffsets(offsets, requestedMessages) && ++polls < MAX_POLLS)
      pollOnce(offsets, send, done, onMessages);
    else done({ ...completion, value: messagesJson(all) });
  };
  pollOnce(offsets, send, done, onMessages);
}

/** Moves `offsets` past `messages`, and returns whether any offset moved. */
function advanceOffsets(offsets: OffsetsByKey, messages: MessagesByKey): boolean {
  let hasMoved = false;
  for (const [key, pairs] of messages) {
    for (const [offset] of pairs) {
      if (offset < (offsets.get(key) ?? offset)) continue;
      offsets.set(key, offset + 1n);
      hasMoved = true;
    }
  }
  return hasMoved;
}

function onOk(done: CompletionCallback, result: (value: Json) => Json): CompletionCallback {
  return (completion) =>
    done(completion.type === 'ok' ? { ...completion, value: result(completion.value!) } : completion);
}

/** Maelstrom's keys are numbers written as strings: `k3` in the history is `"3"` in a message. */
function wireKey(key: string): string {
  return String(keyNumber(key));
}

function historyKey(key: string): string {
  return /^\d+$/.test(key) ? `k${key}` : key;
}

function offsetsJson(offsets: OffsetsByKey, name = (key: string): string => key): Json {
  return Object.fromEntries([...offsets].map(([key, offset]) => [name(key), integerJson(offset)]));
}

function messagesJson(messages: MessagesByKey): Json {
  return Object.fromEntries(
    [...messages].map(([key, pairs]) => [
      key,
      pairs.map(([offset, message]) => [integerJson(offset), message]),
    ]),
  );
}
