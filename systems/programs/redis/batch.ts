/** Redis commands that together perform one operation. */
import { ErrorReply, type RespValue } from '../wire/resp.ts';

export type CommandWords = readonly (string | number)[];

/** Commands that are sent together. */
export interface Batch {
  readonly commands: readonly CommandWords[];
  /** Returns the reply that the single command would have had. */
  extractReply(replies: readonly RespValue[]): RespValue;
  /** Returns the commands that depend on the replies, if there are any. They then determine the reply. */
  nextBatch?(replies: readonly RespValue[]): Batch | undefined;
}

export const firstReply = ([reply]: readonly RespValue[]): RespValue => reply ?? null;
export const singleCommand = (
  words: CommandWords,
  decode = (reply: RespValue): RespValue => reply,
): Batch => ({
  commands: [words],
  extractReply: ([reply = null]) => (reply instanceof ErrorReply ? reply : decode(reply)),
});
export const firstItem = (reply: RespValue): RespValue => (Array.isArray(reply) ? firstReply(reply) : reply);
