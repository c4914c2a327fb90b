/**
 * What EDN tells apart and JSON does not comes out of a history as tagged objects (`{"#set": […]}`,
 * `{"#keyword": "read"}`), so that no two values become one. Where a model or a checker means a set, the
 * name of a step or a map of registers, and not a stored value, it is put in its words.
 */
import { formatValue } from '../../history/notation.ts';
import { isList, tagged } from '../../history/json.ts';
import type { Json, Op } from '../../history/op.ts';

type Words = (op: Op) => Op;

/** `name` of a model or of a checker; undefined where it takes values as they are. */
export function wordsOf(name: string): Words | undefined {
  switch (name) {
    case 'set':
    case 'set-full':
      return (op) => (op.f === 'read' ? withValue(op, listOfSet) : op);
    case 'multi-register':
      return (op) => withValue(op, stepsOrRegisters);
    default:
      return undefined;
  }
}

function withValue(op: Op, change: (value: Json) => Json): Op {
  return op.value === undefined ? op : { ...op, value: change(op.value) };
}

function listOfSet(value: Json): Json {
  return tagged(value, '#set') ?? value;
}

function stepsOrRegisters(value: Json): Json {
  const entries = tagged(value, '#map');
  if (isList(entries)) {
    return Object.fromEntries(
      entries.flatMap((entry) => (isList(entry) ? [[nameOf(entry[0]!), entry[1]!]] : [])),
    );
  }
  if (!isList(value)) return value;
  return value.map((step) =>
    isList(step)
      ? step.map((part, i) => (i === 0 ? wordOf(part) : i === 1 ? nameOf(part) : part))
      : nameOf(step),
  );
}

function wordOf(part: Json): Json {
  return tagged(part, '#keyword') ?? part;
}

/** As a model names a register, and as people do: a keyword by its name. */
function nameOf(key: Json): string {
  const word = wordOf(key);
  return typeof word === 'string' ? word : formatValue(word);
}
