/** One run of a script: starts it, and answers its stand-ins. */
import { closeSync, existsSync, openSync, readSync, realpathSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { errorText } from '../../../../nemesis/holds.ts';
import { CLIENTS, type Endpoint } from '../../../../nemesis/host.ts';
import type { Script, ScriptEnd, ScriptTools } from '../../../../nemesis/procedures/operator.ts';
import { sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { ProgramNode } from '../nodes/program-node.ts';
import { HOOK_FILE } from './bash-hook.ts';
import { SSH_ERROR, type Call } from './call.ts';
import { runChild, type ChildEnd } from './child.ts';
import {
  firstCommandOf,
  labelOf,
  LOCAL_TOOLS,
  matchesCommand,
  parseSshArguments,
  unwrapped,
  type SshRequest,
} from './commands.ts';
import type { Places } from './places.ts';
import { PROCESS_TOOLS, REPLACED_TOOLS } from './stand-ins.ts';

export interface ScriptSetting {
  readonly nodes: ReadonlyMap<NodeId, ProgramNode>;
  /** Returns the host names and the address of a node. */
  readonly namesOf: (node: NodeId) => readonly string[];
  readonly places: Places;
  /** The unit that `systemctl` has first named on each node, which stands for its server. */
  readonly units: Map<NodeId, string>;
}

/** Gives the script pipes, because a socket cannot be opened as `/dev/stderr`. */
const LAUNCHER = `BASH_ENV=${HOOK_FILE} exec "$0" "$@" > >(exec cat) 2> >(exec cat >&2)`;
/** These report their own steps. */
const DELEGATING_PROGRAMS = ['bash', ...REPLACED_TOOLS, ...PROCESS_TOOLS];
const SERVER_VERBS = new Map([
  ['start', [true]],
  ['stop', [false]],
  ['restart', [false, true]],
]);

export class ScriptRun {
  readonly #env: { readonly FAULTLINE_SCRIPT: string };
  readonly #script: Script;
  readonly #tools: ScriptTools;
  readonly #setting: ScriptSetting;
  #cwd = '/';

  constructor(id: string, script: Script, tools: ScriptTools, setting: ScriptSetting) {
    this.#env = { FAULTLINE_SCRIPT: id };
    this.#script = script;
    this.#tools = tools;
    this.#setting = setting;
  }

  async perform(cwd: string): Promise<ScriptEnd> {
    const { path, args } = this.#script;
    const { signal, print } = this.#tools;
    this.#cwd = cwd;
    const wrapper = await this.#setting.places.wrapperFor(CLIENTS, cwd);
    const unfinished = { stdout: '', stderr: '' };
    const end = await runChild(
      { argv: [...wrapper, 'bash', '-c', LAUNCHER, path, ...args], env: this.#env },
      {
        signal,
        onOutput(stream, data) {
          const lines = (unfinished[stream] + data.toString()).split('\n');
          unfinished[stream] = lines.pop()!;
          lines.forEach((line) => print(line));
        },
      },
    );
    for (const rest of Object.values(unfinished)) if (rest !== '') print(rest);
    return end;
  }

  async answer(call: Call, place: Endpoint): Promise<void> {
    const node = this.#setting.nodes.get(place);
    try {
      if (call.tool === 'ssh') call.exit(await this.#ssh(call, place));
      else if (call.tool === 'systemctl') call.exit(await this.#systemctl(call, node));
      else if (call.tool === 'processes') call.print('stdout', node?.serverProcesses.list().join(' ') ?? '');
      else if (node === undefined) await this.#localProgram(call);
      else if (!matchesCommand(this.#script.starts ?? '', call.args)) call.pass();
      else call.exit(await this.#control(call, node.id, [true]));
    } catch (error) {
      this.#tools.fail(errorText(error), this.#lineOf(call));
    }
  }

  #lineOf({ line }: Call): string {
    return line || basename(this.#script.path);
  }

  #nodeNamed(name: string): NodeId | undefined {
    return this.#setting.nodes.keys().find((node) => this.#setting.namesOf(node).includes(name));
  }

  /** Resolves with the exit code of `work`. */
  async #step(
    call: Call,
    argv: readonly string[],
    node: NodeId | undefined,
    work: () => Promise<ChildEnd>,
  ): Promise<number> {
    const label = labelOf(argv, (word) => this.#nodeNamed(word) !== undefined);
    const line = this.#lineOf(call);
    return (await this.#tools.step({ line, label, node, command: call.args.join(' ') }, work)).code;
  }

  async #localProgram(call: Call): Promise<void> {
    const [program = 'true', ...args] = unwrapped(call.args);
    if ([...LOCAL_TOOLS, ...DELEGATING_PROGRAMS].includes(basename(program))) return call.pass();
    if (program.includes('/') && isBashScript(resolve(this.#cwd, program))) return call.pass();

    const words = [...args, ...call.args, call.hosts].join(' ').split(/[^\w.-]+|(?<!\S)-[a-z]/i);
    const node = words.map((word) => this.#nodeNamed(word)).find((one) => one !== undefined);
    const work = async (): Promise<ChildEnd> => ({ code: await call.runProgram(), lastWords: '' });
    call.exit(await this.#step(call, call.args, node, work));
  }

  async #ssh(call: Call, from: Endpoint): Promise<number> {
    const request = parseSshArguments(call.args);
    const { host = '', command, unsupported } = request;
    if (unsupported !== undefined)
      throw new Error(`called \`ssh -${unsupported}\`, but \`ssh\` can only run a command`);
    const node = this.#setting.nodes.get(this.#nodeNamed(host) ?? (host === 'localhost' ? from : ''));
    if (node === undefined) {
      const names = [...this.#setting.nodes.keys()].join(', ');
      return refuse(call, `ssh: Could not resolve hostname ${host}: the nodes are ${names}`).code;
    }
    if (node.container !== undefined)
      throw new Error(`called \`ssh ${host}\`, but \`ssh\` cannot enter a node that runs from an image`);

    return this.#step(call, firstCommandOf(command), node.id, async () => {
      if (!(await this.#tools.awaitLink(from, node.id, request.connectTimeout)))
        return refuse(call, `ssh: connect to host ${host} port 22: Connection timed out`);
      const end = await this.#runOnNode(call, node, request);
      await this.#tools.awaitLink(from, node.id, Infinity);
      return end;
    });
  }

  async #runOnNode(call: Call, node: ProgramNode, { command, readsInput }: SshRequest): Promise<ChildEnd> {
    const { data } = node.description;
    await node.bootIfStopped();
    const wrapper = await this.#setting.places.wrapperFor(node.id, data);
    const hook = this.#script.starts !== undefined && { BASH_ENV: HOOK_FILE };
    const env = { ...this.#env, ...hook, FAULTLINE_LINE: call.line, HOME: data, PATH: searchPathOf(node) };
    const argv = ['bash', ...(command === '' ? [] : ['-c', command])];
    const end = await runChild(node.stepCommand({ argv, env }, wrapper), {
      input: readsInput ? call.readInput() : undefined,
      onOutput: (stream, bytes) => call.print(stream, bytes),
      signal: this.#tools.signal,
    });
    if (await node.hasStrayServer())
      this.#tools.fail(
        `started a server on ${node.id} that Faultline cannot control; name that command in the entry, as in \`starts: '${labelOf(firstCommandOf(command), () => false)}*'\``,
        this.#lineOf(call),
      );
    return end;
  }

  async #systemctl(call: Call, node: ProgramNode | undefined): Promise<number> {
    const [verb = '', ...names] = call.args.filter((word) => !word.startsWith('-'));
    const text = `\`${['systemctl', verb, ...names].join(' ')}\``;
    if (node === undefined) throw new Error(`called ${text} outside a node; call it through \`ssh\``);
    const states = SERVER_VERBS.get(verb);
    if (states === undefined || names.length === 0)
      throw new Error(`called ${text}, but \`systemctl\` can only start, stop and restart a unit`);
    for (const unit of names.map((name) => name.replace(/\.service$/, ''))) {
      const known = this.#setting.units.getOrInsert(node.id, unit);
      if (unit !== known)
        throw new Error(`called ${text}, but ${node.id} has one server, which is the unit ${known}`);
    }
    return this.#control(call, node.id, states);
  }

  async #control(call: Call, node: NodeId, states: readonly boolean[]): Promise<number> {
    try {
      for (const isRunning of states) await this.#tools.setRunning(node, isRunning);
      return 0;
    } catch (error) {
      call.print('stderr', `${errorText(error)}\n`);
      return 1;
    }
  }
}

/** A server's tools often lie beside it, outside `PATH`. */
function searchPathOf({ release: { env, executables } }: ProgramNode): string {
  const usual = (env['PATH'] ?? sandboxEnvironment()['PATH']!).split(':');
  const beside = [...executables.values()].filter(existsSync).map((path) => dirname(realpathSync(path)));
  return [...new Set([...beside.filter((folder) => !usual.includes(folder)), ...usual])].join(':');
}

function refuse(call: Call, message: string): ChildEnd {
  call.print('stderr', `${message}\n`);
  return { code: SSH_ERROR, lastWords: message };
}

function isBashScript(path: string): boolean {
  try {
    const fd = openSync(path, 'r');
    const start = Buffer.alloc(80);
    readSync(fd, start);
    closeSync(fd);
    return /^#!.*\bbash\b/.test(start.toString());
  } catch {
    return false;
  }
}
