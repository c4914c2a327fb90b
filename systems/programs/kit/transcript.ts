/** What a built-in system sends, in a form that a bug report can write as commands. */
import type { Invocation, NodeId, OptionValues } from '../../contract.ts';
import type { HttpRequest } from './http-messages.ts';

export interface HttpCall extends HttpRequest {
  readonly port: number;
  /** A jq filter that gives the real body, from the previous reply and `$body`. */
  readonly bodyFilter?: string;
  /** A jq filter that lists paths in the reply. Each is then read. */
  readonly linkFilter?: string;
}

/** Commands on one connection. */
export interface RedisCall {
  readonly port: number;
  readonly commands: readonly (readonly (string | number)[])[];
  readonly followsRedirects?: boolean;
}

export type Call = HttpCall | RedisCall;

/** It is repeated until it succeeds, and its output matches the regular expression `until`. A `task` is left to the reader. */
export type PreparationStep =
  | {
      readonly node: NodeId;
      readonly call: Call | { readonly argv: readonly string[] };
      readonly until?: string;
    }
  | { readonly task: string };

/** Resolves with undefined if no fixed list of calls does what the client does. `timeout` is in ms. */
export type Transcriber = (invocation: Invocation, timeout: number) => Promise<readonly Call[] | undefined>;

/** Nothing is sent. `env` only describes the nodes, and its `random` throws, because a history does not record the draws. */
export interface Transcript<Env> {
  /** Stands for one client of `createClient`. */
  client(env: Env, options: OptionValues): Transcriber;
  /** Stands for `settle`, `ready` and `prepare`, once the nodes listen. */
  preparation(env: Env, options: OptionValues): readonly PreparationStep[];
}
