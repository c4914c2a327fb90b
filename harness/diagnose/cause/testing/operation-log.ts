/**
 * Parses logs such as `1 reads a; <2 call:lock m; >1 mkdir("d")=EEXIST /d @20`. An entry has a thread, what it does, the object if
 * there is one, and optionally its time. `<` marks the early operation of a swap, and `>` the late one.
 */
import type { Operation, SharedObject } from '../../../../tracer/index.ts';

export interface OperationLog {
  readonly log: readonly Operation[];
  readonly early: Operation;
  readonly late: Operation;
  /** Returns the positions of operations in the log. */
  readonly positionsOf: (operations: readonly Operation[]) => readonly number[];
}

const ACCESSES: Readonly<Record<string, Operation['kind']>> = {
  reads: 'read',
  writes: 'write',
  updates: 'atomic',
  runs: 'other',
};

const objectOf = (name: string): SharedObject => ({
  key: name,
  name,
  kind: name.startsWith('/') ? 'path' : /^\d/.test(name) ? 'descriptor' : 'memory',
});

/** Each entry is a step of its own, unless it starts with `+`. Its frame is the program's own, unless its verb ends with `*`. */
export function operationLog(script: string): OperationLog {
  const entries = script.split('; ');
  let step = -1;
  const log = entries.map((entry, point): Operation => {
    const [, thread, verb = '', star, object, time] =
      /^[<>+]*(\d) (\S+?)(\*?)(?: ([^@]\S*))?(?: @(\S+))?$/.exec(entry)!;
    const callee = /^call:(.*)/.exec(verb)?.[1];
    const call = verb.includes('(') && callee === undefined ? verb.replace('=', ' = ') : undefined;
    if (!entry.includes('+')) step++;
    const frame = { function: 'f', file: 'a.c', line: point, address: '', isOwn: star === '' };
    return {
      actor: { pid: 1, thread: Number(thread) },
      kind: ACCESSES[verb] ?? (call === undefined ? 'call' : 'syscall'),
      objects: object === undefined ? [] : [objectOf(object)],
      isReadOnly: /^(read|f?stat)/.test(verb),
      call,
      step,
      point,
      time: Number(time ?? point / 100),
      place: { stack: [frame], callee },
    };
  });
  const marked = (mark: string): Operation => log[entries.findIndex((entry) => entry.startsWith(mark))]!;
  return {
    log,
    early: marked('<'),
    late: marked('>'),
    positionsOf: (operations) => operations.map((one) => log.indexOf(one)),
  };
}
