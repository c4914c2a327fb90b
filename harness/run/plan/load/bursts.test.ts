import { expect, test } from 'vitest';
import type { Generator } from '../../../../workloads/types.ts';
import { GeneratedSource } from './generated-source.ts';

test("operations are generated at the burst rate during each burst, and at the workload's rate between bursts", () => {
  const generator = { next: () => ({ f: 'get' }), final: () => [] } as unknown as Generator;
  const source = new GeneratedSource(generator, 10, undefined, {
    rate: 300,
    after: 1000,
    every: 3000,
    for: 1000,
  });
  const perSecond = Array<number>(6).fill(0);
  for (let now = 0; now < 6000;) {
    const next = source.nextOperation(now, [{ client: 0, process: 0 }])!;
    if ('wait' in next) now += next.wait;
    else perSecond[Math.floor(now / 1000)]!++;
  }
  for (const [second, expected] of [10, 300, 10, 10, 300, 10].entries())
    expect(Math.abs(perSecond[second]! - expected)).toBeLessThanOrEqual(1);
});
