/** Runs the commands of one node on its machine. */
import { join, posix } from 'node:path';
import type { Command } from '../../../../systems/program.ts';
import { CommandError } from '../../../../platform/text/failure-cause.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import type { NodeSandbox } from '../nodes/backend.ts';
import type { NodeMachine } from '../nodes/machine.ts';
import type { Agent } from './agent.ts';
import { RemoteProcess } from './remote-process.ts';
import { RemoteProcesses } from './remote-processes.ts';
import { FollowedFile } from './transfer.ts';

/** The exit status of `timeout` after it has killed its command. */
const TIMEOUT_EXIT_STATUS = 137;

export interface RemoteNodeOptions {
  readonly agent: Agent;
  readonly isRoot: boolean;
  /** Translates the local paths in a text; see `paths.ts`. */
  readonly translate: (text: string) => string;
}

export function createRemoteSandbox({ agent, isRoot, translate }: RemoteNodeOptions): NodeSandbox {
  const remoteProcesses = new RemoteProcesses(agent);
  const parts = new Map<string, RemoteProcesses>();
  const outputs = new Map<string, FollowedFile>();
  const quoted = (text: string): string => shellWord(translate(text));
  const commandLine = ({ argv, env = {} }: Command): string =>
    ['env', ...Object.entries(env).map(([name, value]) => `${name}=${value}`), ...argv].map(quoted).join(' ');

  const machineFor = (processes: RemoteProcesses): NodeMachine => ({
    isRoot,
    async run(argv, { cwd = '.', env = {}, timeout = 0, displayArgv = argv } = {}) {
      const startTime = performance.now();
      const { status, stdout, stderr } = await agent.request(
        `cd ${quoted(cwd)} && exec timeout -s KILL ${timeout / 1000} ${commandLine({ argv, env })}`,
      );
      if (status === 0) return stdout;
      const isLate =
        status === TIMEOUT_EXIT_STATUS && timeout > 0 && performance.now() - startTime >= timeout;
      const exitDescription = isLate ? `timed out after ${timeout / 1000} s` : `exited with code ${status}`;
      const command = elideMiddle(displayArgv.map(shellWord).join(' '));
      throw new CommandError(`\`${command}\` on ${agent.name} ${exitDescription}`, `${stdout}\n${stderr}`);
    },
    async writeFile(path, text) {
      await agent.requestOutput(
        `mkdir -p ${quoted(posix.dirname(path))} && printf %s ${quoted(text)} >${quoted(path)}`,
      );
    },
    spawn({ command, cwd, output = 'output.log', ...options }) {
      const file = join(options.logs, output);
      if (!outputs.has(output)) outputs.set(output, new FollowedFile(agent, output, file));
      const script = `exec >>${output} 2>&1; cd ${quoted(cwd)} && exec ${commandLine(command)}`;
      return new RemoteProcess({
        ...options,
        agent,
        processes,
        script,
        file,
        followedFile: outputs.get(output)!,
      });
    },
  });

  return {
    processes: remoteProcesses,
    machine: machineFor(remoteProcesses),
    namedProcess(name) {
      const processes = parts.getOrInsertComputed(name, () => remoteProcesses.addProcess());
      return { processes, machine: machineFor(processes) };
    },
    commandPrefix: [],
    env: {},
    onSpawned: () => undefined,
  };
}
