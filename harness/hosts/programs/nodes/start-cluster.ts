/** The first start of a system: starts the nodes in order, waits until they form a cluster, and runs the plan's `prepare`. */
import { errorText } from '../../../../nemesis/holds.ts';
import { ProgramSetupError } from '../../../../platform/node/setup-error.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { ProgramEnv, RunOn } from '../../../../systems/program.ts';
import type { Host } from '../../host.ts';
import { COPY_PART, startupSteps } from './cluster-copy.ts';
import { awaitSavedShape, saveShape } from './cluster-shape.ts';
import type { ProgramHostOptions } from './host-options.ts';
import type { ProgramNode } from './program-node.ts';
import type { Readiness } from './readiness.ts';
import { startInOrder } from './start-order.ts';

interface Cluster {
  readonly host: Host;
  readonly nodes: readonly ProgramNode[];
  readonly readiness: Readiness;
  readonly env: ProgramEnv;
  readonly clientNodes: readonly NodeId[];
  readonly runOn: RunOn;
  readonly runJob: (name: string) => Promise<void>;
}

export async function startCluster(
  {
    system: { program, leaderRole },
    topology,
    directory,
    onCaveat,
    options,
    copy,
    runStartupPhase = (_phase, _host, work) => work(),
  }: ProgramHostOptions,
  { host, nodes, readiness, env, clientNodes, runOn, runJob }: Cluster,
): Promise<void> {
  if (copy?.kind === 'save' && copy.isOfDependencies === true) {
    for (const node of nodes) if (node.program.dependency !== undefined) await node.setUp();
    return;
  }

  const steps = startupSteps(program, copy);
  const whileAlive = async (step: Promise<void> | undefined): Promise<void> =>
    step &&
    readiness.awaitWhileAlive(
      step.catch((error: unknown) => {
        throw new ProgramSetupError(errorText(error));
      }),
      nodes,
    );
  await runStartupPhase('forming', host, async () => {
    await startInOrder(program, nodes, readiness, runJob);
    if (steps.settle) await whileAlive(program.settle?.(env, runOn, options));
    await readiness.awaitAtStart(nodes);
  });

  if (steps.prepare && program.prepare !== undefined)
    await runStartupPhase('preparing', host, () =>
      whileAlive(program.prepare?.({ ...env, nodes: clientNodes }, runOn, options)),
    );

  // If `prepare` runs after the copy, it forms the cluster itself.
  if (copy !== undefined && copy.isOfDependencies !== true && program.copied === undefined) {
    const kinds = Object.values(topology?.kinds ?? {});
    const cluster = { host, kinds: kinds.length > 0 ? kinds : [host.nodes], leaderRole };
    if (copy.kind === 'save') await whileAlive(saveShape(cluster, directory));
    else await whileAlive(awaitCopy(cluster, copy.nodes));
  }

  async function awaitCopy(cluster: Parameters<typeof awaitSavedShape>[0], saved: string): Promise<void> {
    await program.awaitPrepared?.({ ...env, nodes: clientNodes }, runOn);
    const reason = await awaitSavedShape(cluster, saved);
    if (reason !== undefined)
      onCaveat?.({
        check: 'host',
        stance: 'scope',
        cause: 'host-limit',
        part: COPY_PART,
        reason,
        remedy: 'set `fromCopy: false`',
      });
  }

  readiness.checkRunning(nodes);
  if (copy?.kind === 'save') await Promise.all(nodes.map((node) => node.shutdown()));
}
