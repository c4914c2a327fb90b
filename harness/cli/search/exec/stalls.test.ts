/** The signature of a stall names the program's waiting function in each runtime whose stacks the tracer reads. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { isInstalled } from '../../../../tracer/client/holds/testing/compile.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { faultlineIn } from '../../testing/in-process.ts';

const canRun = (await lockstepAvailability()).available;

const PROGRAMS = [
  {
    file: 'a.c',
    source: `#include <pthread.h>
      pthread_mutex_t m;
      void lock(void) { pthread_mutex_lock(&m); }
      void *flush(void *p) { lock(); lock(); return p; }
      int main(void) { pthread_t t; pthread_create(&t, 0, flush, 0); pthread_join(t, 0); }`,
    build: 'gcc a.c -pthread -o a',
    command: './a',
    functions: 'flush>lock',
  },
  {
    file: 'a.rs',
    source: `fn flush() { let m = std::sync::Mutex::new(0); let _a = m.lock(); let _b = m.lock(); }
      fn main() { std::thread::spawn(flush).join().unwrap() }`,
    build: 'rustc a.rs',
    command: './a',
    functions: 'a::flush',
  },
  {
    file: 'a.go',
    source: `package main
      import ("sync"; "time")
      func flush() { var m sync.Mutex; m.Lock(); m.Lock() }
      func main() { go flush(); time.Sleep(time.Hour) }`,
    build: 'go build -ldflags=-s a.go',
    command: './a',
    functions: 'main.flush',
  },
  {
    file: 'a.py',
    source:
      'import queue, threading\ndef flush(): queue.Queue().get()\nthreading.Thread(target=flush).start()',
    build: 'python3 -V',
    command: 'python3 a.py',
    functions: 'a:flush',
  },
  {
    file: 'tasks.py',
    source: [
      'import asyncio',
      'async def ended(): await asyncio.sleep(0)',
      'async def flush():',
      '  task = asyncio.create_task(ended())',
      '  await task',
      '  await asyncio.Event().wait()',
      'asyncio.run(flush())',
    ].join('\n'),
    build: 'python3 -V',
    command: 'python3 tasks.py',
    functions: 'tasks:<module>,tasks:flush',
  },
  {
    file: 'a.rb',
    source: 'def flush = [1].each { Queue.new.pop }\nThread.new { flush }\nsleep',
    build: 'ruby -v',
    command: 'ruby a.rb',
    functions: 'a:<main>,a:flush',
  },
  {
    file: 'deadlock.rb',
    source: 'def flush = Queue.new.pop\ndef close = Thread.new {\nflush }.join\nclose',
    build: 'ruby -v',
    command: 'ruby deadlock.rb',
    functions: 'close',
  },
  ...[
    [
      'awaiting',
      `async function ended() { await null; }
      async function flush() { await ended(); await new Promise((end) => setTimeout(end, 1e9)); }
      flush();
      setInterval(function poll() {}, 100);`,
    ],
    [
      'blocked',
      'function flush() { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); }\nflush();',
    ],
    ['polling', 'setTimeout(function ended() {});\nsetInterval(function flush() {}, 1000);'],
  ].map(([name, source]) => ({
    file: `${name}.js`,
    source: source!,
    build: 'node -v',
    command: `node ${name}.js`,
    functions: `${name}:flush`,
  })),
  {
    file: 'A.java',
    source: `class A {
      synchronized void flush() throws Exception { wait(); }
      public static void main(String[] args) throws Exception { new A().flush(); } }`,
    build: 'javac A.java',
    command: 'java A',
    functions: 'A.flush',
  },
];

for (const { file, source, build, command, functions } of PROGRAMS)
  test.runIf(canRun && isInstalled(build.split(' ')[0]!))(
    `the stall of ${file} is in ${functions}`,
    { tags: ['deep'] },
    async () => {
      const cwd = mkdtempSync(join(tmpdir(), 'faultline-stalls-'));
      onTestFinished(() => rmSync(cwd, { recursive: true }));
      writeFileSync(join(cwd, file), source);
      await execa('sh', ['-c', build], { cwd });
      const { stdout } = await faultlineIn(
        cwd,
        'exec',
        '--no-holds',
        '--timeout',
        '5s',
        '--',
        ...command.split(' '),
      );
      expect(
        /signature: '(?:stall|exit): .* \(in (\S+)\)'/.exec(stdout)?.[1]?.replaceAll('Object#', ''),
        stdout,
      ).toBe(functions);
    },
  );
