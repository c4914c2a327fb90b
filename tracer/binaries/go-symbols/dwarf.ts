/** Translates Go's table of functions, lines and frame sizes into DWARF 4. */
import { arch } from '../../arch/index.ts';
import type { GoFunction, GoTable } from '../go-table.ts';
import { ByteWriter } from './bytes.ts';

/** gdb reads only the units that it needs. */
const FUNCTIONS_PER_UNIT = 100;
const ABBREVIATIONS = [
  // A unit with children: name, language, first address, size and line table.
  ...[1, 0x11, 1, 0x03, 0x08, 0x13, 0x0b, 0x11, 0x01, 0x12, 0x06, 0x10, 0x17, 0, 0],
  // A function: name, first address, size, and that it is external.
  ...[2, 0x2e, 0, 0x03, 0x08, 0x11, 0x01, 0x12, 0x06, 0x3f, 0x19, 0, 0],
  0,
];
const LANGUAGE_GO = 0x16;
const LINE_OPCODES = {
  copy: 1,
  advanceAddress: 2,
  advanceLine: 3,
  setFile: 4,
  setAddress: [0, 9, 2],
  end: [0, 1, 1],
} as const;
/** The sizes of instructions and lines, and the number of arguments of each standard opcode. */
const LINE_PARAMETERS = [1, 1, 1, 0, 1, 10, 0, 1, 1, 1, 1, 0, 0, 0, 1];
const { dwarf, pushedBytes, goReturnOffset } = arch.stacks;
const FRAME_OPCODES = {
  advance: 0x04,
  undefined: 0x07,
  unchanged: 0x08,
  define: 0x0c,
  setSize: 0x0e,
  saved: 0x80,
} as const;
/** Version 3, which counts code in bytes and the stack in words, downwards. */
const COMMON_INFORMATION_ENTRY = [
  ...[0xff, 0xff, 0xff, 0xff, 3, 0, 1, 0x78, dwarf.returnAddress],
  ...[FRAME_OPCODES.define, dwarf.sp, pushedBytes],
];
/** Functions that begin a stack, or switch to another one. */
const OUTERMOST_FUNCTIONS =
  /^runtime\.(goexit|mstart|rt0_go|clone|mcall|morestack|systemstack|asmcgocall)(\.abi0)?$/;

/** Returns the sections by name. */
export function buildDwarfSections(goTable: GoTable): Readonly<Record<string, Buffer>> {
  const info = new ByteWriter();
  const lines = new ByteWriter();
  const frames = new ByteWriter();
  for (let first = 0; first < goTable.functions.length; first += FUNCTIONS_PER_UNIT) {
    const functions = goTable.functions.slice(first, first + FUNCTIONS_PER_UNIT);
    writeUnit(info, functions, lines.length);
    writeLines(lines, goTable, functions);
  }
  frames.lengthPrefixed(() => frames.bytes(COMMON_INFORMATION_ENTRY).align());
  for (const func of goTable.functions) frames.lengthPrefixed(() => writeFrame(frames, goTable, func));
  return {
    '.debug_abbrev': Buffer.from(ABBREVIATIONS),
    '.debug_info': info.buffer,
    '.debug_line': lines.buffer,
    '.debug_frame': frames.buffer,
  };
}

function writeUnit(bytes: ByteWriter, functions: readonly GoFunction[], lineTable: number): void {
  const { start } = functions[0]!;
  const { end } = functions.at(-1)!;
  bytes.lengthPrefixed(() => {
    bytes.int(4, 2).int(0, 4).int(8, 1);
    bytes
      .int(1, 1)
      .string(`go-${start.toString(16)}`)
      .int(LANGUAGE_GO, 1)
      .int(start, 8)
      .int(end - start, 4)
      .int(lineTable, 4);
    for (const func of functions)
      bytes
        .int(2, 1)
        .string(func.name)
        .int(func.start, 8)
        .int(func.end - func.start, 4);
    bytes.int(0, 1);
  });
}

function writeLines(bytes: ByteWriter, goTable: GoTable, functions: readonly GoFunction[]): void {
  const rows = functions.flatMap((func) => goTable.lineRows(func)).filter(({ line }) => line > 0);
  const files = new Map([...new Set(rows.map(({ file }) => file))].map((file, index) => [file, index + 1]));
  bytes.lengthPrefixed(() => {
    bytes.int(4, 2).lengthPrefixed(() => {
      bytes.bytes(LINE_PARAMETERS).int(0, 1);
      for (const file of files.keys()) bytes.string(file).bytes([0, 0, 0]);
      bytes.int(0, 1);
    });
    let last = { address: functions[0]!.start, line: 1, file: '' };
    bytes.bytes(LINE_OPCODES.setAddress).int(last.address, 8);
    for (const row of rows) {
      if (row.file !== last.file) bytes.int(LINE_OPCODES.setFile, 1).varint(files.get(row.file)!);
      bytes.int(LINE_OPCODES.advanceAddress, 1).varint(row.address - last.address);
      bytes
        .int(LINE_OPCODES.advanceLine, 1)
        .varint(row.line - last.line)
        .int(LINE_OPCODES.copy, 1);
      last = row;
    }
    bytes
      .int(LINE_OPCODES.advanceAddress, 1)
      .varint(functions.at(-1)!.end - last.address)
      .bytes(LINE_OPCODES.end);
  });
}

function writeFrame(bytes: ByteWriter, goTable: GoTable, func: GoFunction): void {
  bytes
    .int(0, 4)
    .int(func.start, 8)
    .int(func.end - func.start, 8);
  const isOutermost = OUTERMOST_FUNCTIONS.test(func.name);
  let offset = 0;
  for (const [listedSize, end] of goTable.frameSizes(func)) {
    const size = Math.max(0, listedSize);
    const saved = goReturnOffset(size);
    if (isOutermost) bytes.bytes([FRAME_OPCODES.undefined, dwarf.returnAddress]);
    else if (saved === undefined) bytes.bytes([FRAME_OPCODES.unchanged, dwarf.returnAddress]);
    else bytes.int(FRAME_OPCODES.saved | dwarf.returnAddress, 1).varint((size + pushedBytes - saved) / 8);
    bytes
      .int(FRAME_OPCODES.setSize, 1)
      .varint(size + pushedBytes)
      .int(FRAME_OPCODES.advance, 1)
      .int(end - offset, 4);
    offset = end;
  }
  bytes.align();
}
