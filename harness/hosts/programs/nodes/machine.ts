/** The machine on which a node's commands run and its files are stored. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { runCommand, type CommandOptions } from '../../../../platform/sandbox/run-command.ts';
import { ProgramProcess, type ProgramProcessOptions } from './program-process.ts';

/** The interface of a node's process, local or remote. */
export type NodeProcess = Omit<ProgramProcess, 'readOutputBatch'> & { readOutputBatch?(): void };

/** Paths are those of the harness. Another machine translates them to its own. */
export interface NodeMachine {
  /** Whether commands run as root. */
  readonly isRoot: boolean;
  /** Runs a command and returns its stdout. Rejects with the command and the likely cause if it fails. */
  run(argv: readonly string[], options?: Omit<CommandOptions, 'input'>): Promise<string>;
  /** Also creates the missing folders. */
  writeFile(path: string, text: string): void | Promise<void>;
  spawn(options: ProgramProcessOptions): NodeProcess;
}

export const localMachine: NodeMachine = {
  isRoot: process.getuid?.() === 0,
  run: runCommand,
  writeFile(path, text) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  },
  spawn: (options) => new ProgramProcess(options),
};
