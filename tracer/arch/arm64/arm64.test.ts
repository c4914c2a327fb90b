/** Tests the pure parts of the port on any processor, with cross-compiled programs. `.ci/arm64/` tests the rest. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { CodeFile } from '../../binaries/code-file.ts';
import { ElfFile, findRangeIndex } from '../../binaries/elf.ts';
import { GoTable } from '../../binaries/go-table.ts';
import { findSites, SITE_FLAGS } from '../../binaries/sites.ts';
import { isInstalled } from '../../client/holds/testing/compile.ts';
import { splitWords } from '../../client/syscall-names.ts';
import { x86_64 } from '../x86-64/index.ts';
import { encode } from './encoding.ts';
import { arm64 } from './index.ts';
import { operands } from './operands.ts';
import {
  disassemble,
  interpret,
  runTool,
  TOOL_PREFIX,
  unwindingRows,
  type ListedInstruction,
} from './testing/binutils.ts';

const FIXTURES = join(import.meta.dirname, 'fixtures');
/** Data, SVE, SME, memory tags, and other extensions whose accesses get no site. */
const NOT_DECODED =
  /^(\.|cpy|set[gpme]|ldra|ldg|stz?2?g|(ld|st)64b|rprfm|rcw|gcs|ldiapp|stilp)|\b(z[at]?\d|za\b|pn?\d)/;

const read = <Result>(path: string, use: (file: ElfFile) => Result): Result =>
  ElfFile.read(path, use, arm64)!;
/** Distinct values, with a low half that is negative for every other register. */
const register = (index: number): number => 2 ** 36 + index * 0x8010_0010;

function flagsByAddress(path: string): ReadonlyMap<number, number> {
  const { addresses, flags } = read(path, findSites);
  return new Map([...addresses].map((address, site) => [address, flags[site]!]));
}

function expectSameDecoding(listing: readonly ListedInstruction[]): void {
  const compared = listing.filter((listed) => !NOT_DECODED.test(`${listed.mnemonic} ${listed.operands}`));
  const differences = compared.flatMap((listed) => {
    const { instruction, address, size, isWrite } = operands.accessOf(
      encode([listed.word]),
      listed.address,
      register,
    )!;
    const ours = {
      flow: instruction.flow,
      target: instruction.target,
      address,
      size,
      isWrite,
      isAtomic: instruction.isAtomic,
    };
    const theirs = interpret(listed, register);
    return JSON.stringify(ours) === JSON.stringify(theirs) ? [] : [{ listed, ours, theirs }];
  });
  expect(compared.length).toBeGreaterThan(20_000);
  expect(differences.slice(0, 5)).toEqual([]);
}

/** Returns the share of the rows in which the unwinder finds a caller, each of which must be the one that `readelf` describes. */
function compareUnwinding(path: string, rows = unwindingRows(path)): number {
  const frame = { sp: 0x100_0000, fp: 0x200_0000, link: 0x300_0000 };
  const load = (address: number): number => -address;
  return read(path, (elf) => {
    const file = new CodeFile(elf, path, path);
    const results = rows.flatMap(({ address, rules }) => {
      const ours = file.callerOf({ ...frame, pc: address }, load);
      const [base, offset] = rules['CFA']!.split('+');
      const sp = (base === 'sp' ? frame.sp : frame.fp) + Number(offset);
      const saved = (name: string): number | undefined =>
        rules[name]?.startsWith('c') ? load(sp + Number(rules[name].slice(1))) : undefined;
      return ours === undefined
        ? []
        : [{ address, ours, theirs: { pc: saved('ra') ?? frame.link, sp, fp: saved('x29') ?? frame.fp } }];
    });
    expect(
      results.filter(({ ours, theirs }) => JSON.stringify(ours) !== JSON.stringify(theirs)).slice(0, 5),
    ).toEqual([]);
    return results.length / rows.length;
  });
}

test('each system call of x86-64 has a number on arm64 or is listed as absent', () => {
  const present = splitWords(arm64.syscallNames);
  expect(splitWords(x86_64.syscallNames).filter((name) => !present.includes(name))).toEqual(
    arm64.absentSyscalls,
  );
});

