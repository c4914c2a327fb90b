/** The categories of `faultline list`, in output order. */
export const KINDS = [
  'plans',
  'systems',
  'bugs',
  'marks',
  'workloads',
  'faults',
  'shapes',
  'targets',
  'hosts',
  'checks',
  'invariants',
  'models',
  'statements',
] as const;
export type Kind = (typeof KINDS)[number];
