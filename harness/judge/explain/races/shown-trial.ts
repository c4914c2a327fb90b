/** Finds the requests of the trial that a proof shows. */
import type { RaceProof } from '../../../../checkers/races/proof.ts';
import { REQUEST, type Sent } from '../../../../checkers/races/trials.ts';
import type { Op } from '../../../../history/op.ts';

export interface ShownRequest {
  /** Empty unless it races. */
  readonly label: string;
  readonly step: number;
  readonly differs: boolean;
  /** Has the label, which the histories of 0.6.0 lack. */
  readonly invocation: Op;
  readonly completion: Op;
}

/** Returns them in the order in which they were sent. Of a read that was repeated, returns the last. */
export function requestsOfTrial(history: Iterable<Op>, { trial, rows }: RaceProof): readonly ShownRequest[] {
  const open = new Map<Op['process'], Op>();
  const latest = new Map<string, ShownRequest>();
  for (const op of history) {
    if (op.key !== trial) continue;
    if (op.f === 'trial.ended') break;
    if (op.type === 'invoke' && op.f === REQUEST) open.set(op.process, op);

    const invocation = open.get(op.process);
    if (invocation === undefined || invocation === op) continue;

    const row = rows.find(({ index }) => index === invocation.index);
    const sent = Object(invocation.value) as Sent;
    const label = sent.label ?? row?.label ?? '';
    // Each copy of a burst has a process of its own.
    latest.set(`${sent.step} ${label && op.process}`, {
      label,
      step: sent.step,
      differs: row?.differs === true,
      invocation: { ...invocation, value: { ...sent, ...(label && { label }) } },
      completion: op,
    });
  }
  return [...latest.values()].sort((a, b) => a.invocation.index - b.invocation.index);
}

/** Two users have a label in every step, but a finding is about one step. */
export const racersAmong = (
  requests: readonly ShownRequest[],
  { rows }: RaceProof,
): readonly ShownRequest[] =>
  requests.filter(({ label, step }) => label !== '' && rows.some((row) => row.step === step));
