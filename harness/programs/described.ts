/** Builds a system from a plan's program fields (`fields.ts`), with the same interface as a built-in system. */
import type { NodeId } from '../../systems/contract.ts';
import type {
  Command,
  Program,
  ProgramEnv,
  ProgramNode,
  ProgramSystem,
  RunOn,
} from '../../systems/program.ts';
import { sandboxEnvironment } from '../hosts/sandbox/enter.ts';
import { operationsOf, prepareClients } from './clients/index.ts';
import type { CreateClient } from './clients/module-client.ts';
import { locate, needsOf, placed } from '../hosts/executables.ts';
import type { ProgramFields } from './fields.ts';
import { fillIn, type Fillings } from './fillings.ts';
import { portsOf } from './ports.ts';
import { actOn, isReady, statusOf } from './probes.ts';

const MAX_NODES = 250;

export interface Described extends ProgramFields {
  readonly name: string;
  /** An absolute path. */
  readonly folder: string;
  readonly command: readonly string[];
}

export function describedSystem(described: Described): ProgramSystem {
  const { name, client = {}, leader = 'leader', marks = {}, folder, command } = described;
  let createClient: CreateClient;
  return {
    name,
    about: `a program of your own: ${command.join(' ')}`,
    roles: [leader],
    leaderRole: leader,
    nodes: { default: 3, min: 1, max: MAX_NODES },
    operations: operationsOf(client),
    bugs: {},
    options: {},
    marks: Object.fromEntries(
      Object.entries(marks).map(([mark, shown]) => [mark, `its output says ${shown}`]),
    ),
    async prepare() {
      locateProbes(described);
      createClient = await prepareClients(client, folder);
    },
    createClient: (env, config) => createClient(env, config),
    program: programOf(described),
  };
}

/** Throws if the command of a probe is not in PATH. Otherwise the nodes would merely seem not to answer. */
function locateProbes({ command, ready, status, env, folder }: Described): void {
  if (env?.['PATH'] !== undefined) return;
  const needs = [ready, status].flatMap((probe) =>
    probe?.command ? needsOf(placed(probe.command, folder)) : [],
  );
  // The host locates the node's own executable, which `system.program` can replace.
  const others = needs.filter(({ name }) => name !== command[0] && !name.includes('{'));
  locate(others, sandboxEnvironment()['PATH'] ?? '');
}

function programOf(described: Described): Program {
  const { command, env, files, setup, user, stop, marks, status, ready, folder, actions = {} } = described;
  const all = (words: readonly string[], node: ProgramNode): string[] => {
    const fillings = fillingsFor(node, described);
    return placed(words, folder).map((word) => fillIn(word, fillings));
  };
  const texts = (
    given: { readonly [name: string]: string } = {},
    node: ProgramNode,
  ): Record<string, string> => {
    const fillings = fillingsFor(node, described);
    return Object.fromEntries(Object.entries(given).map(([name, text]) => [name, fillIn(text, fillings)]));
  };
  // Probe and action commands get the same placeholder values as the command that started their node.
  const started = new Map<NodeId, ProgramNode>();
  const beside =
    (runOn: RunOn): RunOn =>
    (id, { argv }) => {
      const node = started.get(id);
      return runOn(id, node ? { argv: all(argv, node), env: texts(env, node) } : { argv });
    };
  return {
    needs: needsOf(placed(command, folder)),
    command: (node): Command => {
      started.set(node.id, node);
      return { argv: all(command, node), env: texts(env, node) };
    },
    ...(files && { files: (node: ProgramNode) => texts(files, node) }),
    ...(setup && {
      setup: async (node: ProgramNode, run: (command: Command) => Promise<string>) => {
        await run({ argv: all(setup, node), env: texts(env, node) });
      },
    }),
    ...(user && { user }),
    ...(stop && { stop }),
    ports: portsOf(described),
    ...(marks && { shows: marks }),
    actions: Object.fromEntries(
      Object.entries(actions).map(([name, action]) => [
        name,
        {
          about: action.http ?? action.command?.join(' ') ?? '',
          run: (env: ProgramEnv, node: NodeId, runOn: RunOn) => actOn(action, env, node, beside(runOn)),
        },
      ]),
    ),
    isReadyAfterRestart: ready !== undefined,
    ...(ready?.log && { says: ready.log }),
    ...(ready?.within && { within: ready.within }),
    ready: async (env, nodes, runOn) => {
      const answers = await Promise.all(nodes.map((node) => isReady(described, env, node, beside(runOn))));
      return answers.every((answer) => answer);
    },
    ...(status && {
      status: (env: ProgramEnv, node: NodeId, runOn: RunOn) => statusOf(described, env, node, beside(runOn)),
    }),
  };
}

/** Returns the placeholder values for one node. */
function fillingsFor(node: ProgramNode, { lists = {}, folder }: Described): Fillings {
  const about = (id: NodeId): Fillings => {
    const host = node.at(id, 0).replace(/:0$/, '');
    return { node: id, number: String(node.nodes.indexOf(id) + 1), host, ip: node.addressOf(id) };
  };
  const own = { ...about(node.id), ip: node.address, data: node.data, folder };
  const made = Object.entries(lists).map(([name, { of, each, join }]) => {
    const named = node.nodes.filter((id) => of === 'all' || id !== node.id);
    return [name, named.map((id) => fillIn(each, { ...own, ...about(id) })).join(join)];
  });
  return { ...own, ...(Object.fromEntries(made) as Fillings) };
}
