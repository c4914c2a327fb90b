/** Names a position in a method that HotSpot has loaded. */
import { basename } from 'node:path';
import type { Frame } from '../../client/stacks/dump.ts';
import { Reader } from '../classes/class-file.ts';
import { WORD, type HotSpot } from './hotspot.ts';

const HAS_LINE_TABLE = 1;
/** In a line table, this byte precedes distances that do not fit into one byte. */
const WIDE_ENTRY = 0xff;

export interface MethodPosition {
  readonly method: number;
  /** The offset in the method's bytecode. */
  readonly offset: number;
}

export function bytecodeOf(vm: HotSpot, method: number): number {
  return vm.pointer('Method::_constMethod', method) + vm.sizeOf('ConstMethod');
}

/** Code that Kotlin has inlined has a second frame for its call. Both have the name of the method that contains it. */
export function framesAt(vm: HotSpot, position: MethodPosition): Frame[] {
  const constMethod = vm.pointer('Method::_constMethod', position.method);
  const pool = vm.pointer('ConstMethod::_constants', constMethod);
  const klass = vm.pointer('ConstantPool::_pool_holder', pool);
  const text = (index: number): string =>
    vm.textOf(vm.wordAt(pool + vm.sizeOf('ConstantPool') + index * WORD));
  const className = vm.nameOfClass(klass);
  const name = `${className}.${text(vm.short('ConstMethod::_name_index', constMethod))}`;
  const source = vm.has('ConstantPool::_source_file_name_index')
    ? vm.short('ConstantPool::_source_file_name_index', pool)
    : vm.short('InstanceKlass::_source_file_name_index', klass);
  const flags = vm.short(['ConstMethod::_flags', 'ConstMethod::_flags._flags'], constMethod);
  if (source === 0 || (flags & HAS_LINE_TABLE) === 0) return [{ function: name }];
  const number = lineAt(vm, constMethod, position);
  const lines = vm.sourceMaps.get(className)?.linesOf(number) ?? [{ file: text(source), line: number }];
  return lines.length === 0
    ? [{ function: name }]
    : lines.map(({ file, line }) => ({ function: name, file: basename(file), line }));
}

/** Reads an integer in the encoding UNSIGNED5. Since Java 20, it uses no zero bytes. */
export function readCompressed(vm: HotSpot, reader: Reader): number {
  const excluded = vm.int('Abstract_VM_Version::_vm_major_version') >= 20 ? 1 : 0;
  for (let index = 0, sum = 0; ; index++) {
    const byte = reader.u1();
    sum += (byte - excluded) * 64 ** index;
    if (byte < 192 || index === 4) return sum;
  }
}

function lineAt(vm: HotSpot, constMethod: number, { method, offset }: MethodPosition): number {
  const start = bytecodeOf(vm, method) + vm.short('ConstMethod::_code_size', constMethod);
  const end = constMethod + vm.int('ConstMethod::_constMethod_size', constMethod) * WORD;
  const table = new Reader(vm.memory.read(start, end - start));
  const signed = (): number => {
    const value = readCompressed(vm, table);
    return (value >>> 1) ^ -(value & 1);
  };
  let best = { at: -1, line: 0 };
  for (let at = 0, line = 0, byte = table.u1(); byte !== 0; byte = table.u1()) {
    at += byte === WIDE_ENTRY ? signed() : byte >> 3;
    line += byte === WIDE_ENTRY ? signed() : byte & 7;
    // Code before the first entry belongs to its line, as for sites.
    if (best.line === 0) best = { at: -1, line };
    if (at <= Math.max(0, offset) && at >= best.at) best = { at, line };
  }
  return best.line;
}
