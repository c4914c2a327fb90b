import {
  appendFileSync,
  copyFileSync,
  readdirSync,
  readFileSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { describe, expect, test } from 'vitest';
import { buildFixtures, isInstalled } from '../client/holds/testing/compile.ts';
import { BinaryCache, readFunctions, type Binary } from './binary.ts';
import { Decoder } from '../arch/x86-64/decoder.ts';
import { functionMatcher, plainName } from './function-names.ts';
import { createGoOriginClassifier } from './go-names.ts';
import { resolveSourceLocations } from './locate.ts';
import { isSupportCode, isSyncFunction } from './native-names.ts';
import { compareWithObjdump } from './testing/objdump.ts';

const canCompile = process.platform === 'linux' && process.arch === 'x64' && isInstalled('cc');
const BUILD_LIBRARY = 'cc -O2 -shared -fPIC -o counter.so counter.c';
const SPLIT_DEBUG_FILE =
  'objcopy --only-keep-debug counter.so counter.debug && objcopy -g --add-gnu-debuglink=counter.debug counter.so';

function sitesIn(binary: Binary, path: string, name: string): number[] {
  const { start, end } = readFunctions(path).find((func) => func.name === name)!;
  return [...binary.sites.addresses.subarray(binary.firstSiteFrom(start), binary.firstSiteFrom(end))];
}

test.each([
  ['lock cmpxchg', 'f0480fb10d11223344'],
  ['movabs', '48b81122334455667788'],
  ['mov to an absolute address', 'a31122334455667788'],
  ['test with a 16-bit immediate', '66f7001122'],
  ['a call with padding prefixes', '666648e811223344'],
  ['enter', 'c8100000'],
  ['vzeroupper', 'c5f877'],
  ['vpshufd', 'c5fd70c81b'],
  ['vpternlogd of AVX-512', '62f37548254424011e'],
  ['vaddph of AVX-512', '62f56c4858d9'],
  ['vprotd of XOP', '8fe878c2c107'],
  ['extrq', '660f78c00102'],
])('the instruction decoder finds the length of %s, and rejects it when it is cut short', (_, hex) => {
  const code = Buffer.from(hex, 'hex');
  const decoder = new Decoder();
  expect([decoder.decode(code, 0), decoder.length]).toEqual([true, code.length]);
  expect(decoder.decode(code.subarray(0, -1), 0)).toBe(false);
});

test.each([
  ['_ZN7rocksdb6DBImpl5WriteERKNS_12WriteOptionsEPNS_10WriteBatchE', 'rocksdb::DBImpl::Write'],
  ['_ZNSt6vectorIiSaIiEE9push_backERKi', 'std::vector::push_back'],
  ['_ZN12_GLOBAL__N_15QueueILi8EED2Ev', 'Queue::~Queue'],
  ['_ZL5flushPv.constprop.0', 'flush'],
  ['_ZN3ids7next_id17h0123456789abcdefE', 'ids::next_id'],
  ['_RNvMs_NtCs4fqI2P2rA04_5store3walNtB4_3Log4save', 'store::wal::Log::save'],
  ['_RNvXs_NtC5store3walINtB4_3LogTRehEENtNtC4core3fmt5Debug3fmt', 'store::wal::Log::fmt'],
  ['_RNCINvC5store4scanFhEuE0', 'store::scan::{{closure}}'],
  ['_ZN1AplERKS_', 'A::operator+'],
  ['_ZZN4Pool5startEiENKUlvE_clEv', 'Pool::start::{lambda}'],
  ['_ZZ4mainENK3$_0clEv', 'main::{lambda}'],
  ['_ZN3VarIiL4Kind10EE3getEv', 'Var::get'],
  [
    '_ZNSt6thread11_State_implINS_8_InvokerISt5tupleIJZ4mainEUlvE_EEEEE6_M_runEv',
    'std::thread::_State_impl::_M_run',
  ],
  ['_ZThn8_N4File5closeEv', 'File::close'],
  ['_RNvB_4loop', '_RNvB_4loop'],
  ['_ZGVZ4mainE1x', '_ZGVZ4mainE1x'],
])('the symbol %s is displayed as the function name %s', (symbol, name) =>
  expect(plainName(symbol)).toBe(name),
);

test('a function name pattern matches a symbol with any number of complete leading qualifiers', () => {
  const matching = ['Save', 'WAL.Save', '(*WAL).Save', 'wal.*', 'etcd/wal.WAL.Save', 'WAL::Save'];
  const patterns = [...matching, 'ave', 'AL.Save', 'WAL', 'snap.*'];
  expect(patterns.filter((pattern) => functionMatcher(pattern)('go.etcd.io/etcd/wal.(*WAL).Save'))).toEqual(
    matching,
  );
});

test("a package of Go's standard library counts as the program's own code only in that package's tests", () => {
  const names = ['main.main', 'cache.Get[go.shape.int]', 'database/sql.Open', 'runtime.chansend', 'gogo'];
  expect(names.map(createGoOriginClassifier(names))).toEqual([
    'own',
    'own',
    'standard',
    'runtime',
    'runtime',
  ]);
  expect(createGoOriginClassifier(['database/sql_test.TestOpen'])('database/sql.Open')).toBe('own');
});

test.each([
  ['_ZN4core4sync6atomic9AtomicU324load17h0123456789abcdefE', true, true],
  ['_ZN4test8run_test17h0123456789abcdefE', true, false],
  ['_ZN3std3sys9backtrace28__rust_begin_short_backtrace17h0123456789abcdefE', false, false],
  ['_ZN3ids4sync7next_id17h0123456789abcdefE', false, false],
  ['_ZNSt10lock_guardISt5mutexEC1ERS0_', true, true],
  ['_ZNSt6vectorIiSaIiEE9push_backERKi', true, false],
  ['_ZSt8for_eachIPiZ4mainEUliE_ET0_T_S3_S2_', false, false],
  ['main', false, false],
])(
  'library and synchronization functions are recognized by their symbol (%s; library: %s, synchronization: %s)',
  (symbol, isSupport, isSync) => {
    expect([isSupportCode(symbol), isSyncFunction(symbol)]).toEqual([isSupport, isSync]);
  },
);

describe.runIf(canCompile)('the breakpoint sites of a binary', () => {
  test('the breakpoint sites of a binary omit functions that contain data or cannot be decoded', async () => {
    const folder = await buildFixtures();
    const bodies = {
      plain: 'movq (%rdi), %rax; ret',
      with_table: 'movq (%rdi), %rax; movl 1f(%rip), %eax; ret; 1: .long 0x90078b48',
      with_pointer: 'movq (%rdi), %rax; leaq 1f(%rip), %rax; jmp *%rsi; 1: .long 0x90078b48',
      with_call: 'movq (%rdi), %rax; call 1f; .long 0x90078b48; 1: popq %rax; ret',
      overlapping: 'movq (%rdi), %rax; jmp 1f + 1; 1: movl $0xc3078b48, %eax; ret',
      undecodable: 'movq (%rdi), %rax; ret; .byte 0x06',
    };
    const source = Object.entries(bodies).map(
      ([name, body]) =>
        `.globl ${name}; .type ${name}, @function; ${name}: ${body}; .size ${name}, . - ${name}\n`,
    );
    writeFileSync(join(folder, 'data.s'), source.join(''));
    execaSync('cc', ['-shared', '-o', 'data.so', 'data.s'], { cwd: folder });
    const path = join(folder, 'data.so');
    const binary = new BinaryCache(join(folder, 'cache')).load(path)!;
    expect(Object.keys(bodies).filter((name) => sitesIn(binary, path, name).length > 0)).toEqual(['plain']);
  });

  test(
    "a binary's breakpoint sites are cached by content, and recomputed if the entry is damaged or the file changes",
    { tags: ['deep'] },
    async () => {
      const folder = await buildFixtures(BUILD_LIBRARY, 'cc -O2 -shared -fPIC -DFIXED -o fixed.so counter.c');
      const path = join(folder, 'counter.so');
      const cache = join(folder, 'cache');
      const binaries = new BinaryCache(cache);
      const first = binaries.load(path)!;
      const entry = join(cache, readdirSync(cache)[0]!);
      const content = readFileSync(entry);
      expect(new BinaryCache(cache).load(path)!.sites).toEqual(first.sites);
      appendFileSync(entry, 'damage');
      expect(new BinaryCache(cache).load(path)!.sites).toEqual(first.sites);
      expect(readFileSync(entry)).toEqual(content);
      expect(new BinaryCache(join(path, 'not', 'a', 'folder')).load(path)!.sites).toEqual(first.sites);
      copyFileSync(join(folder, 'fixed.so'), path);
      expect(binaries.load(path)!.sites).not.toEqual(first.sites);
    },
  );

  test('a truncated binary or a script has no breakpoint sites', async () => {
    const folder = await buildFixtures(BUILD_LIBRARY);
    truncateSync(join(folder, 'counter.so'), 2000);
    const binaries = new BinaryCache(join(folder, 'cache'));
    expect(['counter.so', 'counter.c'].map((name) => binaries.load(join(folder, name)))).toEqual([
      undefined,
      undefined,
    ]);
  });

  test.each([
    [
      '-g',
      { function: 'increment', file: expect.stringMatching(/counter\.c$/), line: expect.toBeOneOf([6, 7]) },
    ],
    [
      '-g -flto',
      { function: 'increment', file: expect.stringMatching(/counter\.c$/), line: expect.toBeOneOf([6, 7]) },
    ],
    [
      `-g && ${SPLIT_DEBUG_FILE}`,
      { function: 'increment', file: expect.stringMatching(/counter\.c$/), line: expect.toBeOneOf([6, 7]) },
    ],
    [`-g && ${SPLIT_DEBUG_FILE} && echo >>counter.debug`, { function: 'increment' }],
    ['', { function: 'increment' }],
    ['-s -fvisibility=hidden', {}],
  ])(
    'breakpoint sites get source locations as precisely as the compiler flags "%s" allow',
    { tags: ['deep'] },
    async (flags, location) => {
      const folder = await buildFixtures(`${BUILD_LIBRARY} ${flags}`);
      const path = join(folder, 'counter.so');
      const { id, sites } = new BinaryCache(join(folder, 'cache')).load(path)!;
      const { start } = readFunctions(path).at(-1)!;
      expect(sites.addresses).toContain(start);
      expect([
        resolveSourceLocations(path, id, [start]),
        resolveSourceLocations(path, 'another', [start]),
      ]).toEqual([[location], [{}]]);
    },
  );

  test.runIf(isInstalled('go')).for(['', '-buildmode=pie', '-ldflags=-linkmode=external'])(
    'breakpoint sites get source locations in a stripped Go program that is built with "%s"',
    { tags: ['deep'] },
    async (flags) => {
      const folder = await buildFixtures(
        `cd go && CC=cc CGO_ENABLED=1 go test -c ${flags} ./ticket && strip ticket.test`,
      );
      const path = join(folder, 'go', 'ticket.test');
      const binary = new BinaryCache(join(folder, 'cache')).load(path)!;
      const name = 'example.com/tickets/ticket.(*office).isSoldOut';
      const lines = resolveSourceLocations(path, binary.id, sitesIn(binary, path, name)).map(
        ({ line }) => line,
      );
      // The code of `Lock` is inlined at line 15.
      expect(new Set(lines)).toEqual(new Set([14, 15, 16, 17]));
    },
  );
});

describe.runIf(canCompile && isInstalled('objdump'))(
  'the decoder agrees with objdump',
  { tags: ['deep'] },
  () => {
    const library = (name: string): string => execaSync('cc', [`-print-file-name=${name}`]).stdout;

    test.for([
      ['C and assembly', () => library('libc.so.6')],
      ['AVX-512', () => library('libmvec.so.1')],
      ['C++', () => library('libstdc++.so.6')],
      ['Go', () => isInstalled('go') && `${execaSync('go', ['env', 'GOTOOLDIR']).stdout}/link`],
    ] as const)(
      'the instruction decoder finds the same instructions as objdump in %s',
      async ([kind, pathOf], { skip }) => {
        const path = pathOf() || skip('go is not on the PATH');
        const { functions, refusedFunctionCount, instructions, evex, differences } =
          await compareWithObjdump(path);
        expect(differences).toEqual([]);
        expect(refusedFunctionCount).toBeLessThan(functions / 100);
        expect(kind === 'AVX-512' ? evex : instructions / 100).toBeGreaterThan(1000);
      },
    );
  },
);
