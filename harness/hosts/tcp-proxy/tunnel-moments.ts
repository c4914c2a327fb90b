/** Finds the moment `before: send` in the tunnels between nodes. The proxy holds the bytes back until the fault has struck. */
import type { HeldNode, Moment } from '../../../nemesis/moments/moment.ts';
import type { NodeId } from '../../../systems/contract.ts';
import { SendWaiters } from '../send-waiters.ts';
import { Traffic } from '../traffic.ts';
import { TUNNEL_ACCEPTED } from './wire.ts';

/** Sees each chunk of one direction. If it returns true, the chunk and all later ones wait for `release`. */
export type Tap = (chunk: Buffer, release: (isSent: boolean) => void) => boolean;

export interface TunnelTaps {
  readonly toServer: Tap;
  readonly toClient: Tap;
}

export class TunnelMoments {
  readonly sends: SendWaiters = new SendWaiters((call) => call());
  readonly #waits = new Map<
    number,
    { readonly stop: AbortController; readonly held: Promise<HeldNode | undefined> }
  >();
  readonly #endCounts = new Map<NodeId, number>();

  async wait(id: number, moment: Moment): Promise<NodeId | undefined> {
    const stop = new AbortController();
    const held = this.sends.wait(moment, stop.signal);
    this.#waits.set(id, { stop, held });
    return (await held)?.node;
  }

  /** Ends the wait, or releases the bytes that it holds. */
  async release(id: number): Promise<void> {
    const wait = this.#waits.get(id);
    this.#waits.delete(id);
    wait?.stop.abort();
    await (await wait?.held)?.release();
  }

  onNodeEnded(node: NodeId): void {
    this.#endCounts.set(node, (this.#endCounts.get(node) ?? 0) + 1);
  }

  tapsFor(client: NodeId, server: NodeId): TunnelTaps {
    const traffic = new Traffic();
    const tap =
      (node: NodeId, side: 'request' | 'replyTo', handshakeBytes: number): Tap =>
      (chunk, release) => {
        const bytes = chunk.subarray(handshakeBytes);
        handshakeBytes = 0;
        if (bytes.length === 0) return false;

        const ends = this.#endCounts.get(node);
        traffic.observe(bytes, side === 'request');
        return this.sends.observe(node, side, traffic.requestName, () =>
          release(this.#endCounts.get(node) === ends),
        );
      };
    // The client's first chunk is its hello, after which it waits.
    return {
      toServer: tap(client, 'request', Infinity),
      toClient: tap(server, 'replyTo', TUNNEL_ACCEPTED.length),
    };
  }
}
