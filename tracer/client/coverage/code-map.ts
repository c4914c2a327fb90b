/**
 * Everything about a binary that a coverage report needs. The tracer hands it over once, because the binary itself may be
 * in a container or on another machine.
 */
import { gunzipSync, gzipSync } from 'node:zlib';

/** `toolchain`: generated code, and templates of the standard library. */
export type CodeOrigin = 'own' | 'dependency' | 'toolchain';

export interface MappedFunction {
  /** Absent in a stripped file. */
  readonly name?: string | undefined;
  /** Go's package; or else the source file, the namespace or nothing. */
  readonly package?: string | undefined;
  readonly isOwn: boolean;
  /** The addresses of its blocks, in ascending order. */
  readonly blocks: readonly number[];
  /** The first blocks of the functions that it calls directly, or whose address it takes. */
  readonly callees?: readonly number[] | undefined;
  /** For each block, pairs of an index into `files` and a line. The first pair is the function's own position. */
  readonly lines?: readonly (readonly number[])[] | undefined;
}

/** Leaves out the toolchain's functions, and those that can have no breakpoints. */
export interface CodeMap {
  readonly functions: readonly MappedFunction[];
  readonly files: readonly string[];
  /** False for Java, where a line that two methods share, as with a lambda, does not show that both have run. */
  readonly hasInlinedCode?: boolean;
}

export const packCodeMap = (map: CodeMap): Buffer => gzipSync(JSON.stringify(map), { level: 1 });

/** `packed` is in base64. */
export const unpackCodeMap = (packed: string): CodeMap =>
  JSON.parse(gunzipSync(Buffer.from(packed, 'base64')).toString()) as CodeMap;
