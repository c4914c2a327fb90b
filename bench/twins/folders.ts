/** Twins for the checks that need a run's folder: copies of one simulated run of `raft-kv`, each with a minimal edit. */
import { cpSync, createWriteStream, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { Json, Op } from '../../history/op.ts';
import { readHistory } from '../../history/reader.ts';
import { MARGIN, type Shape, type Violation } from './history.ts';

export interface FolderTwin {
  /** Set if the plan of `raft-kv` cannot list the check, so that `--checker` must select it. */
  readonly needsOption?: true;
  /** Set if the check reads only the end of a run, or records without a time. */
  readonly isLateOnly?: true;
  /** Returns the ops that replace `op`, or false if the violation does not fit there. `recent` has the ops before it. */
  edit(op: Op, recent: readonly Op[], folder: string): readonly Op[] | false;
}

const fieldsOf = ({ value }: Op) => (value ?? {}) as Record<string, Json>;
const amend = (op: Op, fields: Record<string, Json>): Op => ({
  ...op,
  value: { ...fieldsOf(op), ...fields },
});
const isRead = ({ f, type }: Op): boolean => f === 'get' && type === 'ok';
const isFinalRead = (op: Op, recent: readonly Op[]): boolean =>
  isRead(op) && recent.some(({ f }) => f === 'final-reads');
const failed = (op: Op, error: string): Op => ({ ...op, type: 'fail', value: undefined, error });
const record = ({ index, time }: Op, f: string, value?: Json): Op => ({
  index,
  time,
  process: 'runner',
  type: 'info',
  f,
  value,
});

function append(folder: string, file: string, line: Json): void {
  const path = join(folder, 'nodes', 'n1', file);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${JSON.stringify(line)}\n`, { flag: 'a' });
}

const appendAssertion = (folder: string, condition: boolean): void =>
  append(folder, 'assertions/sdk.jsonl', {
    antithesis_assert: { assert_type: 'always', message: 'in order', hit: true, condition },
  });

export const FOLDER_TWINS: Readonly<Record<string, FolderTwin>> = {
  linearizable: {
    edit(op, recent) {
      const old = recent.find(({ f, type, key }) => f === 'put' && type === 'ok' && key === op.key);
      return isRead(op) && old !== undefined && [{ ...op, value: old.value }];
    },
  },
  invariants: {
    edit(op) {
      const { role, term, facts } = fieldsOf(op);
      return (
        role === 'follower' && [amend(op, { role: 'leader', facts: { ...(facts as object), led: [term!] } })]
      );
    },
  },
  'log-pattern': {
    edit: (op, _, folder) => (append(folder, 'node.log', { time: op.time / 1e6, event: 'FATAL' }), [op]),
  },
  nodes: {
    edit: (op) => [
      op,
      { ...record(op, 'node.exited'), process: 'host', node: 'n1', error: 'Error: out of range' },
    ],
  },
  answers: { needsOption: true, edit: (op) => isRead(op) && [failed(op, 'wrong answer: returned a list')] },
  assertions: { isLateOnly: true, edit: (op, _, folder) => (appendAssertion(folder, false), [op]) },
  recovery: {
    isLateOnly: true,
    edit: (op, recent) =>
      isFinalRead(op, recent) && [
        { ...failed(op, 'timeout'), type: 'info' },
        record(op, 'stuck', { reads: [`get ${op.key}`], within: 10_000 }),
      ],
  },
  unreadable: {
    isLateOnly: true,
    edit(op, recent) {
      const retry: Op = { ...op, type: 'invoke', value: undefined, node: undefined };
      const error = failed(op, 'checksum mismatch');
      return isFinalRead(op, recent) && [error, retry, error, retry, error];
    },
  },
  'settled-state': {
    needsOption: true,
    isLateOnly: true,
    edit: (op) =>
      op.f === 'settled-state' && [amend(op, { rules: [{ name: 'no-orphans', count: 1, rows: ['id=1'] }] })],
  },
  replicas: {
    needsOption: true,
    isLateOnly: true,
    edit: (op) =>
      op.f === 'replicas' && [
        amend(op, {
          differing: 1,
          differences: [{ key: 'k1', copies: { n1: '1', n2: '2' }, isLasting: true }],
        }),
      ],
  },
};

/** Returns the command that simulates the run. At this rate, an operation takes a millisecond of virtual time. */
export const runArguments = ({ operations, seed }: Shape): readonly string[] =>
  `run raft-kv --host sim --seed ${seed} --time ${operations}ms --set workload.rate=1000/s --set nemesis=[] --set logPattern=FATAL`.split(
    ' ',
  );

/** Yields the run's ops, and the records that `raft-kv` lacks for two checks to pass. */
function* validOps(run: string): Generator<Op> {
  let last: Op | undefined;
  for (last of readHistory(join(run, 'history.jsonl'))) yield last;
  yield record(last!, 'replicas', {
    keys: 10,
    nodes: ['n1', 'n2'],
    unread: {},
    differing: 0,
    differences: [],
    within: 5000,
  });
  yield record(last!, 'settled-state', {
    rules: [{ name: 'no-orphans', count: 0, rows: [] }],
    waited: { total: 5000, idle: 5000, isVirtual: true },
  });
}

/** Copies `run` to `folder` with the edit. */
export async function writeFolder(
  run: string,
  folder: string,
  twin: FolderTwin,
  violation: Violation,
): Promise<void> {
  cpSync(run, folder, { recursive: true, dereference: true });
  appendAssertion(folder, true);
  const { ops } = JSON.parse(readFileSync(join(run, 'verdict.json'), 'utf8')) as { ops: number };
  let untilWrong = { none: Infinity, early: MARGIN, late: ops - MARGIN }[violation];
  const recent: Op[] = [];
  let index = 0;
  const lines = validOps(run).flatMap((op) => {
    if (op.type === 'invoke') untilWrong--;
    const edited = untilWrong < 0 && twin.edit(op, recent, folder);
    if (edited) untilWrong = Infinity;
    if (recent.push(op) > MARGIN) recent.shift();
    // `report` replays a short simulation until it differs from the history, so its cost would depend on where the edit is.
    // One more nanosecond stops the replay of every twin at the first op.
    return (edited || [op]).map(
      (one) => `${JSON.stringify({ ...one, index: index++, time: one.time + 1 })}\n`,
    );
  });
  await pipeline(lines, createWriteStream(join(folder, 'history.jsonl')));
}
