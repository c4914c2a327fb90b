/**
 * The adapter for RabbitMQ. Each message is published once and confirmed. A message that is not acknowledged returns
 * to its queue, so a dequeue takes effect only when the client sends the acknowledgement.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Invocation, Json, NodeId } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import type { Attempt } from '../kit/attempt.ts';
import type { Adapter } from '../kit/client.ts';
import { Connections } from '../kit/connections.ts';
import type { Outcome } from '../kit/outcome.ts';
import { decodeElement } from '../kit/store.ts';
import { connectToBroker, closeConnection } from './connection.ts';
import type { AmqpChannel, AmqpConnection } from './library.ts';

/** How long a broker may keep unacknowledged messages for a broken connection, ms. */
const REQUEUE_DELAY_MS = 8000;
const POLL_INTERVAL_MS = 100;

type QueueArguments = { readonly [argument: string]: Json };

interface OpenChannel {
  readonly connection: AmqpConnection;
  readonly channel: AmqpChannel;
  readonly declaredQueues: Set<string>;
  /** The broker returned the current message because no queue received it. */
  isReturned: boolean;
}

export class RabbitAdapter implements Adapter {
  readonly routing = 'any-node';
  readonly #env: ProgramEnv;
  readonly #queueArguments: QueueArguments;
  readonly #channels: Connections<NodeId, OpenChannel>;
  /** When the first final dequeue was invoked, ms. */
  #finalDequeuesStart: number | undefined;

  constructor(env: ProgramEnv, queueArguments: QueueArguments) {
    this.#env = env;
    this.#queueArguments = queueArguments;
    this.#channels = new Connections({
      open: (node, onClose) => openChannel(env, node, onClose),
      close: ({ connection }) => closeConnection(connection),
    });
  }

  async invoke({ f, key = 'k1', value = null, final }: Invocation, attempt: Attempt): Promise<Outcome> {
    const open = await this.#channels.acquire(attempt.node!, attempt);
    if (!open.declaredQueues.has(key)) {
      await open.channel.assertQueue(key, { durable: true, arguments: this.#queueArguments });
      open.declaredQueues.add(key);
    }
    return f === 'enqueue'
      ? enqueue(open, key, value, attempt)
      : this.#dequeue(open, key, final === true, attempt);
  }

  close(): void {
    this.#channels.close();
  }

  async #dequeue(
    { channel }: OpenChannel,
    queue: string,
    isFinal: boolean,
    attempt: Attempt,
  ): Promise<Outcome> {
    if (isFinal) this.#finalDequeuesStart ??= this.#env.now();
    for (;;) {
      const message = await channel.get(queue, { noAck: false });
      if (message !== false) {
        attempt.markSending();
        channel.ack(message);
        return { kind: 'ok', value: decodeElement(message.content.toString()) };
      }
      if (!isFinal || this.#env.now() - this.#finalDequeuesStart! > REQUEUE_DELAY_MS)
        return { kind: 'ok', value: null };
      if (attempt.timeLeft < 2 * POLL_INTERVAL_MS) return { kind: 'declined', error: 'empty for now' };
      await sleep(POLL_INTERVAL_MS);
    }
  }
}

async function enqueue(open: OpenChannel, queue: string, value: Json, attempt: Attempt): Promise<Outcome> {
  open.isReturned = false;
  attempt.markSending();
  // A negative confirm rejects: the message may still be in the queue.
  await new Promise<void>((resolve, reject) => {
    const options = { persistent: true, mandatory: true };
    open.channel.sendToQueue(queue, Buffer.from(JSON.stringify(value)), options, (error) =>
      error === null ? resolve() : reject(error),
    );
  });
  return open.isReturned ? { kind: 'refused', error: 'no queue' } : { kind: 'ok' };
}

async function openChannel(env: ProgramEnv, node: NodeId, onClose: () => void): Promise<OpenChannel> {
  const connection = await connectToBroker(env, node);
  connection.on('close', onClose);
  const channel = await connection.createConfirmChannel();
  const open: OpenChannel = { connection, channel, declaredQueues: new Set(), isReturned: false };
  channel.on('error', () => undefined); // `close` follows
  channel.on('close', onClose);
  channel.on('return', () => (open.isReturned = true));
  return open;
}
