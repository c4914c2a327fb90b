/**
 * Starts the sandbox process inside a container. `container-main.ts` relays its messages over the container's standard
 * streams. The end of the standard input ends the container, so the container cannot outlive the harness.
 */
import { spawn } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { fileURLToPath } from 'node:url';
import { builtModule } from '../../../../platform/node/built.ts';
import type { SandboxEnd, SandboxProcess } from '../../../hosts/definition.ts';
import {
  buildOuterContainerCommand,
  nodeExecutableFor,
  type OuterContainer,
} from '../../../hosts/programs/containers/outer-container.ts';
import { StreamChannel } from '../../../../platform/node/stream-channel.ts';
import type { SandboxStartRequest } from './sandbox-process.ts';

export type MessageToContainer =
  | { readonly start: SandboxStartRequest; readonly cwd: string }
  | { readonly message: unknown };
export type MessageFromContainer = { readonly message: unknown } | { readonly end: SandboxEnd };

/** Variables that name files of this machine, which the container's image does not have. */
const MACHINE_VARIABLES = /^(PATH|HOME|SHELL|LANG|LC_\w+|LD_\w+|DYLD_\w+|NODE_PATH)$/;

export function startContainedSandbox(container: OuterContainer, start: SandboxStartRequest): SandboxProcess {
  const main = fileURLToPath(builtModule(import.meta.url, 'container-main'));
  const paths = { readOnly: start.run.visiblePaths, writable: start.run.folder };
  const [program = '', ...args] = buildOuterContainerCommand(container, paths, [
    nodeExecutableFor(container),
    main,
  ]);
  const client = spawn(program, args, { detached: true });
  const relay = new StreamChannel(client.stdout, client.stdin);
  const post = (message: MessageToContainer): void => relay.postMessage(message);
  const channel = Object.assign(new EventEmitter(), { postMessage: (message: unknown) => post({ message }) });
  let end: SandboxEnd | undefined;
  relay.on('message', (message: MessageFromContainer) => {
    if ('end' in message) end = message.end;
    else channel.emit('message', message.message);
  });
  const variables = Object.entries(start.env).filter(
    ([name]) => name !== 'TMPDIR' && (container.files === 'machine' || !MACHINE_VARIABLES.test(name)),
  );
  post({ start: { ...start, env: Object.fromEntries(variables) }, cwd: process.cwd() });
  const exit = new Promise<string>((resolve) => {
    client.once('error', (error) => resolve(error.message));
    client.once('close', (code, signal) => resolve(`${program} ended with ${signal ?? `exit code ${code}`}`));
  });
  return {
    channel,
    output: [client.stderr],
    whenEnded: exit.then((exitDescription) => end ?? { how: exitDescription, abandoned: undefined }),
    kill: () => void client.stdin.destroy(),
  };
}
