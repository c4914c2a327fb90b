/** The first message that differs between two lockstep runs that should be identical. */
import { INIT_CLIENT } from '../../../hosts/stdio/network.ts';
import { isObject } from '../../../../history/json.ts';
import { isClient, readMessages, type RecordedMessage } from './recorded.ts';

export interface MessageDivergence {
  /** Number of identical messages, counted from the first request. */
  readonly same: number;
  /** The message in each run, or undefined if that run had ended. Both are undefined if the runs are identical. */
  readonly recorded: RecordedMessage | undefined;
  readonly now: RecordedMessage | undefined;
}

export async function firstDifferentMessage(recorded: string, now: string): Promise<MessageDivergence> {
  const one = messagesAfterStartup(recorded);
  const other = messagesAfterStartup(now);
  try {
    for (let matchingLength = 0; ; matchingLength++) {
      const first = (await one.next()).value;
      const second = (await other.next()).value;
      if (
        first === undefined ||
        second === undefined ||
        messageComparisonKey(first) !== messageComparisonKey(second)
      )
        return { same: matchingLength, recorded: first, now: second };
    }
  } finally {
    await Promise.all([one.return(undefined), other.return(undefined)]);
  }
}

/** Yields the messages from the first client request on. Startup is skipped, because nodes start in real time. */
async function* messagesAfterStartup(file: string): AsyncGenerator<RecordedMessage, undefined> {
  let isOn = false;
  for await (const one of readMessages(file)) {
    const { src, dest } = one.message;
    if (src === INIT_CLIENT || dest === INIT_CLIENT) continue;
    isOn ||= isClient(src);
    if (isOn) yield one;
  }
  return undefined;
}

/** Returns a comparison key without message ids, because a node's threads may assign ids in any order. */
function messageComparisonKey({ message, ...rest }: RecordedMessage): string {
  const { body } = message;
  const { msg_id: _, in_reply_to: __, ...payload } = isObject(body) ? body : { body };
  return JSON.stringify([rest, message.src, message.dest, payload]);
}
