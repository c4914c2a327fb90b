/** Loads the AMQP client library `amqplib` from the user's project. It is not bundled with this package. */
import { requireFromProject } from '../wire/project-module.ts';

/** The subset of the client library's connection API that the client uses. The client library never reconnects automatically. */
export interface AmqpConnection {
  createConfirmChannel(): Promise<AmqpChannel>;
  on(event: 'error' | 'close', listen: () => void): void;
  readonly connection: { readonly stream: { destroy(error: Error): void } };
}

export interface AmqpChannel {
  assertQueue(queue: string, options: Settings): Promise<unknown>;
  /** Calls `answered` with null once the broker confirms the message, or with an error otherwise. */
  sendToQueue(queue: string, content: Buffer, options: Settings, answered: (error: unknown) => void): void;
  /** Resolves with false if the queue is empty. */
  get(queue: string, options: Settings): Promise<AmqpMessage | false>;
  ack(message: AmqpMessage): void;
  /** `return` is emitted if no queue received a message. The broker still confirms the message afterwards. */
  on(event: 'error' | 'close' | 'return', listen: () => void): void;
}
export interface AmqpMessage {
  readonly content: Buffer;
}
type Settings = { readonly [name: string]: unknown };

interface AmqpLibrary {
  connect(settings: Settings, socket: Settings): Promise<AmqpConnection>;
}

/** Returns the client library. Throws an error with installation instructions if it is missing. */
export function loadAmqp(): AmqpLibrary {
  return requireFromProject('amqplib', 'RabbitMQ', (require) => require('amqplib')) as AmqpLibrary;
}
