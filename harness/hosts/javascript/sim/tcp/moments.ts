/** Finds the moments on the simulated connections between nodes. The node runs on, but the bytes of its socket wait for the fault. */
import type { HeldNode, Moment } from '../../../../../nemesis/moments/moment.ts';
import type { SendKind } from '../../../../../nemesis/moments/sends.ts';
import { Transfers } from '../../../../../nemesis/moments/transfers.ts';
import { MomentWaiters } from '../../../moment-waiters.ts';
import { SendWaiters } from '../../../send-waiters.ts';
import type { Endpoint } from './endpoint.ts';

interface Write {
  readonly length: number;
  readonly time: number;
  readonly requestName: () => string;
}

export class ConnectionMoments {
  readonly #sends: SendWaiters;
  readonly #others: MomentWaiters;
  readonly #transfers = new WeakMap<Moment, Transfers>();

  /** `notify` calls the harness when the node's code has ended. */
  constructor(notify: (call: () => void) => void) {
    this.#sends = new SendWaiters(notify);
    this.#others = new MomentWaiters(notify);
  }

  get sendKinds(): readonly SendKind[] | undefined {
    return this.#sends.kinds;
  }

  wait(moment: Moment, signal: AbortSignal): Promise<HeldNode | undefined> {
    if (moment.operation === 'transfer') this.#transfers.set(moment, new Transfers(moment));
    return (moment.operation === 'send' ? this.#sends : this.#others).wait(moment, signal);
  }

  /** If a fault waits for this, the socket's bytes stay back, and `onStruck` must release them. */
  afterOpening(end: Endpoint, onStruck: () => void): void {
    const opening = end === end.connection.client ? 'connect' : 'accept';
    if (this.#others.observe(end.local.node, ({ operation }) => operation === opening, onStruck))
      end.outgoing.hold();
  }

  /** Like `afterOpening`. During a transfer, the bytes before the moment are sent. */
  beforeWrite(sender: Endpoint, { length, time, requestName }: Write, onStruck: () => void): void {
    const { local, outgoing, connection } = sender;
    const side = sender === connection.client ? 'request' : 'replyTo';
    if (this.#sends.observe(local.node, side, requestName, onStruck)) return outgoing.hold();

    let bytesBefore: number | undefined;
    const isTransfer = (moment: Moment): boolean => {
      bytesBefore = this.#transfers.get(moment)?.addWrite(sender, length, time);
      return bytesBefore !== undefined;
    };
    if (this.#others.observe(local.node, isTransfer, onStruck)) outgoing.hold(bytesBefore);
  }
}
