/** Reads the node logs in a run folder, line by line. */
import { closeSync, existsSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { NODE_LOG, type LogLines } from '../../checkers/run/crashes/log-lines.ts';
import { getOwnProperty } from '../../history/json.ts';
import {
  CRASHES_FILE,
  MACHINE_ERRORS_FILE,
  WAITING_FILE,
  type TracedCrash,
  type WaitingThread,
} from '../../tracer/index.ts';
import { SDK_OUTPUT_FOLDER } from '../hosts/programs/nodes/sdk-output.ts';
import { listNodes } from '../store/node-logs.ts';
import { unsafeFileReason } from '../store/run-files.ts';

/** The output of a node's process. A node with several processes has one file for each. */
const OUTPUT_FILE_NAME = /^output(\..+)?\.log$/;
const CHUNK_BYTES = 1 << 16;
/** The maximum line length in characters. Longer lines are split. */
const MAX_LINE_LENGTH = 1 << 20;

/** Yields nothing if the history is not in a run folder. */
export function* readRunLogs(history: string): Generator<LogLines> {
  const folder = join(dirname(history), 'nodes');
  for (const node of listNodes(folder)) {
    const files = statSync(join(folder, node)).isDirectory() ? readdirSync(join(folder, node)) : [];
    for (const file of [NODE_LOG, ...files.filter((name) => OUTPUT_FILE_NAME.test(name)).sort()]) {
      const path = join(folder, node, file);
      if (existsSync(path)) yield { node, file, lines: readLogLines(dirname(history), path) };
    }
  }
}

/** Returns the files that the nodes wrote through an Antithesis SDK. */
export function readSdkOutputs(history: string): readonly LogLines[] {
  const run = dirname(history);
  return listNodes(join(run, 'nodes')).flatMap((node) => {
    const folder = join(run, 'nodes', node, SDK_OUTPUT_FOLDER);
    const files = existsSync(folder) && statSync(folder).isDirectory() ? readdirSync(folder).sort() : [];
    return files.map((file) => ({ node, file, lines: readLogLines(run, join(folder, file)) }));
  });
}

/** Returns the errors that a node's system calls failed with, or undefined if the run folder does not say. */
export function readCallErrors(history: string, node: string): readonly string[] | undefined {
  const run = dirname(history);
  try {
    const errors = getOwnProperty(
      JSON.parse([...readLogLines(run, join(run, MACHINE_ERRORS_FILE))].join('')),
      node,
    );
    return Array.isArray(errors) ? errors.map(String) : undefined;
  } catch {
    return undefined;
  }
}

/** Reads the stacks of crashed processes. Returns an empty list if the run was not traced or the file is damaged. */
export function readTracedCrashes(run: string): readonly TracedCrash[] {
  try {
    const crashes = JSON.parse([...readLogLines(run, join(run, CRASHES_FILE))].join('')) as TracedCrash[];
    return crashes.map((crash) => ({ ...crash, functions: crash.functions.map(String) }));
  } catch {
    return [];
  }
}

/** Reads where the threads of a stalled run wait. Returns undefined if that was not recorded, or the file is damaged. */
export function readWaitingThreads(run: string): readonly WaitingThread[] | undefined {
  try {
    const threads = JSON.parse([...readLogLines(run, join(run, WAITING_FILE))].join('')) as WaitingThread[];
    return threads.map((thread) => ({ ...thread, functions: thread.functions.map(String) }));
  } catch {
    return undefined;
  }
}

/** Reads a file inside the folder `run`. */
export function* readLogLines(run: string, path: string): Generator<string> {
  const unsafe = unsafeFileReason(run, path);
  if (unsafe !== undefined) throw new Error(`it ${unsafe}`);
  const fd = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(CHUNK_BYTES);
    const decoder = new StringDecoder('utf8');
    let rest = '';
    for (let read = readSync(fd, bytes); read > 0; read = readSync(fd, bytes)) {
      // Only the new text is searched, because the rest of a long line has been searched before.
      const lines = decoder.write(bytes.subarray(0, read)).split('\n');
      lines[0] = rest + lines[0];
      rest = lines.pop()!;
      for (const line of lines) yield line.endsWith('\r') ? line.slice(0, -1) : line;
      if (rest.length <= MAX_LINE_LENGTH) continue;
      yield rest;
      rest = '';
    }
    if (rest !== '') yield rest;
  } finally {
    closeSync(fd);
  }
}
