/** Generates small histories for each model by simulating a correct object and altering some results. */
import { ILLEGAL, models } from 'porcupine-ts';
import { CAS_MISMATCH_ERROR, type Op } from '../../../../history/op.ts';
import { createRandom } from '../../../../nemesis/random.ts';
import { modelDomains, type DomainAnswer, type DomainStep } from './model-domains.ts';

const PROCESS_COUNT = 3;
const OPERATION_COUNT = 9;
const COMPLETION_ANSWERS: readonly DomainAnswer[] = [{}, {}, {}, { ok: false }];

interface PendingStep {
  readonly input: DomainStep;
  answer: DomainAnswer | undefined;
}

/** Returns a random history, determined by `seed`. */
export function randomOps(name: string, seed: number): readonly Op[] {
  const { int } = createRandom(seed);
  const world = modelDomains[name]!;
  const answers = ({ f }: DomainStep): readonly DomainAnswer[] => world.answers[f] ?? COMPLETION_ANSWERS;
  const model = models[name]!.make();
  const ops: Op[] = [];
  const doing = new Map<number, PendingStep>();
  const endedProcesses = new Set<number>();
  let state = model.init();
  const record = (process: number, op: Omit<Op, 'index' | 'time' | 'process'>): void => {
    ops.push({ index: ops.length, time: ops.length * 1e7, process, ...op });
  };
  /** Applies an operation with a result that a correct object could return now. */
  const apply = (process: number, one: PendingStep): void => {
    const request = { ...one.input, process };
    const legal = answers(one.input).filter((answer) => model.step(state, request, answer) !== ILLEGAL);
    one.answer = legal[int(Math.max(1, legal.length))] ?? { ok: false };
    const next = model.step(state, request, one.answer);
    if (next !== ILLEGAL) state = next;
  };
  for (let started = 0; started < OPERATION_COUNT || doing.size > 0;) {
    const process = int(PROCESS_COUNT);
    if (endedProcesses.has(process)) {
      if (endedProcesses.size === PROCESS_COUNT) break;
      continue;
    }
    const one = doing.get(process);
    if (one === undefined) {
      if (started >= OPERATION_COUNT) continue;
      started++;
      const { f, value } = world.steps[int(world.steps.length)]!;
      doing.set(process, { input: { f, ...(value !== undefined && { value }) }, answer: undefined });
      record(process, { type: 'invoke', f, ...(value !== undefined && { value }) });
    } else if (one.answer === undefined && int(3) > 0) apply(process, one);
    else {
      doing.delete(process);
      const { f, value } = one.input;
      const request = { f, ...(value !== undefined && { value }) };
      if (int(12) === 0) {
        endedProcesses.add(process);
        record(process, { type: 'info', ...request });
        continue;
      }
      if (one.answer === undefined) apply(process, one);
      const all = answers(one.input);
      const answer = int(5) === 0 ? all[int(all.length)]! : one.answer!;
      if (answer.value !== undefined) record(process, { type: 'ok', ...request, value: answer.value });
      else if (answer.ok !== false) record(process, { type: 'ok', ...request });
      else if (f === 'dequeue' || f === 'pop') record(process, { type: 'ok', f, value: null });
      else record(process, { type: 'fail', ...request, ...(f === 'cas' && { error: CAS_MISMATCH_ERROR }) });
    }
  }
  return ops;
}