describe.runIf(isInstalled(`${TOOL_PREFIX}gcc`))('arm64 binaries', { tags: ['deep'] }, () => {
  let folder: string;
  beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'faultline-arm64-'))));
  afterAll(() => rmSync(folder, { recursive: true }));

  const libc = (): string => runTool('gcc', ['-print-file-name=libc.so.6']).trim();
  function compile(source: string, flags: string): string {
    const path = join(folder, source + flags.replaceAll(' ', ''));
    runTool('gcc', [
      ...splitWords(flags),
      '-mbranch-protection=pac-ret+b-key+bti',
      '-pthread',
      '-o',
      path,
      join(FIXTURES, source),
    ]);
    return path;
  }

  test("call numbers and offsets are those of the kernel's headers", () => {
    const { size, mode, links, user, special, length, changed } = arm64.stat;
    const fields = { mode, nlink: links, uid: user, rdev: special, size: length, ctime: changed };
    const facts = [
      ...splitWords(arm64.syscallNames).flatMap((name, number) =>
        name === '-' ? [] : `__NR_${name} == ${number}`,
      ),
      ...Object.entries(fields).map(([name, offset]) => `offsetof(struct stat, st_${name}) == ${offset}`),
      `sizeof(struct stat) == ${size}`,
      `offsetof(struct semid64_ds, sem_ctime) == ${arm64.semaphoreTimes[1]}`,
      `sizeof(struct user_pt_regs) == ${arm64.registerBytes.general}`,
    ];
    const source = [
      ...['stddef', 'asm/unistd', 'asm/stat', 'asm/ptrace', 'linux/sem'].map(
        (name) => `#include <${name}.h>`,
      ),
      ...facts.map((fact) => `_Static_assert(${fact}, "${fact}");`),
    ];
    expect(() => runTool('gcc', ['-fsyntax-only', '-xc', '-'], source.join('\n'))).not.toThrow();
  });

  test('the decoder agrees with objdump on the C library', () =>
    expectSameDecoding(disassemble('-d', libc())));

  // Later releases of binutils know further extensions.
  test('the decoder agrees with objdump on random words', ({ skip }) => {
    skip(!/ 2\.(3\d|40)\b/.test(runTool('objdump', ['--version'])), 'needs binutils 2.40 or earlier');
    const path = join(folder, 'random');
    writeFileSync(path, createHash('shake128', { outputLength: 800_000 }).digest());
    expectSameDecoding(disassemble('-D', '-b', 'binary', '-m', 'aarch64', '--adjust-vma=0x10000000', path));
  });

  test('the unwinder agrees with readelf, also where return addresses are signed', () => {
    expect(compareUnwinding(libc())).toBeGreaterThan(0.99);
    expect(compareUnwinding(compile('exclusive.c', '-O2'))).toBeGreaterThan(0.9);
  });

  test.each(['-O0', '-O2', '-Os'])(
    'with %s, exclusive loops have sites before and after them, and none inside',
    (level) => {
      const path = compile('exclusive.c', `${level} -mno-outline-atomics`);
      const sites = flagsByAddress(path);
      const listing = disassemble('-d', path);
      const loops = listing.filter((_, index, all) => /^stl?xr/.test(all[index - 1]?.mnemonic ?? ''));
      expect(loops.length).toBeGreaterThanOrEqual(3);
      for (const branch of loops) {
        const head = interpret(branch, register).target!;
        expect([...sites.keys()].filter((site) => head <= site && site <= branch.address)).toEqual([]);
        expect(sites.get(head - 4)! & sites.get(branch.address + 4)! & SITE_FLAGS.sync).not.toBe(0);
        for (const entry of listing.filter(
          (one) => one !== branch && interpret(one, register).target === head,
        ))
          expect(sites.get(entry.address)! & SITE_FLAGS.sync).not.toBe(0);
      }
    },
  );

  test.each([
    [
      'a retry through a jump',
      'nop; 1: !mov w3, 1; !ldaxr w1, [x0]; !cbnz w1, 2f; !stxr w2, w3, [x0]; !cbz w2, 3f; !b 1b; 2: clrex; 3: ret',
    ],
    [
      'a store before its load',
      'b 2f; 1: !stxp w2, x3, x4, [x0]; !cbz w2, 3f; 2: !ldxp x3, x4, [x0]; !cbz x3, 1b; 3: ret',
    ],
    [
      'an outer loop',
      '1: nop; 2: !ldxr w1, [x0]; !stxr w2, w1, [x0]; !cbnz w2, 2b; subs w5, w5, 1; b.ne 1b; ret',
    ],
    ['a constant that looks like code', 'ldr x0, 1f; br x0; 1: !nop; !nop; ret'],
    [
      'emulated instructions',
      '!mrs x0, cntvct_el0; !mrs x0, s3_3_c2_c4_0; !mrs x0, midr_el1; mrs x0, tpidr_el0; !svc 0',
    ],
  ])('with %s, exactly the marked instructions cannot take a breakpoint', (_, source) => {
    const path = join(folder, 'snippet');
    runTool('as', ['-o', path], `${source.replaceAll('!', '')}\n`);
    runTool('objcopy', ['-O', 'binary', path]);
    const code = readFileSync(path);
    const steppable = arm64.code
      .decode(code, 4096, code.length, false)!
      .map(({ isSteppable }) => isSteppable);
    expect(steppable).toEqual(source.split(';').map((text) => !text.includes('!')));
  });

  test('calls of libraries and of outlined atomics are sites, also without symbols', () => {
    const path = compile('tickets.c', '-O1');
    const sites = flagsByAddress(compile('tickets.c', '-O1 -s'));
    const calls = disassemble('--disassemble=take', path).filter(({ mnemonic }) => mnemonic === 'bl');
    const callees = read(path, (elf) =>
      calls.map(({ address }) => new CodeFile(elf, path, path).calleeAt(address)),
    );
    expect(new Set(callees)).toEqual(new Set(['pthread_mutex_lock', undefined, 'pthread_mutex_unlock']));
    for (const { address } of calls)
      expect(sites.get(address)! & sites.get(address + 4)! & SITE_FLAGS.sync).not.toBe(0);
    expect(sites.has(interpret(calls[callees.indexOf(undefined)]!, register).target!)).toBe(false);
  });

  test('RNDR and pacga are found and replaced', () => {
    const listing = disassemble('--disassemble=main', compile('chance.c', '-O1'));
    const found = arm64.code
      .findUnrepeatable(encode(listing.map(({ word }) => word)))
      .map((offset) => listing[offset / 4]!);
    expect(found.map(({ mnemonic }) => mnemonic)).toEqual(['mrs', 'pacga']);
    const path = join(folder, 'replaced');
    writeFileSync(path, Buffer.concat(found.map(({ word }) => arm64.code.trapFor(encode([word]))!)));
    expect(disassemble('-D', '-b', 'binary', '-m', 'aarch64', path)).toMatchObject([
      { mnemonic: 'brk' },
      { mnemonic: 'mov', operands: found[1]!.operands.replace(/,.*/, ', #0x0') },
    ]);
  });

  test('an address that adrp begins is that of the variable', () => {
    const path = compile('exclusive.c', '-O2');
    const variable = parseInt(/^\w+(?= b rounds$)/m.exec(runTool('nm', [path]))![0], 16);
    const listing = disassemble('--disassemble=count_round', path);
    const code = encode(listing.map(({ word }) => word));
    const accesses = arm64.code
      .decode(code, listing[0]!.address, code.length, false)!
      .filter(({ base }) => base !== 'none');
    expect(accesses.map(({ operand }) => operand)).toEqual([variable, variable]);
  });

  describe.runIf(isInstalled('go'))('of Go', () => {
    let path: string;
    beforeAll(() => {
      path = join(folder, 'tickets-go');
      const env = { ...process.env, GOOS: 'linux', GOARCH: 'arm64', CGO_ENABLED: '0' };
      execFileSync('go', ['build', '-o', path, join(FIXTURES, 'tickets.go')], { env });
    });

    test('the decoder agrees with objdump', () => expectSameDecoding(disassemble('-d', path)));

    test("frames from Go's table agree with the debug information", () => {
      // The runtime's assembly switches stacks in ways that neither describes.
      const assembly = read(path, (file) => {
        const table = GoTable.fromElf(file)!;
        return table.functions.filter((func) => table.positionsAt(func, func.start)[0]?.file.endsWith('.s'));
      });
      const rows = unwindingRows(path).filter(({ address }) => findRangeIndex(assembly, address) < 0);
      expect(compareUnwinding(path, rows)).toBeGreaterThan(0.99);
    });

    test("lines from Go's table agree with the debug information", () => {
      const rows = [
        ...runTool('objdump', ['--dwarf=decodedline', path]).matchAll(/^\S*tickets\.go +(\d+) +(0x\w+)/gm),
      ];
      const lines = read(path, (file) => {
        const table = GoTable.fromElf(file)!;
        return rows.map(([, , text]) => {
          const address = Number(text);
          return table.positionsAt(
            table.functions.find(({ end }) => address < end)!,
            address,
          )[0]?.line;
        });
      });
      expect(rows.length).toBeGreaterThan(20);
      expect(lines).toEqual(rows.map(([, line]) => Number(line)));
    });

    test('the entry site follows the check of the stack', () => {
      const sites = flagsByAddress(path);
      const listing = disassemble('--disassemble=main.take', path);
      const entries = listing.filter(({ address }) => ((sites.get(address) ?? 0) & SITE_FLAGS.entry) !== 0);
      expect(entries).toEqual([listing[listing.findIndex(({ mnemonic }) => mnemonic === 'b.ls') + 1]]);
    });
  });
});
