/** The steps that precede a node's first start, and the hints for their failures. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorText } from '../../../../nemesis/holds.ts';
import { CommandError } from '../../../../platform/text/failure-cause.ts';
import { logExcerpt } from '../../../../platform/text/log-excerpt.ts';
import type { Command, NodeProgram, ProgramNode } from '../../../../systems/program.ts';
import type { NodeContainer } from '../containers/node-container.ts';
import {
  copyHint,
  envFileHint,
  hostNameHint,
  localhostHint,
  typeScriptHint,
  workingDirectoryHint,
} from './hints.ts';
import { parseVersion, VERSION_TIMEOUT_MS, type Release } from './release.ts';

export interface SetupOptions {
  /** Whether the data folder is a copy from an earlier run. The first start then counts as a restart. */
  readonly isRestored?: boolean;
  /** Folder for the node's logs. */
  readonly logs: string;
}

interface NewNode {
  readonly program: NodeProgram;
  readonly description: ProgramNode;
  readonly container: NodeContainer | undefined;
  release: Release;
  run(command: Command): Promise<string>;
  setupError(message: string, excerpt: string): Error;
}

export async function setUpNode(node: NewNode, { isRestored, logs }: SetupOptions): Promise<void> {
  await detectImageVersion(node);
  if (isRestored === true) return;

  const { id } = node.description;
  try {
    await node.program.setup?.(node.description, (command) => node.run(command));
  } catch (error) {
    throw node.setupError(
      `the setup of ${id} failed: ${errorText(error)}`,
      keepOutput(id, logs, 'setup.log', error),
    );
  }
}

/** Runs the `migrate` of the node's kind, unless its effect is in the restored data. */
export async function migrateNode(node: NewNode, { isRestored, logs }: SetupOptions): Promise<void> {
  const command = isRestored === true ? undefined : node.program.migrate?.(node.description);
  if (command === undefined) return;

  const { id, kind } = node.description;
  try {
    await node.run(command);
  } catch (error) {
    throw node.setupError(
      `\`migrate\` of ${kind} failed: ${errorText(error)}`,
      keepOutput(id, logs, 'migrate.log', error),
    );
  }
}

/** Returns what may have caused these errors of the node, if it differs from where the program usually runs. */
export function hintsForNode(
  { program, description, container }: NewNode,
  { isRestored }: SetupOptions,
  errors: string,
): readonly string[] {
  const skipsSteps =
    isRestored === true &&
    program.dependency === undefined &&
    (program.migrate !== undefined || program.setup !== undefined);
  const startsEmpty = program.lacksWorkingDirectory === true && container === undefined;
  return [
    ...(startsEmpty ? workingDirectoryHint(errors) : []),
    ...(skipsSteps ? copyHint(errors) : []),
    ...typeScriptHint(errors),
    ...hostNameHint(errors, description.nodes),
    ...(description.kind === undefined ? [] : localhostHint(errors)),
    ...(startsEmpty && program.missesEnvFile === true ? envFileHint(errors) : []),
  ];
}

/** If the command fails, the version stays unknown, and the program assumes its newest release. */
async function detectImageVersion(node: NewNode): Promise<void> {
  const argv = node.program.versionCommand;
  if (argv === undefined) return;

  const output = await node.run({ argv, timeout: VERSION_TIMEOUT_MS }).catch(() => '');
  node.release = { ...node.release, version: parseVersion(output) };
}

/** Stores the output of a failed command, and returns its excerpt. */
function keepOutput(node: string, logs: string, log: string, error: unknown): string {
  if (!(error instanceof CommandError)) return '';

  writeFileSync(join(logs, log), error.output);
  return logExcerpt(`nodes/${node}/${log}`, error.output.split('\n'));
}
