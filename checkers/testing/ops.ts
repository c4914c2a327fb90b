/**
 * Parses a test history with one op per line: time in ms, process, type, function, and optionally key, value (JSON),
 * error and node.
 *
 *     0 0 invoke put x "a"
 *     5 nemesis-0 invoke pause.start {"target":"leader"}
 *     9 0 info put x !timeout @n1
 */
import type { Json, Op, OpType } from '../../history/op.ts';

const OP_LINE =
  /^\s*([\d.]+)\s+(\S+)\s+(invoke|ok|fail|info)\s+([\w.-]+)(?:\s+([a-z]\w*))?(?:\s+([^!@\s].*?))?(?:\s+!(\S+))?(?:\s+@(\S+))?\s*$/;

export function parseOps(text: string): Op[] {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  return lines.map((line, index) => {
    const match = OP_LINE.exec(line);
    if (!match) throw new Error(`no op: ${line}`);
    const [, time, process, type, f, key, value, error, node] = match;
    return {
      index,
      time: Number(time) * 1e6,
      process: /^\d+$/.test(process!) ? Number(process) : process!,
      type: type as OpType,
      f: f!,
      ...(key !== undefined && { key }),
      ...(value !== undefined && { value: JSON.parse(value) as Json }),
      ...(error !== undefined && { error }),
      ...(node !== undefined && { node }),
    };
  });
}
