/** The commands that give each node a machine of its own, and start its program there. */
import { readFileSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { Command, NodeProgram, ProgramNode, ProgramSystem } from '../../../systems/program.ts';
import type { Topology } from '../../hosts/topology.ts';
import type { Plan } from '../../plan/index.ts';
import { planTopology } from '../../plan/node-names.ts';
import type { NodeFields } from '../../plan/system/extended-node.ts';
import type { ShellTemplates } from '../../run/plan/races/shell-templates.ts';
import { CREDENTIAL_FILE } from '../../secrets/credentials.ts';
import type { Secrets } from '../../secrets/secrets.ts';
import { isInside, isSafeFile } from '../../store/run-files.ts';

/** Where the script sees the folder in which it was started. That takes the place of the plan's folder. */
const PROJECT = '/run/project';
/** As in a run, so that the addresses in its logs apply. */
const NETWORK = '10.9.0';
export const CLIENT_ADDRESS = `${NETWORK}.254`;
const CONFIGURATION_FILE = /\.(conf|cnf|cfg|ini|ya?ml|toml|json|xml|hcl|properties)$/;
const MAX_CONFIGURATION_BYTES = 16_384;
const PASSWORD_VARIABLE = /(pass(word|wd)?|secret(_key)?|token)$/i;

export class Cluster {
  readonly topology: Topology;
  /** The files of the plan's folder that commands name, and that the script does not write. */
  readonly neededFiles = new Set<string>();
  readonly #plan: Plan;
  readonly #system: ProgramSystem;
  readonly #folder: string | undefined;
  readonly #version: string | undefined;
  readonly #templates: ShellTemplates;
  readonly #secrets: Secrets;
  readonly #configurations = new Map<string, string>();

  constructor(
    plan: Plan,
    system: ProgramSystem,
    version: string | undefined,
    templates: ShellTemplates,
    secrets: Secrets,
  ) {
    const fields: NodeFields | undefined = plan.system.described ?? plan.system.extension;
    this.topology = planTopology(plan);
    this.#plan = plan;
    this.#system = system;
    this.#folder = fields?.folder;
    this.#version = version;
    this.#templates = templates;
    this.#secrets = secrets;
  }

  addressOf(node: string): string {
    return `${NETWORK}.${this.topology.nodes.indexOf(node) + 1}`;
  }

  describe(id: string): ProgramNode {
    const { nodes, kinds } = this.topology;
    return {
      id,
      nodes,
      kind: Object.keys(kinds).find((kind) => kinds[kind]!.includes(id)),
      kinds,
      at: (node, port) => `${node}:${port}`,
      address: this.addressOf(id),
      addressOf: (node) => this.addressOf(node),
      pathOf: (executable) => executable,
      version: this.#version,
      data: `/run/${id}`,
      options: this.#plan.system.options,
      restarted: false,
    };
  }

  programOf(node: string): NodeProgram {
    const { kind } = this.describe(node);
    return kind === undefined ? this.#system.program : this.#system.program.kinds![kind]!;
  }

  /** Whether the node's commands and files never name its address, so that it may listen on localhost alone. */
  mayListenLocally(node: string): boolean {
    const files = this.programOf(node).files?.(this.describe(node));
    const text = JSON.stringify([this.#commandsOf(node), files]);
    return !text.includes(this.addressOf(node)) && !text.includes(`${node}:`);
  }

  /** Everything that follows runs in namespaces that end with the script. `withDisk` are the nodes that lose power. */
  machineLines(withDisk: readonly string[]): readonly string[] {
    const { nodes, kinds } = this.topology;
    const aliasOf = (node: string): string =>
      Object.keys(kinds).find((kind) => kinds[kind]!.join() === node) ?? '';
    return [
      '# Each node gets a network namespace, and a data folder /run/NODE. Only this script sees them.',
      '[ "$IS_ISOLATED" ] || IS_ISOLATED=1 exec unshare --net --mount --pid --fork --kill-child --mount-proc bash "$0"',
      "trap 'exit 130' INT",
      'work=$(mktemp -d) && chmod 755 "$work" && mkdir "$work/project" && echo "data and logs: $work" &&',
      '  mount --bind . "$work/project" && mount --rbind "$work" /run &&',
      '  echo 127.0.0.1 localhost >/run/hosts && mount --bind /run/hosts /etc/hosts &&',
      `  ip link add name hub type bridge && ip addr add ${CLIENT_ADDRESS}/24 dev hub && ip link set hub up || exit`,
      'unset http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY',
      'export HOME=/run',
      'machine() {',
      '  mkdir "/run/$1" && echo "$2 $1 $3" >>/etc/hosts && ip netns add "$1" &&',
      '    ip link add name "to${2##*.}" master hub up type veth peer name eth0 netns "$1" &&',
      '    ip -n "$1" addr add "$2/24" dev eth0 && ip -n "$1" link set eth0 up && ip -n "$1" link set lo up || exit',
      '}',
      'on() { (cd "/run/$1" && exec ip netns exec "$@"); }',
      ...nodes.map((node) => `machine ${node} ${this.addressOf(node)} ${aliasOf(node)}`.trim()),
      ...withDisk.map(
        (node) =>
          `truncate -s 2G /run/${node}.disk && mkfs.ext4 -q /run/${node}.disk && mount -o loop /run/${node}.disk /run/${node} && rmdir /run/${node}/lost+found || exit`,
      ),
    ];
  }

  /** Writes the node's files, runs its setup, and defines `start_NODE`. */
  async nodeLines(node: string): Promise<readonly string[]> {
    const program = this.programOf(node);
    const description = this.describe(node);
    const user = this.#userOf(node);
    const setup: Command[] = [];
    await program.setup?.(description, async (command) => (setup.push(command), ''));
    const starts = this.#commandsOf(node).map(
      (command) => `  (${this.commandLine(node, command)} >>/run/${node}.log 2>&1 &)`,
    );
    const ownership = user === undefined ? [] : [`chown -R ${this.#templates.literal(user)} /run/${node}`];
    const files = Object.entries(program.files?.(description) ?? {}).map(([path, text]) =>
      this.#writeLine(join(description.data, path), text),
    );
    return [
      ...files,
      ...ownership,
      ...setup.map((command) => `${this.commandLine(node, command)} >>/run/${node}.log`),
      `start_${node}() {`,
      ...starts,
      '}',
    ];
  }

  /** Call last. Writes the configuration files that commands have named. */
  configurationLines(): readonly string[] {
    return Array.from(this.#configurations, ([name, text]) => this.#writeLine(`/run/files/${name}`, text));
  }

  commandLine(node: string, { argv, env = {}, cwd }: Command): string {
    const templates = this.#templates;
    const user = this.#userOf(node);
    const words = argv.map((word) => this.#placeFile(word, cwd));
    const variables = Object.entries(env).map(([name, value]) => {
      const word =
        PASSWORD_VARIABLE.test(name) && value !== '' ? templates.credential(name, value) : this.#word(value);
      return `${templates.literal(name)}=${word}`;
    });
    const settings = [...(cwd === undefined ? [] : [`-C ${this.#word(cwd)}`]), ...variables];
    return [
      `on ${node}`,
      ...(user === undefined
        ? []
        : [
            `setpriv --reuid ${templates.literal(user)} --clear-groups --regid "$(id -g ${templates.literal(user)})"`,
          ]),
      ...(settings.length === 0 ? [] : ['env', ...settings]),
      ...words.map((word) => this.#word(word)),
    ].join(' ');
  }

  #commandsOf(node: string): readonly Command[] {
    const program = this.programOf(node);
    const description = this.describe(node);
    return program.processes === undefined
      ? [program.command!(description)]
      : Object.values(program.processes).map((command) => command(description));
  }

  #userOf(node: string): string | undefined {
    return this.#plan.system.user ?? this.programOf(node).user;
  }

  /** A configuration file becomes a part of the script. Source code may be private, so it is only named. */
  #placeFile(word: string, cwd: string | undefined): string {
    const folder = this.#folder;
    const file = word.startsWith('/') || cwd === undefined ? word : join(cwd, word);
    if (folder === undefined || !file.startsWith('/') || !isInside(folder, file) || !isSafeFile(folder, file))
      return word;

    const name = relative(folder, file);
    if (
      !CONFIGURATION_FILE.test(name) ||
      CREDENTIAL_FILE.test(name) ||
      statSync(file).size > MAX_CONFIGURATION_BYTES
    ) {
      this.neededFiles.add(name);
      return word;
    }
    const text = readFileSync(file, 'utf8');
    this.#secrets.addWrittenIn(text);
    this.#configurations.set(name, text);
    return `/run/files/${name}`;
  }

  #writeLine(path: string, text: string): string {
    const folder = dirname(path);
    const isNew = !this.topology.nodes.some((node) => folder === `/run/${node}`);
    return `${isNew ? `mkdir -p ${this.#word(folder)} && ` : ''}printf %s ${this.#word(text)} >${this.#word(path)}`;
  }

  #word(text: string): string {
    const folder = this.#folder;
    const pattern = folder && new RegExp(`(?<![\\w./-])${RegExp.escape(folder)}(?![\\w.-])`, 'g');
    return this.#templates.literal(pattern ? text.replace(pattern, PROJECT) : text);
  }
}
