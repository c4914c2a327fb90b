/** The places in which a script's commands run: beside the clients, and on each node. Each has its own copy of the machine's files. */
import { once } from 'node:events';
import { chmodSync, mkdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { CLIENTS, type Endpoint } from '../../../../nemesis/host.ts';
import { copiedRootWrapper, createCopiedRoot } from '../../../../platform/sandbox/copied-root.ts';
import { sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import type { ContainerSupport } from '../containers/containers.ts';
import { bindMount } from '../netns/mounts.ts';
import { BASH_HOOK, HOOK_FILE } from './bash-hook.ts';
import { Call } from './call.ts';
import {
  PROCESS_TOOLS,
  REPLACED_TOOLS,
  SOCKET_FILE,
  STAND_IN_FOLDER,
  STAND_IN_PROGRAM,
} from './stand-ins.ts';

export interface PlacesOptions {
  readonly support: ContainerSupport;
  /** Paths that a script may use. */
  readonly needed: readonly string[];
  readonly onCall: (call: Call, place: Endpoint) => void;
}

export class Places {
  readonly #options: PlacesOptions;
  readonly #roots = new Map<Endpoint, Promise<string>>();
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();

  constructor(options: PlacesOptions) {
    this.#options = options;
  }

  /** Returns the words to put before a command so that it runs in this place. On a node, `cwd` is the data folder. */
  async wrapperFor(place: Endpoint, cwd: string): Promise<readonly string[]> {
    const data = place === CLIENTS ? undefined : cwd;
    const root = await this.#roots.getOrInsertComputed(place, () => this.#create(place, data));
    // A power loss replaces the disk.
    if (data !== undefined && deviceOf(data) !== deviceOf(root + data)) await bindMount(data, root + data);
    return copiedRootWrapper(root, cwd);
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #create(place: Endpoint, data: string | undefined): Promise<string> {
    const { support, needed, onCall } = this.#options;
    const privateFolder = dirname(support.folder);
    const folder = join(privateFolder, '.scripts', place);
    const tools = join(folder, 'root', STAND_IN_FOLDER);
    const program = join(tools, 'step');
    mkdirSync(tools, { recursive: true });
    writeFileSync(program, STAND_IN_PROGRAM);
    for (const tool of [...REPLACED_TOOLS, ...PROCESS_TOOLS]) symlinkSync('step', join(tools, tool));
    writeFileSync(join(folder, 'root', HOOK_FILE), BASH_HOOK);
    for (const path of [dirname(tools), tools, program, join(folder, 'root', HOOK_FILE)])
      chmodSync(path, 0o755);

    const root = await createCopiedRoot({
      folder,
      privateFolder,
      needed: [...needed, ...sandboxEnvironment()['PATH']!.split(':')],
      shared: [...support.requiredFolders, ...(data === undefined ? [] : [data])],
      replacements: REPLACED_TOOLS.map((tool) => [program, `/usr/bin/${tool}`]),
    });
    support.onMounted(root, data === undefined ? [] : [{ path: root + data, source: data }]);

    const server = createServer((socket) => {
      this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket)));
      new Call(socket, (call) => onCall(call, place));
    });
    this.#servers.push(server);
    await once(server.listen(root + SOCKET_FILE), 'listening');
    chmodSync(root + SOCKET_FILE, 0o777);
    return root;
  }
}

function deviceOf(path: string): number | undefined {
  try {
    return statSync(path).dev;
  } catch {
    return undefined;
  }
}
