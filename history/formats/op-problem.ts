/** Validates the lines of Faultline's own history format. */

/** Returns an error message unless `value` is a valid op with this index and a time of at least `lastTime` (ns). */
export function opProblem(value: unknown, index: number, lastTime: number): string | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return 'expected an op: a JSON object';
  const op = value as Record<string, unknown>;
  if (op['index'] !== index)
    return `expected "index": ${index}, as indices count up from 0 without gaps, but found ${describeValue(op['index'])}`;
  const time = op['time'];
  if (typeof time !== 'number' || !Number.isFinite(time))
    return `expected "time" in nanoseconds, but found ${describeValue(time)}`;
  if (time < lastTime) return `time runs backwards: ${time} after ${lastTime}`;
  const process = op['process'];
  if (typeof process !== 'string' && !Number.isSafeInteger(process))
    return `expected "process": an integer, or a name for the nemesis, but found ${describeValue(process)}`;
  const type = op['type'];
  if (type !== 'invoke' && type !== 'ok' && type !== 'fail' && type !== 'info')
    return `expected "type": invoke, ok, fail or info, but found ${describeValue(type)}`;
  if (typeof op['f'] !== 'string')
    return `expected "f": the name of a function, but found ${describeValue(op['f'])}`;
  for (const member of ['key', 'node', 'error']) {
    if (op[member] !== undefined && typeof op[member] !== 'string')
      return `expected "${member}": a string, but found ${describeValue(op[member])}`;
  }
  return undefined;
}

function describeValue(value: unknown): string {
  return value === undefined ? 'nothing' : JSON.stringify(value).slice(0, 80);
}
