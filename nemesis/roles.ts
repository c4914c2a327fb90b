/** Replaces the roles that a scheduled fault names, such as `leader`, by the nodes that have them when it starts. */
import { owningNodeId } from './among.ts';
import { describeCut } from './cut.ts';
import type { ResolveEffectResult } from './fault.ts';
import type { Effect } from './faults/index.ts';
import { cutSuffix } from './faults/partition.ts';
import { CLIENTS, type NemesisHost } from './host.ts';
import { resolveTarget, type TargetOptions } from './targets.ts';
import { plural } from '../history/wording.ts';

export function rolesIn(effect: Effect, { nodes }: Pick<NemesisHost, 'nodes'>): readonly string[] {
  const names =
    'links' in effect
      ? effect.links.flatMap(({ from, to }) => [from, to])
      : 'nodes' in effect
        ? effect.nodes
        : [];
  return [...new Set(names)].filter(
    (name) => name !== CLIENTS && !/^n\d+$/.test(name) && !nodes.includes(owningNodeId(name)),
  );
}

export async function resolveRoles(
  effect: Effect,
  options: TargetOptions,
): Promise<ResolveEffectResult<Effect>> {
  const holders = new Map<string, readonly string[]>();
  for (const role of rolesIn(effect, options.host)) {
    const target = await resolveTarget(role === 'leader' || role === 'followers' ? role : { role }, options);
    if ('skipped' in target) return target;
    holders.set(role, target.nodes);
  }
  if (options.signal.aborted) return { skipped: 'the run was over', code: 'run-over' };
  const nodesOf = (name: string): readonly string[] => holders.get(name) ?? [name];
  if ('links' in effect) {
    const pairs = effect.links.flatMap((link) =>
      nodesOf(link.from).flatMap((from) => nodesOf(link.to).map((to) => ({ from, to }))),
    );
    const links = [...new Map(pairs.map((link) => [`${link.from} ${link.to}`, link])).values()].filter(
      ({ from, to }) => from !== to,
    );
    if (links.length === 0) return { skipped: 'both ends of its links are the same node' };
    if (effect.fault === 'partition') {
      const { isolated, about } = describeCut(links);
      return { effect: { ...effect, isolated, about: about + cutSuffix(effect), links } };
    }
    return {
      effect: { ...effect, links, about: effect.about.replace(/^\d+ links?/, plural(links.length, 'link')) },
    };
  }
  if (!('nodes' in effect)) return { effect };
  const named = {
    nodes: [...new Set(effect.nodes.flatMap(nodesOf))],
    about: effect.about.split(' ').flatMap(nodesOf).join(' '),
  };
  if (effect.fault !== 'clock') return { effect: { ...effect, ...named } };
  const skews = Object.entries(effect.skews).flatMap(([name, skew]) =>
    nodesOf(name).map((node) => [node, skew] as const),
  );
  return { effect: { ...effect, ...named, skews: Object.fromEntries(skews) } };
}
