/** How long the end of a run waited in vain for missing work. Times are in ms. */
export type Waited = {
  readonly total: number;
  /** The last part of `total`, in which the missing work did not shrink. */
  readonly idle: number;
  readonly isVirtual: boolean;
};

/** Progress within this many ms of the end means that `settle` has cut the wait short. */
const RECENT_MS = 2000;

const seconds = (ms: number): string =>
  `${ms < 10_000 ? Number((ms / 1000).toFixed(1)) : Math.round(ms / 1000)} s`;

export const formatWait = ({ total, isVirtual }: Omit<Waited, 'idle'>): string =>
  `${seconds(total)}${isVirtual ? ' of virtual time' : ''}`;

export const isStillProgressing = ({ total, idle }: Waited): boolean => idle < Math.min(RECENT_MS, total / 2);

function waitedInVain(waited: Waited): string {
  const { total, idle } = waited;
  if (isStillProgressing(waited))
    return `The run waited ${formatWait(waited)}, and the system was still making progress`;

  const progress = seconds(idle) === seconds(total) ? '' : `, the last ${seconds(idle)}`;
  return `The run waited ${formatWait(waited)}${progress} without progress`;
}

export function waitSentence(waited: Waited): string {
  const minutes = Math.ceil(waited.total / 60_000 - 0.1) * 10 || 2;
  return `${waitedInVain(waited)}; if the system needs longer, for example to deliver a job again, set \`settle\` to more than that: --set settle=${minutes}m.`;
}

/** The rows of a rule may be work that was done twice, which no wait repairs. */
export function ruleWaitSentence(waited: Waited): string {
  return `${waitedInVain(waited)}; a longer \`settle\` helps only if these rows are unfinished work.`;
}
