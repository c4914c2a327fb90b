/** A system made of what a plan says of a program (`fields.ts`): the same to everything else as one that ships. */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Client, ClientEnv, NodeId, SystemConfig } from '../../systems/contract.ts';
import type {
  Command,
  Executable,
  Program,
  ProgramEnv,
  ProgramNode,
  ProgramSystem,
  RunOn,
} from '../../systems/program.ts';
import { stageEnvironment } from '../hosts/netns/enter.ts';
import { Unprepared } from '../hosts/prepare.ts';
import { locate } from './executables.ts';
import { FUNCTIONS, type ClientFields, type ProgramFields } from './fields.ts';
import { fillIn, type Fillings } from './fillings.ts';
import { HttpClient } from './http-client.ts';
import { Pool } from './line-client.ts';
import { portsOf } from './ports.ts';
import { actOn, isReady, statusOf } from './probes.ts';

const MAX_NODES = 250;

export interface Described extends ProgramFields {
  readonly name: string;
  /** Absolute. */
  readonly folder: string;
  readonly command: readonly string[];
}

/** What a client of these fields can do. */
export function operationsOf(client: ClientFields | undefined): readonly string[] {
  if (client === undefined) return [];
  return client.operations ?? FUNCTIONS.filter((name) => client[name] !== undefined);
}

export function describedSystem(described: Described): ProgramSystem {
  const { name, client = {}, leader = 'leader', marks = {}, folder, command } = described;
  let makeClient: (env: ClientEnv, config: SystemConfig) => Client;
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
    async prepare(_config, load) {
      makeClient = await clientMaker(client, folder, load);
    },
    createClient: (env, config) => makeClient(env, config),
    program: programOf(described),
  };
}

async function clientMaker(
  client: ClientFields,
  folder: string,
  load: (path: string) => PromiseLike<unknown>,
): Promise<(env: ClientEnv, config: SystemConfig) => Client> {
  const { module, program, clients } = client;
  if (program !== undefined) {
    const command = placed(program, folder).map((word) => fillIn(word, { folder }));
    locate(needsOf(command), stageEnvironment()['PATH'] ?? '');
    const pool = new Pool({ command, cwd: folder, isShared: clients === 'shared' });
    return (env: ClientEnv): Client => pool.client(env);
  }
  if (module !== undefined) {
    const { createClient } = (await load(resolve(folder, module))) as { readonly createClient?: unknown };
    if (typeof createClient === 'function')
      return createClient as (env: ClientEnv, config: SystemConfig) => Client;
    throw new Unprepared(`the client's module ${module} exports no function \`createClient\``);
  }
  return (env: ClientEnv): Client => new HttpClient(env, client, client.http ?? 0);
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
  // What is run beside a node is filled in as the command that started it.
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

/** What the words in braces stand for, on one node. */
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

/**
 * A word that names a file beside the plan is that file, wherever the program runs: `./server`, `server.py`. Other
 * words stay as they are, and so does a program that is to be found in PATH.
 */
export function placed(words: readonly string[], folder: string): readonly string[] {
  return words.map((word, index) => {
    const path = resolve(folder, word);
    return word !== '' && (index > 0 || /[./]/.test(word)) && isFile(path) ? path : word;
  });
}

/** No word is too long for that, or too odd: it may be a whole script. */
function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** What has to be installed for a command; nothing for one that is named by its path. */
export function needsOf([program = '']: readonly string[]): readonly Executable[] {
  return program.includes('/') ? [] : [{ name: program, package: program }];
}
