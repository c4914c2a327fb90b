import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { MessageChannel } from 'node:worker_threads';
import { expect, onTestFinished, test } from 'vitest';
import { builtModule } from './built.ts';
import { connect, type Api } from './rpc.ts';

function connectPeers<Server extends Api>(server: Server) {
  const { port1, port2 } = new MessageChannel();
  onTestFinished(() => port1.close());
  connect(port2, server);
  return connect<Server>(port1, {});
}

test('RPC calls and events are handled in the order in which they were sent', async () => {
  const seen: number[] = [];
  const peer = connectPeers({
    calls: { add: (value: number) => seen.push(value) },
    events: { note: (value: number) => void seen.push(value) },
  });
  void peer.call('add', 1);
  void peer.emit('note', 2);
  expect(await peer.call('add', 3)).toBe(3);
  expect(seen).toEqual([1, 2, 3]);
});

test("an RPC call rejects with the handler's message, name and system error code", async () => {
  const fail = (): void => {
    throw new RangeError('no room', { cause: Object.assign(new Error('write'), { code: 'ENOSPC' }) });
  };
  await expect(connectPeers({ calls: { fail } }).call('fail')).rejects.toMatchObject({
    name: 'RangeError',
    message: 'no room',
    code: 'ENOSPC',
  });
});

test('closing an RPC channel rejects pending and later calls with the reason, and drops events', async () => {
  const peer = connectPeers({
    calls: { hang: () => new Promise<void>(() => {}) },
    events: { note: () => {} },
  });
  const pending = peer.call('hang');
  peer.close(new Error('the process ended'));
  await expect(pending).rejects.toThrow('the process ended');
  await expect(peer.call('hang')).rejects.toThrow('the process ended');
  await expect(peer.emit('note')).resolves.toBeUndefined();
});

test("an error in an RPC event's handler ends the process instead of being ignored", async () => {
  const script = `const { connect } = await import(${JSON.stringify(builtModule(import.meta.url, 'rpc').href)});
    connect(process, { events: { fail() { throw new Error('a bug'); } } });`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], {
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
  const peer = connect<{ events: { fail(): void } }>(child, {});
  await peer.emit('fail');
  expect(await once(child, 'exit')).toEqual([1, null]);
  await expect(peer.emit('fail')).resolves.toBeUndefined();
});
