/** The guarantees that a store can give to a session, which is the sequence of operations of one process. */
export const GUARANTEES = ['read-your-writes', 'monotonic-reads', 'causal'] as const;
export type Guarantee = (typeof GUARANTEES)[number];

export function isGuarantee(name: string): name is Guarantee {
  return GUARANTEES.some((guarantee) => guarantee === name);
}

export function byGuarantee<T>(valueOf: (guarantee: Guarantee) => T): Record<Guarantee, T> {
  return {
    'read-your-writes': valueOf('read-your-writes'),
    'monotonic-reads': valueOf('monotonic-reads'),
    causal: valueOf('causal'),
  };
}
