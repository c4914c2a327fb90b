/** Builds ops with few distinct object layouts, whatever format they were read from. */
import type { Json, Op, OpType, ProcessId } from '../op.ts';

/** Uses a literal for each common set of members, because spreading is several times slower. */
export function opOf(
  index: number,
  time: number,
  process: ProcessId,
  type: OpType,
  f: string,
  key: string | undefined,
  value: Json | undefined,
  node: string | undefined,
  error: string | undefined,
): Op {
  if (node === undefined && error === undefined) {
    if (key === undefined)
      return value === undefined
        ? { index, time, process, type, f }
        : { index, time, process, type, f, value };
    return value === undefined
      ? { index, time, process, type, f, key }
      : { index, time, process, type, f, key, value };
  }
  if (key !== undefined && error === undefined && node !== undefined) {
    return value === undefined
      ? { index, time, process, type, f, key, node }
      : { index, time, process, type, f, key, value, node };
  }
  if (key !== undefined && value === undefined && error !== undefined) {
    return node === undefined
      ? { index, time, process, type, f, key, error }
      : { index, time, process, type, f, key, node, error };
  }
  return {
    index,
    time,
    process,
    type,
    f,
    ...(key !== undefined && { key }),
    ...(value !== undefined && { value }),
    ...(node !== undefined && { node }),
    ...(error !== undefined && { error }),
  };
}
