/**
 * Adds a probe at each site of a class. A probe leaves the stack and the variables as they were, so the verifier's frames
 * only move, and no other class must be known.
 */
import { SITE_FLAGS } from '../../binaries/sites.ts';
import { OP, operandsAt } from './bytecode.ts';
import { Reader, type ClassFile } from './class-file.ts';
import { findMethodSites, PROBE_BYTES, type ProbedMethod } from './method-sites.ts';
import { PROBE_METHOD } from './probe-class.ts';
import { Constants, Writer } from './writer.ts';

const INTEGER_CONSTANT_BYTES = 5;
const FRAME = { oneItem: 64, reserved: 128, oneItemWide: 247, sameWide: 251, full: 255 } as const;
const VALUE_TYPE = { object: 7, uninitialized: 8 } as const;

export interface RewrittenClass {
  readonly bytes: Buffer;
  readonly probeCount: number;
  /** The offset of the constants with the numbers of the probes. */
  readonly numbersAt: number;
}

/** Translates positions in the original code. */
interface Moves {
  /** Returns the position of the instruction's probe if it has one, so that a jump passes the probe. */
  label(old: number): number;
  instruction(old: number): number;
}

/** Throws a `RangeError` if the class is malformed or becomes too large. */
export function rewriteClass(file: ClassFile): RewrittenClass {
  const { bytes, poolEnd } = file;
  const constants = new Constants(file.poolCount);
  const probe = constants.member('method', PROBE_METHOD);
  const firstNumber = constants.count;
  const numbersAt = poolEnd + constants.writer.length;
  const writeProbe = (out: Writer): void =>
    void out.u1(OP.ldcWide).u2(constants.integer(0)).u1(OP.invokeStatic).u2(probe);
  const rest = new Writer();
  let copied = poolEnd;
  for (const method of findMethodSites(file)) {
    const { offset, body } = method.code.attribute;
    rest.append(bytes.subarray(copied, offset - 4)).sized(() => writeCode(rest, method, writeProbe));
    copied = offset + body.length;
  }
  const result = Buffer.concat([
    bytes.subarray(0, poolEnd),
    constants.writer.bytes,
    rest.bytes,
    bytes.subarray(copied),
  ]);
  result.writeUInt16BE(constants.count, 8);
  return { bytes: result, probeCount: constants.count - firstNumber, numbersAt };
}

/** Numbers the probes of a class from `first` on, in place. */
export function numberProbes({ bytes, probeCount, numbersAt }: RewrittenClass, first: number): void {
  for (let index = 0; index < probeCount; index++)
    bytes.writeInt32BE(first + index, numbersAt + index * INTEGER_CONSTANT_BYTES + 1);
}

function writeCode(out: Writer, method: ProbedMethod, writeProbe: (out: Writer) => void): void {
  const { maxStack, maxLocals, handlers, attributes } = method.code;
  const { bytes, moves } = insertProbes(method, writeProbe);
  out
    .u2(maxStack + 1)
    .u2(maxLocals)
    .u4(bytes.length)
    .append(bytes)
    .u2(handlers.length);
  for (const { start, end, target, type } of handlers)
    out.u2(moves.label(start)).u2(moves.label(end)).u2(moves.label(target)).u2(type);
  // The JVM ignores the other attributes of code, such as type annotations.
  const tables = attributes.filter(({ name }) => TABLE_MOVERS.has(name));
  out.u2(tables.length);
  for (const { nameIndex, name, body } of tables)
    out
      .u2(nameIndex)
      .sized(() => TABLE_MOVERS.get(name)!(new Reader(body), out.u2(body.readUInt16BE()), moves));
}

function insertProbes(
  { code: { instructions: old }, instructions, sites }: ProbedMethod,
  writeProbe: (out: Writer) => void,
): { bytes: Buffer; moves: Moves } {
  const out = new Writer();
  const labels = new Array<number>(old.length + 1);
  const starts = new Array<number>(old.length);
  let next = 0;
  for (const { opcode, start, end } of instructions) {
    labels[start] = out.length;
    for (; sites[next]?.start === start; next++) {
      writeProbe(out);
      // A loop that begins the method must not enter it again.
      if ((sites[next]!.flags & SITE_FLAGS.entry) !== 0) labels[start] = PROBE_BYTES;
    }
    const operands = operandsAt(opcode, (starts[start] = out.length));
    for (out.u1(opcode); out.length < operands;) out.u1(0);
    for (let at = operandsAt(opcode, start); at < end; at++) out.u1(old[at]!);
  }
  labels[old.length] = out.length;
  const moves: Moves = {
    label: (at) => movedPosition(labels, at),
    instruction: (at) => movedPosition(starts, at),
  };
  const { bytes } = out;
  for (const { opcode, start, jumps } of instructions)
    for (const { at, size, target } of jumps) {
      const shift = operandsAt(opcode, starts[start]!) - operandsAt(opcode, start);
      bytes.writeIntBE(moves.label(target) - starts[start]!, at + shift, size);
    }
  return { bytes, moves };
}

function movedPosition(positions: readonly number[], old: number): number {
  const position = positions[old];
  if (position === undefined) throw new RangeError(`no instruction starts at ${old}`);
  return position;
}

/** The first line and the parameters also cover the probe of the entry. */
const debugPosition = (moves: Moves, old: number): number => (old === 0 ? 0 : moves.label(old));

const TABLE_MOVERS = new Map([
  ['StackMapTable', moveFrames],
  ['LineNumberTable', moveLines],
  ['LocalVariableTable', moveVariables],
  ['LocalVariableTypeTable', moveVariables],
]);

function moveLines(table: Reader, out: Writer, moves: Moves): void {
  table.list(() => out.u2(debugPosition(moves, table.u2())).u2(table.u2()));
}

function moveVariables(table: Reader, out: Writer, moves: Moves): void {
  table.list(() => {
    const old = table.u2();
    const start = debugPosition(moves, old);
    out
      .u2(start)
      .u2(debugPosition(moves, old + table.u2()) - start)
      .append(table.take(6));
  });
}

/** Writes every frame in its wide form, because distances grow. */
function moveFrames(table: Reader, out: Writer, moves: Moves): void {
  const copyTypes = (count: number): void => {
    for (let left = count; left > 0; left--) {
      const tag = table.u1();
      out.u1(tag);
      if (tag === VALUE_TYPE.object) out.u2(table.u2());
      else if (tag === VALUE_TYPE.uninitialized) out.u2(moves.instruction(table.u2()));
    }
  };
  const copyList = (): void => {
    const count = table.u2();
    out.u2(count);
    copyTypes(count);
  };
  let old = -1;
  let last = -1;
  table.list(() => {
    const tag = table.u1();
    const isShort = tag < FRAME.reserved;
    if (!isShort && tag < FRAME.oneItemWide) throw new RangeError(`unknown frame type ${tag}`);
    old += 1 + (isShort ? tag % FRAME.oneItem : table.u2());
    const type = !isShort ? tag : tag < FRAME.oneItem ? FRAME.sameWide : FRAME.oneItemWide;
    out.u1(type).u2(moves.label(old) - last - 1);
    last = moves.label(old);
    if (type !== FRAME.full) return copyTypes(type === FRAME.oneItemWide ? 1 : type - FRAME.sameWide);
    copyList();
    copyList();
  });
}
