/** Human-readable descriptions of targets and spans. */
import type { Span, Target } from '../../../nemesis/entry.ts';

export function describeTarget(target: Target): string {
  if (typeof target === 'object' && 'node' in target) return target.node;
  // Node and process names, which end in a digit or contain a dot, take no article.
  if (typeof target === 'object') return /\d$|\./.test(target.role) ? target.role : `the ${target.role}`;
  return {
    one: 'a node',
    minority: 'a minority',
    majority: 'a majority',
    all: 'all nodes',
    leader: 'the leader',
    followers: 'the followers',
    random: 'some nodes',
    trigger: 'the node that reached it',
  }[target];
}

export function describeSpan({ min, max }: Span, text: (value: number) => string): string {
  const signed = (value: number): string => (value < 0 ? `−${text(-value)}` : text(value));
  return min === max ? signed(min) : `${signed(min)}…${signed(max)}`;
}
