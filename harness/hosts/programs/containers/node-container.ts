/** The container of one node or job: its files, its user, and the way to run commands in it. */
import { chmodSync, chownSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { CLIENTS } from '../../../../nemesis/host.ts';
import type { Command } from '../../../../systems/program.ts';
import { CLIENTS_ADDRESS } from '../../../../platform/sandbox/addresses.ts';
import { runCommand } from '../../../../platform/sandbox/run-command.ts';
import { resolveUserAccount, NOBODY, type Account } from '../../../../platform/sandbox/container/account.ts';
import {
  ContainerFiles,
  type ContainerFilesOptions,
} from '../../../../platform/sandbox/container/container-files.ts';
import { enterContainerCommand } from '../../../../platform/sandbox/container/enter.ts';
import type { NameServer } from '../netns/name-server.ts';

/** Docker lets every user bind every port. */
const DEFAULT_SYSCTLS = { 'net.ipv4.ip_unprivileged_port_start': '0' };

export interface NodeContainerOptions extends Omit<ContainerFilesOptions, 'etc'> {
  readonly name: string;
  readonly address: string;
  /** Returns the address of a node. */
  readonly addressOf: (node: string) => string;
  /** Defined if the addresses of nodes can change. Their names are then left out of `/etc/hosts`. */
  readonly nameServer?: Pick<NameServer, 'address' | 'addName'> | undefined;
  /** The plan's or the built-in system's user, which replaces the container's. `nobody` if the image lacks that user. */
  readonly user: string | undefined;
  /** The node's data folder, which the user must own. */
  readonly data: string | undefined;
  /** The names of the node's log files. */
  readonly outputs: readonly string[];
}

export class NodeContainer {
  readonly files: ContainerFiles;
  readonly #options: NodeContainerOptions;
  readonly #hostname: string;
  #account = NOBODY;

  constructor(options: NodeContainerOptions) {
    const { container, name, address, addressOf, nameServer } = options;
    this.#options = options;
    this.#hostname = container.hostname ?? name;
    const own = address === CLIENTS_ADDRESS ? CLIENTS : name;
    const hostLines = [{ name: this.#hostname, target: own }, ...container.hosts].flatMap(
      ({ name, target }) => {
        if (isIP(target)) return `${target} ${name}\n`;
        nameServer?.addName(own, name, target);
        return nameServer ? [] : `${target === own ? address : addressOf(target)} ${name}\n`;
      },
    );
    const etc = {
      hosts: hostLines.join('') + readFileSync('/etc/hosts', 'utf8'),
      hostname: `${this.#hostname}\n`,
      // Nothing listens on the loopback address, so a lookup of an unknown name fails at once.
      'resolv.conf': `nameserver ${nameServer?.address ?? '127.0.0.1'}\n`,
    };
    this.files = new ContainerFiles({ ...options, etc });
  }

  async create(): Promise<void> {
    const { container, folder, commandPrefix, data, sdkOutput, outputs } = this.#options;
    if (sdkOutput !== undefined) {
      mkdirSync(sdkOutput, { recursive: true });
      chmodSync(sdkOutput, 0o1777);
    }
    await this.files.create();
    await runCommand(['mkfifo', '-m', '666', ...outputs.map((output) => join(folder, output))]);
    const writes = Object.entries({ ...DEFAULT_SYSCTLS, ...container.sysctls }).flatMap(([name, value]) => [
      `/proc/sys/${name.replaceAll('.', '/')}`,
      value,
    ]);
    const script = 'while [ $# -gt 0 ]; do echo "$2" >"$1" || exit; shift 2; done';
    await runCommand([...commandPrefix, 'sh', '-c', script, 'sysctl', ...writes], {
      displayArgv: ['sysctl'],
    });
    await this.files.mount();
    this.#account = this.#findAccount();
    if (data !== undefined && existsSync(data)) chownSync(data, this.#account.uid, this.#account.gid);
  }

  /** Returns the FIFO for the output that goes to the log file `output`. */
  outputPipePath(output: string): string {
    return join(this.#options.folder, output);
  }

  /** Returns the command that runs `command` in the container. It must be run in the container's network. */
  wrapCommand({ argv, env }: Command): ReturnType<typeof enterContainerCommand> {
    const { workingDir, env: own } = this.#options.container;
    const hostname = this.#hostname;
    const account = this.#account;
    return enterContainerCommand(
      { root: this.files.root, workingDir, hostname, account },
      { argv, env: { HOME: account.home, HOSTNAME: hostname, ...own, ...env } },
    );
  }

  #findAccount(): Account {
    const { container, user } = this.#options;
    try {
      return resolveUserAccount(this.files.root, user ?? container.user, container.groups);
    } catch (error) {
      if (user === undefined) throw error;
      return NOBODY;
    }
  }
}
