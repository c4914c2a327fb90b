/**
 * Wraps the clients of `acked-queue`, so that histories have only messages while a client can use receipts: `ack` and
 * `nack` get whatever its `receive` returned, and go to the same node.
 *
 * Some brokers deliver a message again only when its consumer disconnects, so a client that abandons one is replaced.
 * Others deliver nothing more until it is acknowledged, so a final receive is followed by an ack that is not recorded.
 */
import { getOwnProperty } from '../history/json.ts';
import type { Client, Completion, Invocation, Json } from '../systems/contract.ts';
import { parseIfInteger } from './objects.ts';
import type { ClientWrapper } from './types.ts';

/** Returns the message in the result of a receive, which is the message itself or `{ value, receipt }`. */
export function messageOf(result: Json = null): Json {
  const wrapped = getOwnProperty(result, 'value');
  return parseIfInteger(wrapped === undefined ? result : wrapped);
}

export class Consumers implements ClientWrapper {
  readonly #holders = new Set<Consumer>();

  wrap(connect: () => Client): Client {
    return new Consumer(connect, this.#holders);
  }
}

class Consumer implements Client {
  readonly #connect: () => Client;
  /** The consumers of the run that hold a message. */
  readonly #holders: Set<Consumer>;
  #client: Client;
  /** The key, the result and the node of the last receive, until the next operation. */
  #delivery: Pick<Invocation, 'key' | 'value' | 'node'> | undefined;

  constructor(connect: () => Client, holders: Set<Consumer>) {
    this.#connect = connect;
    this.#holders = holders;
    this.#client = connect();
  }

  invoke(invocation: Invocation, timeout: number, done: (completion: Completion) => void): void {
    const { f, key, value, final } = invocation;
    if (f === 'ack' || f === 'nack') {
      const delivery = this.#delivery;
      // A plan that lists its operations may lack the receive.
      if (delivery === undefined || delivery.key !== key || messageOf(delivery.value) !== value)
        return done({ type: 'fail', error: 'not received' });
      this.#release();
      return this.#client.invoke({ ...invocation, ...delivery }, timeout, (completion) => {
        if (completion.type === 'fail') this.#hold(delivery);
        done(completion);
      });
    }
    for (const holder of final ? this.#holders : [this]) holder.#abandon();
    if (f !== 'receive') return this.#client.invoke(invocation, timeout, done);
    const share = final ? timeout / 2 : timeout;
    this.#client.invoke(invocation, share, (completion) => {
      const { type, value: result = null, node } = completion;
      if (type !== 'ok' || messageOf(result) === null) return done(completion);
      const delivery = {
        ...(key !== undefined && { key }),
        value: result,
        ...(node !== undefined && { node }),
      };
      if (!final) {
        this.#hold(delivery);
        return done(completion);
      }
      this.#client.invoke({ ...invocation, f: 'ack', ...delivery }, share, (ack) => {
        if (ack.type !== 'ok') this.#hold(delivery);
        done(completion);
      });
    });
  }

  close(): void {
    this.#release();
    this.#client.close();
  }

  #hold(delivery: Pick<Invocation, 'key' | 'value' | 'node'>): void {
    this.#delivery = delivery;
    this.#holders.add(this);
  }

  #release(): void {
    this.#delivery = undefined;
    this.#holders.delete(this);
  }

  #abandon(): void {
    if (this.#delivery === undefined) return;
    this.close();
    this.#client = this.#connect();
  }
}
