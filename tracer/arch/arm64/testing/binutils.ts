/** Reads what GNU binutils say about an arm64 binary, as a judge that shares no code with the tracer. */
import { execFileSync } from 'node:child_process';
import type { ControlFlow } from '../../architecture.ts';

export const TOOL_PREFIX = 'aarch64-linux-gnu-';

export const runTool = (tool: string, args: readonly string[], input = ''): string =>
  execFileSync(TOOL_PREFIX + tool, args, { input, encoding: 'utf8', maxBuffer: Infinity });

export interface ListedInstruction {
  readonly address: number;
  readonly word: number;
  readonly mnemonic: string;
  readonly operands: string;
}

export function disassemble(...args: readonly string[]): ListedInstruction[] {
  const lines = runTool('objdump', ['-z', ...args]).matchAll(
    /^ *([\da-f]+):\t([\da-f]{8}) \t(\S+)\t?(.*)$/gm,
  );
  return [...lines].map(([, address, word, mnemonic, operands]) => ({
    address: parseInt(address!, 16),
    word: parseInt(word!, 16),
    mnemonic: mnemonic!,
    operands: operands!.replace(/\s*\/\/.*/, ''),
  }));
}

const FLOWS: readonly (readonly [RegExp, ControlFlow])[] = [
  [/^bl(r(a[ab]z?)?)?$/, 'call'],
  [/^b(r(a[ab]z?)?)?$/, 'jump'],
  [/^(bc?\.|[ct]bn?z$)/, 'branch'],
  [/^(e?ret|drps|brk$|hlt|udf|hvc|smc|dcps|tcancel)/, 'stop'],
];
const READ_MODIFY_WRITE = /^(cas|swp|(ld|st)(add|clr|eor|set|[su]m(ax|in)))/;

/** Returns what the text says about an instruction, if register N has the value `register(N)`. */
export function interpret({ mnemonic, operands }: ListedInstruction, register: (index: number) => number) {
  const flow = FLOWS.find(([pattern]) => pattern.test(mnemonic))?.[1] ?? 'next';
  const target =
    flow === 'next' || flow === 'stop' ? undefined : /(?:^| )(?:0x)?([\da-f]+)(?: <.*)?$/.exec(operands)?.[1];
  const address = mnemonic.startsWith('prf') ? undefined : addressIn(operands, register);
  return {
    flow,
    target: target === undefined ? undefined : parseInt(target, 16),
    address,
    size: address === undefined ? 0 : sizeOf(mnemonic, operands),
    isWrite: mnemonic.startsWith('st') || READ_MODIFY_WRITE.test(mnemonic),
    isAtomic: /^(stl|stx|lda?x)/.test(mnemonic) || READ_MODIFY_WRITE.test(mnemonic),
  };
}

const REGISTER_BYTES: Readonly<Record<string, number>> = { b: 1, h: 2, s: 4, w: 4, d: 8, x: 8, q: 16 };

function sizeOf(mnemonic: string, operands: string): number {
  const vectors = [...operands.matchAll(/v(\d+)\.(\d*)(\w)/g)];
  if (vectors.length > 0) {
    const [, first, lanes, element] = vectors[0]!;
    const count = ((Number(vectors.at(-1)![1]) - Number(first)) & 31) + 1;
    return lanes === '' || mnemonic.endsWith('r') ? 1 : count * Number(lanes) * REGISTER_BYTES[element!]!;
  }
  const unit = /[bhw]$/.exec(mnemonic)?.[0] ?? /(\w)\w+, \[/.exec(operands)![1]!;
  return REGISTER_BYTES[unit]! * (/^(casp|(ld|st)(n|[al]?x)?p)/.test(mnemonic) ? 2 : 1);
}

function addressIn(operands: string, register: (index: number) => number): number | undefined {
  const [base, offset = '#0', extension = ''] =
    /(?:^| )\[((?:sp|x\d).*?)\]/.exec(operands)?.[1]!.split(', ') ?? [];
  if (base === undefined) return undefined;
  const valueOf = (name: string): number =>
    name.endsWith('zr') ? 0 : register(name === 'sp' ? 31 : Number(name.slice(1)));
  if (offset.startsWith('#')) return valueOf(base) + Number(offset.slice(1));
  const bits = offset.startsWith('w') ? 32 : 64;
  const whole = BigInt(valueOf(offset));
  const index = extension.startsWith('s') ? BigInt.asIntN(bits, whole) : BigInt.asUintN(bits, whole);
  return valueOf(base) + Number(index) * 2 ** Number(extension.split('#')[1] ?? 0);
}

/** Returns the rows of the unwinding tables. Each has a rule, such as `sp+32` or `c-8`, for `CFA`, `x29` and `ra`. */
export function unwindingRows(path: string): { address: number; rules: Readonly<Record<string, string>> }[] {
  const entries = runTool('readelf', ['-wFN', path]).split('\n\n');
  return entries.flatMap((entry) => {
    const [title = '', header = '', ...rows] = entry.trim().split('\n');
    const end = /FDE .*\.\.(\w+)/.exec(title)?.[1];
    // Hand-written code, such as `longjmp`, has rules that compilers do not emit.
    if (end === undefined || / (r\d+|v?exp) /.test(entry)) return [];
    const names = header.trim().split(/ +/);
    return rows
      .map((row) => ({
        address: parseInt(row, 16),
        rules: Object.fromEntries(
          row
            .trim()
            .split(/ +/)
            .map((rule, index) => [names[index]!, rule]),
        ),
      }))
      .filter(({ address }, index, all) => address < (all[index + 1]?.address ?? parseInt(end, 16)));
  });
}
