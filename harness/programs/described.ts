/** Builds a system from a plan's program fields (`fields.ts`), with the same interface as a built-in system. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { NodeId } from '../../systems/contract.ts';
import type {
  Command,
  Executable,
  Program,
  ProgramEnv,
  ProgramNode,
  ProgramSystem,
  RunOn,
} from '../../systems/program.ts';
import { operationsOf, prepareClients } from './clients/index.ts';
import type { CreateClient } from './clients/module-client.ts';
import { needsOf, placed } from '../hosts/executables.ts';
import { Unprepared } from '../hosts/prepare.ts';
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
      checkProbeFiles(described);
      createClient = await prepareClients(client, folder);
    },
    createClient: (env, config) => createClient(env, config),
    program: programOf(described),
  };
}

/** Throws if a probe's command is a path that does not exist, because nodes would then seem not to answer. */
function checkProbeFiles({ ready, status, setup, files = {}, folder }: Described): void {
  for (const [path = ''] of [ready?.command ?? [], status?.command ?? []]) {
    // `setup` or `files` may put the command into the data folder, which is its working directory.
    const mayBeMade = setup !== undefined || Object.keys(files).some((file) => path.endsWith(file));
    if (!path.includes('/') || path.includes('{') || mayBeMade || existsSync(resolve(folder, path))) continue;
    throw new Unprepared(
      `the probe command ${path} does not exist; a relative path starts at the plan's folder`,
    );
  }
}

/** Programs that run the user's code and belong to no release of it. */
const INTERPRETER = /^(env|(ba|da|z)?sh|python[\d.]*|node|deno|bun|java|ruby|perl|php|dotnet|erl|elixir)$/;

/** Returns the node's executable, followed by those of its probes. Without a probe's, nodes would seem not to answer. */
function executablesOf({ command, ready, status, env, version, folder }: Described): readonly Executable[] {
  const nameOf = (words: readonly string[]): string => fillIn(placed(words, folder)[0] ?? '', { folder });
  const name = nameOf(command);
  if (name.includes('{')) return [];
  const probes = env?.['PATH'] === undefined ? [ready?.command, status?.command] : [];
  const needs: readonly Executable[] = [
    {
      name,
      isTool: INTERPRETER.test(name),
      version: version === undefined && !/^(env|(ba|da|z)?sh)$/.test(name),
    },
    ...(version === undefined ? [] : [{ name: nameOf(version), version: placed(version, folder).slice(1) }]),
    ...probes
      .flatMap((probe) => (probe ? needsOf([nameOf(probe)]) : []))
      .map((need) => ({ ...need, isTool: true })),
  ];
  const byName = new Map<string, Executable>();
  for (const need of needs.filter((one) => !one.name.includes('{'))) {
    const earlier = byName.get(need.name);
    byName.set(need.name, { ...need, ...earlier, ...(need.version && { version: need.version }) });
  }
  return [...byName.values()];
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
    needs: executablesOf(described),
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
