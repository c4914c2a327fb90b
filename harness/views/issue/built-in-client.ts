/** Asks a built-in system what its client and its preparation sent in a run. */
import type { Invocation, SystemTraits } from '../../../systems/contract.ts';
import { isProgram, type ProgramEnv, type ProgramSystem } from '../../../systems/program.ts';
import type { Call, PreparationStep, Transcriber } from '../../../systems/programs/kit/transcript.ts';
import { workloadOf } from '../../../workloads/index.ts';
import { objectTypeResolver } from '../../../workloads/object-type.ts';
import { generatesLoad, type Workload } from '../../../workloads/types.ts';
import { isSystemPath } from '../../hosts/system-path.ts';
import type { Plan } from '../../plan/index.ts';
import { planTopology } from '../../plan/node-names.ts';
import { definesClient } from '../../plan/system/fields/fields.ts';
import type { Cluster } from './cluster.ts';
import { nodeOf, type Operation } from './course.ts';

/** Returns undefined for a module, which a report does not load, and for a workload that changes requests as it goes. */
export function builtInWorkloadOf({ workload: fields }: Plan): Workload | undefined {
  const workload = fields.own === undefined && isSystemPath(fields.name) ? undefined : workloadOf(fields);
  return workload && generatesLoad(workload) && !workload.clientWrapper ? workload : undefined;
}

export class BuiltInClient {
  readonly #plan: Plan;
  readonly #transcript: ProgramSystem['transcript'];
  readonly #env: ProgramEnv;
  readonly #startsServers: boolean;

  constructor(plan: Plan, system: SystemTraits, version: string | undefined, cluster: Cluster | undefined) {
    const { clientNodes, kinds } = planTopology(plan);
    const { login, tls } = plan.system.extension ?? {};
    this.#plan = plan;
    this.#transcript = isProgram(system) && !login && !tls ? system.transcript : undefined;
    this.#startsServers = cluster !== undefined;
    this.#env = {
      nodes: clientNodes,
      kinds,
      reach: (node, port) => ({ host: cluster?.addressOf(node) ?? node, port }),
      versionOf: () => version,
      now: () => 0,
      random() {
        throw new Error('the history does not record what a client has drawn');
      },
    } satisfies Partial<ProgramEnv> as unknown as ProgramEnv;
  }

  preparation(): readonly PreparationStep[] | undefined {
    return this.#startsServers
      ? this.#transcript?.preparation(this.#env, this.#plan.system.options)
      : undefined;
  }

  /** Leaves out the operations that have no commands. */
  async callsOf(operations: readonly Operation[]): Promise<ReadonlyMap<Operation, readonly Call[]>> {
    const { system, workload: fields } = this.#plan;
    const transcript = this.#transcript;
    const found = new Map<Operation, readonly Call[]>();
    const workload = builtInWorkloadOf(this.#plan);
    if (!transcript || !workload || definesClient(system.extension?.client)) return found;

    const objectOf = objectTypeResolver(workload);
    const clients = new Map<unknown, Transcriber>();
    for (const operation of operations) {
      const { invocation, isFinal } = operation;
      const sent = workload.toClient(invocation as Invocation);
      const object = objectOf(sent);
      const node = nodeOf(operation) ?? this.#env.nodes[0]!;
      const transcribe = clients.getOrInsertComputed(invocation.process, () =>
        transcript.client(this.#env, system.options),
      );
      const calls = await transcribe(
        { ...sent, node, ...(object && { object }), ...(isFinal && { final: true }) },
        fields.opTimeout,
      ).catch(() => undefined);
      if (calls?.length) found.set(operation, calls);
    }
    return found;
  }
}
