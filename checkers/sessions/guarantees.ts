/** The guarantees that a store can give to a session, which is the sequence of operations of one process. */
export const GUARANTEES = ['read-your-writes', 'monotonic-reads', 'causal'] as const;
export type Guarantee = (typeof GUARANTEES)[number];

/** The checks that are weaker than linearizability, and need no model. */
export const GUARANTEE_CHECKS = [...GUARANTEES, 'regular-register', 'regular-set'] as const;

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
