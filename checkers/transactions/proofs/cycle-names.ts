/** Names a dependency cycle by the kinds of its steps, following Adya and Elle. */
import { SESSION_EDGE, TIME_EDGE, WRITE_READ, WRITE_WRITE } from '../graph.ts';
import type { AnomalyText } from './anomaly-text.ts';
import { isAntiDependency, type CycleStep } from './cycle-steps.ts';

export function cycleName(
  steps: readonly Pick<CycleStep, 'kind' | 'key'>[],
): Pick<AnomalyText, 'name' | 'adya'> {
  const has = (kind: number): boolean => steps.some((step) => (step.kind & kind) !== 0);
  const [suffix, variant] = has(TIME_EDGE)
    ? [', in real time', '-realtime']
    : has(SESSION_EDGE)
      ? [', within sessions', '-process']
      : ['', ''];
  const anomalyNamed = (name: string, adya: string): Pick<AnomalyText, 'name' | 'adya'> => ({
    name: `${name}${suffix}`,
    adya: `${adya}${variant}`,
  });
  const misses = steps.filter(isAntiDependency);
  if (misses.length === 0)
    return has(WRITE_READ)
      ? anomalyNamed('circular information flow', 'G1c')
      : anomalyNamed('write cycle', 'G0');
  if (misses.length === 1) {
    const isUpdate =
      steps.length === 2 && has(WRITE_WRITE) && steps.every(({ key }) => key === misses[0]!.key);
    if (isUpdate) return anomalyNamed('lost update', 'P4');
    return anomalyNamed(suffix === '' ? 'read skew' : 'stale read', 'G-single');
  }
  const isAdjacent = steps.some(
    (step, at) => isAntiDependency(step) && isAntiDependency(steps[(at + 1) % steps.length]!),
  );
  return anomalyNamed(isAdjacent ? 'write skew' : 'long fork', 'G2-item');
}
