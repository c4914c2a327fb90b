import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { isInstalled } from '../../client/holds/testing/compile.ts';
import { operands } from './operands.ts';

const SIZES: Readonly<Record<string, number>> = {
  BYTE: 1,
  WORD: 2,
  DWORD: 4,
  QWORD: 8,
  XMMWORD: 16,
  YMMWORD: 32,
};
const COMMON = /^(lock )?(v?mov([dq]|[au]ps|dq[au]|s[sd]|[sz]xd?)?|add|sub|cmp|inc|xadd|(cmp)?xchg) /;

const run = (tool: string, ...args: string[]): string =>
  execFileSync(tool, args, { encoding: 'utf8', maxBuffer: Infinity });

test.runIf(process.arch === 'x64' && isInstalled('gcc') && isInstalled('objdump'))(
  'sizes in the C library never exceed those of objdump, and equal them for common instructions',
  { tags: ['deep'] },
  () => {
    const listing = run('objdump', '-dw', '-Mintel', run('gcc', '-print-file-name=libc.so.6').trim());
    const lines = [...listing.matchAll(/:\t([\da-f ]+)\t(.*?(\w+) PTR \[.*)/g)];
    const wrong = lines.flatMap(([, hex, text, unit]) => {
      const bytes = Buffer.concat([Buffer.from(hex!.replaceAll(' ', ''), 'hex')], 32);
      const { address, size } = operands.accessOf(bytes, 0, () => 0)!;
      const expected = SIZES[unit!];
      if (address === undefined || expected === undefined) return [];
      return size > expected || (size < expected && COMMON.test(text!)) ? [`${text}: ${size}`] : [];
    });
    expect(lines.length).toBeGreaterThan(20_000);
    expect(wrong.slice(0, 5)).toEqual([]);
  },
);
