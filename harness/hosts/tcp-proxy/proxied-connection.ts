/**
 * One proxied connection. Connecting uses only the forward link, and a stalled link delays the connect until it is
 * healed. If the reverse link is cut, nothing comes back, not even a connection failure.
 */
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import type { Address } from '../../../systems/program.ts';
import type { DirectedLink } from './directed-link.ts';
import { FrameAssembler } from './frames.ts';
import { Pipe } from './pipe.ts';
import { resetSocket } from './reset.ts';
import type { TunnelTaps } from './tunnel-moments.ts';

export class ProxiedConnection {
  readonly #clientSocket: Socket;
  readonly #link: DirectedLink;
  readonly #target: () => Address | undefined;
  readonly #pipeToServer: Pipe;
  readonly #pipeToClient: Pipe;
  #serverSocket: Socket | undefined;
  #isClosed = false;
  readonly #isRaw: boolean;

  /** `target` returns undefined while the target is down. `isRaw` means that the traffic is not framed. A tunnel has `taps`. */
  constructor(
    clientSocket: Socket,
    { link, reverse }: { readonly link: DirectedLink; readonly reverse: DirectedLink },
    target: () => Address | undefined,
    isRaw: boolean,
    taps?: TunnelTaps,
  ) {
    this.#clientSocket = clientSocket;
    this.#link = link;
    this.#target = target;
    this.#isRaw = isRaw;
    this.#pipeToServer = new Pipe(link, { carries: true, isRaw, tap: taps?.toServer }, () => this.reset());
    this.#pipeToClient = new Pipe(reverse, { carries: false, isRaw, tap: taps?.toClient }, () =>
      this.reset(),
    );
    this.#pipeToServer.readFrom(clientSocket);
    this.#pipeToClient.writeTo(clientSocket);
  }

  /** Connects to the target. Returns false while the link is stalled. Do not call again after it returns true. */
  dial(): boolean {
    if (this.#isClosed) return true;
    if (this.#pipeToServer.mode === 'stall') return false;
    const address = this.#target();
    if (this.#link.mode === 'reset') this.reset();
    else if (address === undefined) this.#refuse();
    else this.#connect(address);
    return true;
  }

  reset(): void {
    this.#isClosed = true;
    this.#pipeToServer.finish();
    this.#pipeToClient.finish();
    resetSocket(this.#clientSocket);
    if (this.#serverSocket !== undefined) resetSocket(this.#serverSocket);
  }

  #refuse(): void {
    this.#pipeToServer.finish();
    if (!this.#isRaw) this.#recordRefused();
    this.#pipeToClient.fail();
  }

  /** Records the messages already received as sent to a node that is down. */
  #recordRefused(): void {
    const bufferedData = this.#clientSocket.read() as Buffer | null;
    const now = performance.now();
    if (bufferedData !== null)
      this.#link.recordOutcome('down', now, now, new FrameAssembler().pushWithoutJoining(bufferedData));
  }

  #connect(address: Address): void {
    const serverSocket = connect({ ...address, noDelay: true, allowHalfOpen: true });
    this.#serverSocket = serverSocket;
    this.#pipeToClient.readFrom(serverSocket);
    serverSocket.on('connect', () => this.#pipeToServer.writeTo(serverSocket));
    serverSocket.on('close', () => this.#pipeToServer.finish());
  }
}
