/**
 * The undocumented parts of Node.js that the nodes' sockets rely on. A `net.Socket` does its input and output through a *handle*, which
 * normally wraps a socket of libuv. `sim/sockets/differential.test.ts` compares the result with real sockets.
 */
import net from 'node:net';
import { getSystemErrorMap } from 'node:util';

/** What `net.Socket` passes to the `connect` of its handle. */
export interface ConnectRequest {
  oncomplete(
    status: number,
    handle: object,
    request: ConnectRequest,
    readable: boolean,
    writable: boolean,
  ): void;
}

export type ConnectOptions = Partial<net.TcpSocketConnectOpts & net.IpcSocketConnectOpts>;

/** Returns undefined if this Node.js hides the binding. */
export function binding<T>(name: string): T | undefined {
  try {
    return withoutDeprecations(() => (process as unknown as { binding(name: string): T }).binding(name));
  } catch {
    return undefined;
  }
}

export function withoutDeprecations<T>(action: () => T): T {
  const before: unknown = Reflect.get(process, 'noDeprecation');
  Reflect.set(process, 'noDeprecation', true);
  try {
    return action();
  } finally {
    Reflect.set(process, 'noDeprecation', before);
  }
}

export function symbolOf(owner: object, description: string): symbol | undefined {
  return Object.getOwnPropertySymbols(owner).find((symbol) => symbol.description === description);
}

const errorNumbers = new Map([...getSystemErrorMap()].map(([number, [code]]) => [code, number]));

/** Returns libuv's number for a code such as `EPIPE`. */
export const errorNumber = (code: string): number => errorNumbers.get(code)!;

const REINITIALIZE = symbolOf(net.Socket.prototype, 'kReinitializeHandle');
export const canSetHandles: boolean = REINITIALIZE !== undefined && '_listen2' in net.Server.prototype;

/** Closes the socket's present handle, if it has one. */
export function setHandle(socket: net.Socket, handle: object): void {
  (Reflect.get(socket, REINITIALIZE!) as (handle: object) => void).call(socket, handle);
}

/** Reads the arguments of `Socket.prototype.connect`, which `net.connect` passes as one array. */
export function connectArguments(args: readonly unknown[]): [ConnectOptions, (() => void) | undefined] {
  const all = Array.isArray(args[0]) ? (args[0] as unknown[]) : args;
  const [first, host] = all;
  const listener = typeof all.at(-1) === 'function' ? (all.at(-1) as () => void) : undefined;

  if (typeof first === 'object' && first !== null) return [first, listener];
  if (typeof first === 'string' && !(Number(first) >= 0)) return [{ path: first }, listener];
  return [{ port: first as number, ...(typeof host === 'string' && { host }) }, listener];
}
