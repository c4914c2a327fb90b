/** Tests the tracer. In an emulator, starting Node.js costs more than dozens of runs, so these checks share one tracer. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { readFunctions } from '../../dist/tracer/binaries/binary.js';
import { OUTPUT_FILE, runInLockstep } from '../../dist/tracer/client/command.js';
import { readCoverage } from '../../dist/tracer/client/coverage/run-coverage.js';
import { readHolds } from '../../dist/tracer/client/holds/hold.js';
import { readOrder } from '../../dist/tracer/client/order/protocol.js';
import { enableTracerReuse } from '../../dist/tracer/client/pool.js';
import { CRASHES_FILE } from '../../dist/tracer/client/stacks/traced-crashes.js';
import { check, plantedLines, PROGRAMS, scratch } from './support.mjs';

const SUCCESS = { kind: 'exited', code: 0 };
const closeTracers = enableTracerReuse();

async function trace(argv, options) {
  const folder = mkdtempSync(join(scratch, 'run-'));
  const summary = await runInLockstep(argv, { seed: 1, cpus: 4, folder, ...options });
  const output = readFileSync(join(folder, OUTPUT_FILE), 'utf8');
  assert.ok(summary, output);
  return { ...summary, output, folder };
}

/** Runs a program that must succeed twice, the second time with the listed holds of the first. */
async function traceTwice(argv, options) {
  const first = await trace(argv, options);
  assert.deepEqual(first.end, SUCCESS, JSON.stringify(first.end) + first.output);
  const list = readHolds(first.folder)?.held.map(({ hold }) => hold);
  const second = await trace(argv, { ...options, holds: list && { ...options.holds, list } });
  assert.equal(second.output, first.output);
  assert.equal(second.hash, first.hash);
  return { ...first, list };
}

/** The programs of `tracer/calls/differential.test.ts`. */
const DIFFERENTIAL = [
  ...readdirSync('calls').map((name) => [name, `calls/${name}`]),
  ['echo.py', '/usr/bin/python3', '-B', 'echo.py'],
  ['echo.mjs', process.execPath, 'echo.mjs'],
];

for (const [name, ...command] of DIFFERENTIAL)
  await check(
    `calls: ${name} behaves as without the tracer`,
    async () => {
      const folder = `/tmp/faultline-arm64-${name}`;
      const argv = [...command, folder];
      // A traced program writes to a file too.
      const file = join(scratch, 'native');
      spawnSync('sh', ['-c', '"$@" >"$0" 2>&1', file, ...argv], { stdio: 'ignore' });
      const stdout = readFileSync(file, 'utf8');
      rmSync(folder, { recursive: true, force: true });
      assert.match(stdout, /^done$/m);
      assert.equal((await traceTwice(argv)).output, stdout);
    },
    [command[0]],
  );

await check('chance: the counter, RNDR, signatures and addresses follow the seed', async () => {
  const { output } = await traceTwice(['./chance']);
  assert.equal(
    output.match(/^signed 4096, frequency 25000000\noffers rng 0, atomics 1$/gm)?.length,
    2,
    output,
  );
  const other = await trace(['./chance'], { seed: 2 });
  assert.notEqual(/random \w+/.exec(other.output)[0], /random \w+/.exec(output)[0]);
});

for (const command of [
  'exclusive add',
  'exclusive swap',
  'exclusive spin',
  'tickets-c locked',
  'tickets-cc locked',
  'tickets-go locked',
  'tickets-rs locked',
])
  await check(
    `holds: ${command} passes and repeats`,
    async () => {
      let holdsAtSites = 0;
      for (let seed = 1; holdsAtSites < 5; seed++) {
        assert.ok(seed <= 40, 'threads are held');
        const { list } = await traceTwice(`./${command}`.split(' '), { seed, holds: {} });
        holdsAtSites += list.filter(({ at }) => typeof at === 'number').length;
      }
    },
    [`./${command.split(' ')[0]}`],
  );

await check(
  'loops: an endless loop is preempted in its own function, not in the leaf that it calls',
  async () => {
    const argv = ['./exclusive', 'endless'];
    const { stalledLoop } = (
      await trace(argv, { spinLimit: 0.1, holds: { list: [], loops: { endless: [] } } })
    ).holds;
    const { start, end } = readFunctions('exclusive').find(({ name }) => name === 'endless');
    assert.deepEqual(
      stalledLoop.sites.filter((site) => site < start || site >= end),
      [],
    );
    assert.deepEqual(
      (await trace(argv, { holds: { list: [], loops: { endless: [stalledLoop] } } })).end,
      SUCCESS,
    );
  },
);

await check(
  'holds: code is never shared with the tracer, whose stores would not flush the instruction cache',
  async () => {
    const { shareCode } = await import('../../dist/tracer/probes/breakpoints/share-code.js');
    shareCode(new Proxy({}, { get: () => assert.fail('shareCode uses the thread') }));
  },
);

for (const [mode, fault, expected] of [
  ['crash', 'a crash in a leaf function', ['leaf', 'branch', 'main']],
  ['null', 'a call through a null pointer', ['notify', 'main']],
])
  await check(`stacks: ${fault} is traced through its signal handler`, async () => {
    const { folder } = await trace(['./tickets-c', mode], { tools: { dumps: true } });
    const [{ functions }] = JSON.parse(readFileSync(join(folder, CRASHES_FILE), 'utf8'));
    assert.deepEqual(functions, expected);
  });

await check('coverage: it lists the functions that ran, and does not change the run', async () => {
  const { folder, hash } = await trace(['./exclusive', 'swap'], { coverage: { level: 'blocks' } });
  const { functions } = readCoverage(folder).find(({ path }) => path.endsWith('/exclusive'));
  const entered = functions.map(({ name }) => name);
  assert.ok(entered.includes('swap') && !entered.includes('spin'), entered.join());
  assert.equal(hash, (await trace(['./exclusive', 'swap'])).hash);
});

for (const [program, form] of [
  ['./tickets-c', 'the call of an outlined atomic'],
  ['./tickets-exclusive', 'an exclusive loop'],
])
  await check(`order: ${form} is an operation on its variable, at its line`, async () => {
    const operationsOf = async (locates) => {
      const order = { window: { from: 0, until: 1000 }, listsFrom: 0, locates };
      return readOrder((await trace([program], { tools: { order } })).folder).operations;
    };
    const index = (await operationsOf()).findIndex(({ kind }) => kind === 'atomic');
    const { variable, stack } = (await operationsOf({ operations: [index] }))[index].place;
    assert.deepEqual(
      [variable, stack[0].function, stack[0].line],
      ['tickets', 'take', plantedLines('tickets.c')[1]],
    );
  });

for (const [interpreter, file, event, mark] of [
  [process.execPath, 'events.mjs', 'mkdirat direct', 'mkdir direct'],
  ['/usr/bin/python3', 'events.py', 'openat direct', 'openat direct'],
])
  await check(
    `late events: a file call of ${file} is late, and gets its line`,
    async () => {
      const list = [{ binary: event, at: 'file', from: 0, pass: 1, for: 2 }];
      const { folder, output } = await trace([interpreter, join(PROGRAMS, file), 'origins'], {
        cwd: mkdtempSync(join(scratch, 'events-')),
        holds: { list, findsOrigins: true },
      });
      assert.equal(output, '');
      assert.deepEqual(
        readHolds(folder).held.map(({ origin }) => origin?.line),
        plantedLines(file, mark),
      );
    },
    [interpreter],
  );

await closeTracers();
