/**
 * Compares all algorithms with each other on histories too large for brute force: those of a correct store, and
 * mutations of them. The algorithms share no search code, so a verdict on which they agree is very likely right.
 *
 * @module-tag drawn
 */
import { describe, expect, test } from 'vitest';
import { checkOperations } from './check.ts';
import type { Verdict } from './model.ts';
import { kv } from './models/kv.ts';
import { online } from './online/online.ts';
import { caseCount } from './testing/draws.ts';
import { mutate, MUTATION_NAMES } from './testing/mutate.ts';
import { eventsOf } from './testing/events.ts';
import { Random } from './testing/random.ts';
import { simulate, type KvOperation, type SimulationSettings } from './testing/simulate.ts';

const SEEDS = 2 * caseCount(80);
const OPERATION_MIXES = [
  { get: 5, put: 3, cas: 2, append: 0, delete: 0 },
  { get: 4, put: 2, cas: 3, append: 0, delete: 1 },
  { get: 4, put: 1, cas: 0, append: 3, delete: 0 },
];

function simulationSettingsForSeed(seed: number): SimulationSettings {
  return {
    seed,
    operations: 30 + (seed % 170),
    clients: 2 + (seed % 6),
    keys: 1,
    weights: OPERATION_MIXES[seed % 3]!,
    unknownOutcomeShare: [0, 0.05, 0.15][(seed >> 2) % 3]!,
    ...(seed % 5 === 0 && { values: 4 }),
  };
}

type VerdictsByAlgorithm = Readonly<Record<'auto' | 'zones' | 'jit' | 'general' | 'online', Verdict>>;

function verdictsOf(history: readonly KvOperation[]): VerdictsByAlgorithm {
  const verdictBy = (algorithm: 'auto' | 'zones' | 'jit' | 'general'): Verdict =>
    checkOperations(kv(), history, { algorithm, timeout: algorithm === 'general' ? 300 : 20_000 }).verdict;
  const checker = online(kv());
  for (const event of eventsOf(history)) checker.push(event);
  return {
    auto: verdictBy('auto'),
    zones: verdictBy('zones'),
    jit: verdictBy('jit'),
    general: verdictBy('general'),
    online: checker.verdict().verdict,
  };
}

describe.each(['none', ...MUTATION_NAMES] as const)('mutation: %s', (change) => {
  test('all linearizability algorithms that reach a verdict on a mutated history agree', () => {
    const decided = { auto: 0, zones: 0, jit: 0, general: 0, online: 0 };
    const verdicts = { valid: 0, invalid: 0, unknown: 0 };
    for (let seed = 1; seed <= SEEDS; seed++) {
      const valid = simulate(simulationSettingsForSeed(seed));
      const history = change === 'none' ? valid : mutate(valid, change, new Random(seed));
      const verdictByAlgorithm = verdictsOf(history);
      verdicts[verdictByAlgorithm.auto]++;
      if (change === 'none') expect(verdictByAlgorithm.auto, `seed ${seed}`).toBe('valid');
      for (const name of Object.keys(decided) as (keyof VerdictsByAlgorithm)[]) {
        if (verdictByAlgorithm[name] === 'unknown') continue;
        decided[name]++;
        expect(verdictByAlgorithm[name], `seed ${seed}: ${JSON.stringify(verdictByAlgorithm)}`).toBe(
          verdictByAlgorithm.auto,
        );
      }
    }
    // Require each algorithm to decide enough histories, or the comparison would prove nothing.
    expect(decided).toMatchObject({ auto: SEEDS, jit: SEEDS });
    expect(decided.online).toBeGreaterThan(SEEDS * 0.75);
    expect(decided.zones).toBeGreaterThan(SEEDS / 4);
    expect(decided.general).toBeGreaterThan(SEEDS / 3);
    if (change !== 'none') expect(Math.min(verdicts.valid, verdicts.invalid)).toBeGreaterThan(0);
  });
});
