/** Translates a plan into what its host needs to set up a sandbox. Both the harness and the sandbox process use it. */
import { dirname } from 'node:path';
import { codeFolder } from '../../../../platform/node/built.ts';
import { mountedHostPaths } from '../../../plan/system/compose/launches.ts';
import type { SandboxRun, SandboxStart } from '../../../hosts/definition.ts';
import { canHoldThreads, holdOptionsOf } from '../../../plan/schema/holds-field.ts';
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import { nodeNames, planTopology, type Plan } from '../../../plan/index.ts';
import { workingDirectoriesOf } from '../../../plan/system/described.ts';
import { faultsOfProcedures, procedureModulesOf } from '../../../plan/procedures.ts';
import { startupEntries } from '../../../plan/schema/startup-field.ts';
import type { RunOptions } from '../executor.ts';
import { deriveStreamSeed } from '../seeds.ts';

/** Returns how the plan's sandbox starts. */
export function sandboxStartForPlan(plan: Plan): SandboxStart {
  const { start } = resolveExecutionMode(plan);
  if (start.kind !== 'sandbox') throw new Error(`host ${plan.host} has no sandbox`);
  return start;
}

export function buildSandboxRun(
  plan: Plan,
  folder: string,
  { schedule = [], copy, coverage }: Pick<RunOptions, 'schedule' | 'copy' | 'coverage'> = {},
): SandboxRun {
  const { system, workload } = plan;
  // In a replay, include the plan's faults too: they determine what a crash loses even if they never started.
  const planned = [
    ...plan.nemesis,
    ...startupEntries(plan.startup),
    ...[...(plan.schedule ?? []), ...schedule].map(({ effect }) => effect),
  ];
  const faults = [...planned, ...faultsOfProcedures(planned, plan.host)];
  const planPaths = [
    ...procedureModulesOf(plan).map((module) => dirname(module)),
    system.name,
    system.program,
    system.bin,
    (system.described ?? system.extension)?.folder,
    workload.name,
    copy?.kind === 'restore' ? copy.nodes : undefined,
  ];
  const harnessPaths = [folder, process.cwd(), process.execPath, codeFolder()];
  return {
    nodes: nodeNames(plan),
    identities: { ...kindAliasesOf(plan), ...system.launches?.identities },
    folder,
    seeds: {
      nodes: deriveStreamSeed(plan, 'nodes', 'nodes'),
      network: deriveStreamSeed(plan, 'network', 'network'),
    },
    branches: plan.branches,
    cpus: plan.cpus,
    holds: canHoldThreads(plan.host) ? holdOptionsOf(plan) : undefined,
    coverage,
    faults,
    visiblePaths: [
      ...harnessPaths,
      ...planPaths.flatMap((path) => path ?? []),
      ...workingDirectoriesOf(system.described),
      ...listUpgradeFolders(faults),
      ...mountedHostPaths(system.launches),
    ],
  };
}

/** The only node of a kind that the plan describes is also reachable by the kind's name. */
function kindAliasesOf(plan: Plan): SandboxRun['identities'] {
  const kinds = plan.system.described === undefined ? [] : Object.entries(planTopology(plan).kinds);
  return Object.fromEntries(
    kinds.flatMap(([kind, [node, ...others]]) =>
      others.length === 0 && node !== kind ? [[node, { aliases: [kind] }]] : [],
    ),
  );
}

/** Returns the folders of the releases that the faults upgrade to. */
export function listUpgradeFolders(faults: SandboxRun['faults']): readonly string[] {
  return faults.flatMap((one) => (one.fault === 'upgrade' && 'to' in one ? [String(one.to)] : []));
}
