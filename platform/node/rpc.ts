/** Typed calls and events between two processes or threads, on `birpc`. */
import { createBirpc } from 'birpc';

/** The handlers of one side. A call returns a result. An event does not, and an error in its handler is uncaught. */
export interface Api {
  readonly calls?: object;
  readonly events?: object;
}

type ArgumentsOf<F> = F extends (...args: infer A) => unknown ? A : never;
type ResultOf<F> = F extends (...args: never[]) => infer R ? Awaited<R> : never;

/** A proxy for the remote side. Calls and events are handled in the order in which they were sent. */
export interface Peer<Remote extends Api> {
  /**
   * Calls a remote handler, without a timeout. Rejects with the handler's error, or with the error given to `close`.
   */
  call<K extends keyof Remote['calls'] & string>(
    name: K,
    ...args: ArgumentsOf<Remote['calls'][K]>
  ): Promise<ResultOf<Remote['calls'][K]>>;
  /** Resolves when the event has been written. Never rejects: an event for a peer that is gone is dropped. */
  emit<K extends keyof Remote['events'] & string>(
    name: K,
    ...args: ArgumentsOf<Remote['events'][K]>
  ): Promise<void>;
  /** Rejects pending and later calls with `error`, and stops handling messages. */
  close(error: Error): void;
}

interface MessageSource {
  on(event: 'message', listener: (message: unknown) => void): unknown;
  off(event: 'message', listener: (message: unknown) => void): unknown;
}

/** A `Worker` or `MessagePort`; or a `ChildProcess` or `process` with an IPC channel. */
export type Channel = MessageSource &
  (
    | { postMessage(message: unknown): void }
    | { readonly connected: boolean; send?(message: object, callback: () => void): boolean }
  );

export function connect<Remote extends Api, Local extends Api = Api>(
  channel: Channel,
  local: Local,
): Peer<Remote> {
  let closedError: Error | undefined;
  const rpc = createBirpc<Record<string, (...args: unknown[]) => unknown>, object, false>(handlersOf(local), {
    post: (message: object) => postToChannel(channel, message),
    on: (listener) => void channel.on('message', listener),
    off: (listener) => void channel.off('message', listener),
    timeout: -1,
    proxify: false,
  });
  return {
    async call(name, ...args) {
      try {
        return (await rpc.$call(name, ...args)) as never;
      } catch (error) {
        throw error instanceof Error ? (closedError ?? error) : deserializeError(error as SerializedError);
      }
    },
    emit: (name, ...args) => (closedError === undefined ? rpc.$callEvent(name, ...args) : Promise.resolve()),
    close(error) {
      closedError ??= error;
      rpc.$close();
    },
  };
}

function postToChannel(channel: Channel, message: object): Promise<void> | undefined {
  if ('postMessage' in channel) return void channel.postMessage(message);
  if (!channel.connected) return undefined;
  // Passing a callback keeps a closed channel from emitting `error`. The process's owner handles the exit.
  let written = (): void => {};
  const writing = new Promise<void>((resolve) => (written = resolve));
  channel.send?.(message, () => written());
  return writing;
}

function handlersOf({ calls = {}, events = {} }: Api): object {
  type Handler = (...args: unknown[]) => unknown;
  const guarded = (handlers: object, onError: (error: unknown) => void) =>
    Object.entries(handlers as Record<string, Handler>).map(([name, handler]) => [
      name,
      async (...args: unknown[]) => {
        try {
          return await handler(...args);
        } catch (error) {
          return onError(error);
        }
      },
    ]);
  return Object.fromEntries([
    ...guarded(calls, (error) => Promise.reject(serializeError(error))),
    // Rethrow an event handler's error as an uncaught exception, because `birpc` would ignore the error.
    ...guarded(events, (error) =>
      queueMicrotask(() => {
        throw error;
      }),
    ),
  ]);
}

/** An error in a form that survives JSON and structured cloning. */
export interface SerializedError {
  readonly name: string;
  readonly message: string;
  readonly stack: string | undefined;
  /** The first system error code in the error's chain of causes. */
  readonly code: string | undefined;
}

export function serializeError(error: unknown): SerializedError {
  const { name, message, stack } = error instanceof Error ? error : new Error(String(error));
  for (let cause = error; cause instanceof Error; cause = cause.cause)
    if ('code' in cause && typeof cause.code === 'string') return { name, message, stack, code: cause.code };
  return { name, message, stack, code: undefined };
}

export function deserializeError({ message, ...rest }: SerializedError): Error {
  return Object.assign(new Error(message), rest);
}
