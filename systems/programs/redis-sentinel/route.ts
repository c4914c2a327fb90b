/** Finds the master by asking the Sentinels. */
import type { NodeId } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import type { Route } from '../redis/client.ts';
import { sendCommand, findNodeByAddress } from '../redis/probes.ts';
import type { RespValue } from '../wire/resp.ts';

export const SENTINEL_PORT = 26379;

/** Returns the nodes that run a server or a Sentinel. */
export function nodesWithProcess(
  kind: 'redis' | 'sentinel',
  { kinds, nodes }: Pick<ProgramEnv, 'kinds' | 'nodes'>,
): readonly NodeId[] {
  return kinds?.[kind] ?? nodes;
}

/** Returns a Sentinel's information about the master, converted from a flat list of names and values. */
export async function masterInfo(
  env: ProgramEnv,
  node: NodeId,
  group: string,
): Promise<ReadonlyMap<RespValue, RespValue>> {
  const list = (await askSentinel(env, node, ['sentinel', 'master', group])) ?? [];
  return new Map(list.flatMap((name, index) => (index % 2 === 0 ? [[name, list[index + 1]!] as const] : [])));
}

export async function masterAccordingTo(
  env: ProgramEnv,
  node: NodeId,
  group: string,
): Promise<NodeId | undefined> {
  const answer = await askSentinel(env, node, ['sentinel', 'get-master-addr-by-name', group]);
  return answer && findNodeByAddress(env, String(answer[0]), Number(answer[1]));
}

/** Returns undefined unless the reply is a list. */
async function askSentinel(
  env: ProgramEnv,
  node: NodeId,
  words: readonly string[],
): Promise<readonly RespValue[] | undefined> {
  let answer = await sendCommand(env, node, words, SENTINEL_PORT);
  const { login, ...anonymous } = env.reach(node, SENTINEL_PORT);
  // Sentinels often have no password although their servers do, and then they refuse a login.
  if (answer === undefined && login !== undefined)
    answer = await sendCommand({ ...env, reach: () => anonymous }, node, words);
  return Array.isArray(answer) ? answer : undefined;
}

/** Asks a Sentinel for the master and, like real clients, uses that node until it disconnects or refuses. */
export class SentinelRoute implements Route {
  readonly #env: ProgramEnv;
  readonly #group: string;
  /** The search continues after an operation times out, and the next operation gets the result. */
  #master: Promise<NodeId> | undefined;
  #isInFinalReads = false;

  constructor(env: ProgramEnv, group: string) {
    this.#env = env;
    this.#group = group;
  }

  nodeFor(): Promise<NodeId> {
    return (this.#master ??= this.#isInFinalReads ? this.#findLatestMaster() : this.#findMaster());
  }

  forget(): void {
    this.#master = undefined;
  }

  /** A replaced master keeps its role for seconds after a heal, so final reads must not keep using it. */
  beforeFinalRead(): void {
    if (!this.#isInFinalReads) this.forget();
    this.#isInFinalReads = true;
  }

  /** Returns the master of the latest failover that any Sentinel knows. */
  async #findLatestMaster(): Promise<NodeId> {
    const answers = await Promise.all(
      nodesWithProcess('sentinel', this.#env).map(async (node) => ({
        epoch: Number((await masterInfo(this.#env, node, this.#group)).get('config-epoch') ?? -1),
        master: await masterAccordingTo(this.#env, node, this.#group),
      })),
    );
    const latest = answers.sort((a, b) => b.epoch - a.epoch).find(({ master }) => master !== undefined);
    return latest?.master ?? this.#findMaster();
  }

  /** Returns the master named by the first Sentinel that responds. */
  async #findMaster(): Promise<NodeId> {
    const servers = nodesWithProcess('redis', this.#env);
    const nodes = nodesWithProcess('sentinel', this.#env);
    const first = Math.floor(this.#env.random('sentinel') * nodes.length);
    for (const [index] of nodes.entries()) {
      const node = nodes[(first + index) % nodes.length]!;
      const master = await masterAccordingTo(this.#env, node, this.#group);
      if (master !== undefined) return master;
    }
    return servers[first % servers.length]!;
  }
}
