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
import { reset } from './reset.ts';

export class ProxiedConnection {
  readonly #clientSocket: Socket;
  readonly #link: DirectedLink;
  readonly #target: () => Address | undefined;
  readonly #toServer: Pipe;
  readonly #toClient: Pipe;
  #serverSocket: Socket | undefined;
  #isClosed = false;
  readonly #isRaw: boolean;

  /** `target` returns undefined while the target is down. `isRaw` means that the traffic is not framed. */
  constructor(
    near: Socket,
    { link, reverse }: { readonly link: DirectedLink; readonly reverse: DirectedLink },
    target: () => Address | undefined,
    isRaw: boolean,
  ) {
    this.#clientSocket = near;
    this.#link = link;
    this.#target = target;
    this.#isRaw = isRaw;
    this.#toServer = new Pipe(link, { carries: true, isRaw }, () => this.reset());
    this.#toClient = new Pipe(reverse, { carries: false, isRaw }, () => this.reset());
    this.#toServer.readFrom(near);
    this.#toClient.writeTo(near);
  }

  /** Connects to the target. Returns false while the link is stalled. Do not call again after it returns true. */
  dial(): boolean {
    if (this.#isClosed) return true;
    if (this.#link.mode === 'stall') return false;
    const address = this.#target();
    if (this.#link.mode === 'reset') this.reset();
    else if (address === undefined) this.#refuse();
    else this.#connect(address);
    return true;
  }

  reset(): void {
    this.#isClosed = true;
    this.#toServer.finish();
    this.#toClient.finish();
    reset(this.#clientSocket);
    if (this.#serverSocket !== undefined) reset(this.#serverSocket);
  }

  #refuse(): void {
    this.#toServer.finish();
    if (!this.#isRaw) this.#recordRefused();
    this.#toClient.fail();
  }

  /** Records the messages already received as sent to a node that is down. */
  #recordRefused(): void {
    const said = this.#clientSocket.read() as Buffer | null;
    const now = performance.now();
    if (said !== null) this.#link.recordOutcome('down', now, now, new FrameAssembler().pieces(said));
  }

  #connect(address: Address): void {
    const far = connect({ ...address, noDelay: true, allowHalfOpen: true });
    this.#serverSocket = far;
    this.#toClient.readFrom(far);
    far.on('connect', () => this.#toServer.writeTo(far));
    far.on('close', () => this.#toServer.finish());
  }
}
