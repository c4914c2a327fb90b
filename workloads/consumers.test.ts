import { expect, test } from 'vitest';
import type { Client, Completion, Invocation } from '../systems/contract.ts';
import { Consumers } from './consumers.ts';

/** Returns two consumers whose clients always receive message 7, and the log of what those clients do. */
function createConsumers() {
  const log: string[] = [];
  const consumers = new Consumers();
  const wrap = (name: string): Client =>
    consumers.wrap(() => ({
      invoke({ f, value, node = 'any node' }, _, done) {
        log.push(`${name} ${f} ${JSON.stringify(value ?? null)} on ${node}`);
        done({ type: 'ok', node: 'n2', ...(f === 'receive' && { value: { value: '7', receipt: 'r' } }) });
      },
      close: () => void log.push(`${name} closes`),
    }));
  return { log, a: wrap('a'), b: wrap('b') };
}

const invoke = (client: Client, invocation: Invocation): Promise<Completion> =>
  new Promise((resolve) => client.invoke({ key: 'k1', ...invocation }, 1000, resolve));
const ACK = '{"value":"7","receipt":"r"} on n2';

test('an ack goes to the node that delivered the message, with the receipt, and only once', async () => {
  const { log, a } = createConsumers();
  await invoke(a, { f: 'receive' });
  await invoke(a, { f: 'ack', value: 7 });
  expect(await invoke(a, { f: 'ack', value: 7 })).toEqual({ type: 'fail', error: 'not received' });
  expect(log).toEqual(['a receive null on any node', `a ack ${ACK}`]);
});

test('a consumer that abandons a message disconnects', async () => {
  const { log, a } = createConsumers();
  await invoke(a, { f: 'receive' });
  await invoke(a, { f: 'enqueue', value: 8 });
  expect(log.slice(1)).toEqual(['a closes', 'a enqueue 8 on any node']);
});

test('a final receive disconnects the consumers that hold a message, and acknowledges its own', async () => {
  const { log, a, b } = createConsumers();
  await invoke(a, { f: 'receive' });
  await invoke(b, { f: 'receive', final: true });
  expect(log.slice(1)).toEqual(['a closes', 'b receive null on any node', `b ack ${ACK}`]);
});
