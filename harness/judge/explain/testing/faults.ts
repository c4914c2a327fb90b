/** Adds random nodes and faults to a history, and verifies the sentences about faults. */
import type { Op } from '../../../../history/op.ts';
import { createRandom } from '../../../../nemesis/random.ts';
import { secondsOf, type SentenceCheck } from './records.ts';

const FAULTS = ['crash', 'crash', 'power-loss', 'shutdown', 'partition', 'pause', 'do'];

/** Returns the history with a node on each completion and one lane of slow faults. Ops stay 10 ms apart. */
export function withFaults(ops: readonly Op[], seed: number): readonly Op[] {
  const { int } = createRandom(seed + 1_000_003);
  const node = (): string => `n${1 + int(2)}`;
  const all: Omit<Op, 'index' | 'time'>[] = [];
  let pending: Omit<Op, 'index' | 'time'>[] = [];
  const nextFault = (): typeof pending => {
    const name = FAULTS[int(FAULTS.length)]!;
    const target = node();
    const process = 'nemesis-0';
    const description = name === 'do' ? `compact on ${target}` : target;
    const loses = name === 'power-loss' || (name === 'crash' && int(3) === 0) ? 'unsynced' : 'nothing';
    const evidence = { lost: { [target]: { loses } } };
    return [
      { process, type: 'invoke', f: `${name}.start` },
      {
        process,
        type: 'ok',
        f: `${name}.start`,
        value: int(8) === 0 ? { skipped: 'no' } : { targets: [target], about: description },
      },
      { process, type: 'invoke', f: `${name}.stop` },
      { process, type: 'ok', f: `${name}.stop`, value: { observed: true, evidence } },
    ];
  };
  for (const op of ops) {
    while (int(3) === 0) {
      if (pending.length === 0) pending = nextFault();
      const step = pending.shift()!;
      if (JSON.stringify(step).includes('skipped')) pending = [];
      all.push(step);
    }
    all.push(op.type === 'invoke' || typeof op.process !== 'number' ? op : { ...op, node: node() });
  }
  return all.map((op, index) => ({ ...op, index, time: (index + 1) * 1e7 }));
}

export interface FaultContext {
  readonly ops: readonly Op[];
  /** Index of the completion that revealed the violation. */
  readonly violationIndex: number;
}

/** Returns whether this fault on `node` became active at `from`, before the violation, and was stopped at `until`. */
function wasActive(
  name: string,
  node: string,
  from: string,
  until: string | undefined,
  context: FaultContext,
): boolean {
  const { ops, violationIndex } = context;
  const start = ops.find((op) => op.f === `${name}.start` && op.type === 'ok' && secondsOf(op) === from);
  if (
    start === undefined ||
    start.index > violationIndex ||
    !JSON.stringify(start.value).includes(`["${node}"]`)
  )
    return false;
  const stop = ops.find((op) => op.index > start.index && op.f === `${name}.stop`);
  return name === 'do' || (stop && secondsOf(stop)) === until;
}

const NODE_PREFIX = String.raw`^(n\d)(?:, which gave this answer,)?`;

export const FAULT_CLAIMS: readonly SentenceCheck<FaultContext>[] = [
  [
    new RegExp(
      String.raw`${NODE_PREFIX} had (been killed|lost power|been shut down) by (\S+) s(?: and was started again at (\S+) s)?\.$`,
    ),
    ([node, phrase, from, until], context) => {
      const start = context.ops.find((op) => secondsOf(op) === from)!;
      const end = context.ops.find(
        (op) => op.index > start.index && op.f.endsWith('.stop') && op.type === 'ok',
      );
      const name = start.f.replace('.start', '');
      const crash = JSON.stringify(end?.value ?? null).includes('unsynced') ? 'lost power' : 'been killed';
      const expected = { crash, 'power-loss': 'lost power', shutdown: 'been shut down' }[name];
      return phrase === expected && wasActive(name, node!, from!, until, context);
    },
  ],
  [
    new RegExp(String.raw`${NODE_PREFIX} was (paused|cut off) from (\S+) s (?:on|to (\S+) s)\.$`),
    ([node, state, from, until], context) =>
      wasActive(state === 'paused' ? 'pause' : 'partition', node!, from!, until, context),
  ],
  [
    new RegExp(String.raw`${NODE_PREFIX} had run the action compact by (\S+) s\.$`),
    ([node, from], context) => wasActive('do', node!, from!, undefined, context),
  ],
  [
    /^(n\d), which gave this answer,/,
    ([node], { ops, violationIndex }) => ops[violationIndex]!.node === node,
  ],
  [
    /^The same period had (\d+) more faults?\.$/,
    ([count], { ops, violationIndex }) =>
      ops.filter(({ f, type, index }) => f.endsWith('.start') && type === 'ok' && index < violationIndex)
        .length >=
      Number(count) + 1,
  ],
];
