import { once } from 'node:events';
import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { expect, test, vi } from 'vitest';
import { Connection, escapeBinary } from './connection.ts';
import { gdbSignal, threadList } from './encoding.ts';
import { InsertedTraps } from './traps.ts';

const SOFTWARE = 0;
const HARDWARE = 1;
const WRITE = 2;
const READ = 3;
const ACCESS = 4;

test('a watched range is split into aligned pieces, and refused if they exceed the four debug registers', () => {
  const traps = new InsertedTraps();
  expect(traps.change(true, WRITE, 0x1002, 7)).toBe(true);
  expect(traps.traps.watches.map(({ address, length }) => [address, length])).toEqual([
    [0x1002, 2],
    [0x1004, 4],
    [0x1008, 1],
  ]);
  expect([
    traps.change(true, ACCESS, 0x2000, 16),
    traps.change(true, READ, 0x2000, 8),
    traps.change(true, ACCESS, 0x2000, 8),
  ]).toEqual([false, undefined, true]);
  traps.change(false, WRITE, 0x1002, 7);
  expect(traps.traps.watches).toEqual([{ address: 0x2000, length: 8, includesReads: true }]);
});

test('a breakpoint stays until every kind at its address is removed', () => {
  const traps = new InsertedTraps();
  for (const [type, address] of [
    [SOFTWARE, 900],
    [HARDWARE, 900],
    [SOFTWARE, 1000],
  ])
    traps.change(true, type!, address!, 1);
  expect(traps.traps.breakpoints).toEqual([900, 1000]);
  traps.change(false, SOFTWARE, 900, 1);
  traps.change(false, SOFTWARE, 1000, 1);
  expect(traps.traps).toEqual({ breakpoints: [900], watches: [] });
});

test('packets are reassembled and acknowledged, and only a byte outside one interrupts', async () => {
  const incoming = new PassThrough();
  const written = [] as string[];
  const onInterrupt = vi.fn();
  const socket = {
    setEncoding: () => incoming.setEncoding('latin1'),
    on: incoming.on.bind(incoming),
    write: (text: string) => written.push(text),
  };
  const connection = new Connection(socket as unknown as Socket, onInterrupt);
  for (const piece of ['+$m10,', '4#0', '0$X\u0003#00\u0003']) {
    const received = once(incoming, 'data');
    incoming.write(piece);
    await received;
  }
  expect([await connection.receive(), await connection.receive()]).toEqual(['m10,4', 'X\u0003']);
  expect(onInterrupt).toHaveBeenCalledOnce();
  connection.send('OK');
  expect(written).toEqual(['+', '+', '$OK#9a']);
});

test('binary data, signals and thread names are encoded as gdb expects', () => {
  expect(escapeBinary(Buffer.from('a#$}*'))).toBe('a}\u0003}\u0004}]}\n');
  expect(['SIGSEGV', 'SIGTERM', 'SIGUSR1', 'SIGWINCH'].map(gdbSignal)).toEqual([11, 15, 30, 143]);
  const threads = [
    { pid: 5, tid: 5, thread: 1, name: '<a">' },
    { pid: 6, tid: 7, thread: 2, name: 'b', call: 'futex' },
  ];
  expect(threadList(threads, String)).toContain(
    '<thread id="5" name="?a??">thread 1 of process 5</thread><thread id="7" name="b">thread 2 of process 6, waiting in futex</thread>',
  );
});
