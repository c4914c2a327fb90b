/** Executes a simulated run and records it in the run folder. */
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { NODE_LOG } from '../../../checkers/run/crashes/log-lines.ts';
import { CLIENTS } from '../../../nemesis/host.ts';
import { placeOf } from '../../../platform/node/user-error.ts';
import type { NodeId } from '../../../systems/contract.ts';
import { HistoryWriter } from '../../../history/writer.ts';
import { readVariables } from '../../hosts/javascript/sim/globals/environment.ts';
import type { SimHost } from '../../hosts/javascript/sim/index.ts';
import { writeFileOperations } from '../../store/file-operations.ts';
import { storeReadVariables } from '../../store/read-variables.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import { LatestLines } from './recorders/latest-lines.ts';
import { LineFile } from './recorders/line-file.ts';
import { messageJson, messageLine, storedBody } from './recorders/message-line.ts';
import { eventLineOf, outputLinesOf } from './recorders/program-output.ts';
import type { RunExecutor } from './executor.ts';
import { runSimulation } from './simulation.ts';
import type { Kill } from '../../judge/story/facts.ts';
import type { SeenViolation } from '../../judge/online/online-protocol.ts';
import { storeFile, storeJson } from '../../store/writer/files.ts';

/** Size limits of a node's log and of the trace, in characters. */
const MAX_LOG_CHARS = 64 * 1024 * 1024;
const MAX_TRACE_CHARS = 1024 * 1024 * 1024;
/** Size limit of the message log. The latest messages are kept, because they precede a violation that ends the run. */
const MAX_MESSAGES = 16 * 1024 * 1024;

export const simulationExecutor: RunExecutor = async (plan, folder, options) => {
  const { onEvent, schedule } = options;
  const stop = new AbortController();
  const signal = AbortSignal.any([options.signal, stop.signal]);
  let failure: unknown;
  const fail = (error: unknown): void => {
    failure ??= error;
    stop.abort();
  };
  const logs = new Map<string, LineFile>();
  const logOf = (node: NodeId, file: string): LineFile => {
    const key = `${node}/${file}`;
    if (!logs.has(key)) {
      const path = node === CLIENTS ? join(folder.path, 'clients.log') : join(nodeFolder(folder, node), file);
      logs.set(key, new LineFile(path, MAX_LOG_CHARS, fail));
    }
    return logs.get(key)!;
  };
  const writeLog = (node: NodeId, file: string, line: string): void => logOf(node, file).write(line);
  const trace = options.trace ? new LineFile(folder.trace, MAX_TRACE_CHARS, fail) : undefined;
  const messages = new LatestLines(MAX_MESSAGES);
  let history: HistoryWriter | undefined;
  let interruptions: readonly Kill[] = [];
  let now = (): number => 0;
  let seenViolation: SeenViolation | undefined;
  try {
    const ending = await runSimulation(plan, {
      recorder: (time) => {
        now = time;
        return (history = new HistoryWriter(folder.history, time, fail));
      },
      checksOnline: true,
      signal,
      onEvent,
      schedule,
      onLog(node, time, event, data) {
        if (plan.system.described === undefined || node === CLIENTS)
          writeLog(node, ...eventLineOf(time, event, data));
        else for (const [file, line] of outputLinesOf(time, event, data)) writeLog(node, file, line);
      },
      onFate: (fate, sent, src, dest, body, process) =>
        messages.push(
          messageLine(
            fate,
            Math.round(sent * 1e6),
            now(),
            messageJson(src, dest, storedBody(plan, body)),
            process,
          ),
        ),
      trace: trace && ((line) => trace.write(line)),
      onEnd(host) {
        // A node that has logged nothing has an empty log, in which no line matches.
        if (plan.checks.includes('log-pattern')) for (const node of host.nodes) logOf(node, NODE_LOG);
        writeDisks(host, folder);
        storeReadVariables(folder.path, [...readVariables]);
        interruptions = describeInterruptions(host);
        if (plan.traceFiles === true) writeFileOperations(folder, host.fileMoments.traces);
      },
    });
    ({ onlineViolation: seenViolation } = ending);
    storeJson(folder.schedule, ending.schedule);
  } catch (error) {
    fail(error);
  } finally {
    history?.close();
    trace?.close();
    messages.write(new LineFile(folder.messages, Infinity, fail));
    for (const log of logs.values()) log.close();
  }
  if (failure !== undefined) throw failure;
  return { interrupted: options.signal.aborted, seen: seenViolation, interruptions };
};

/** Names the call on files in which each node was last killed, if it was. */
function describeInterruptions(host: SimHost): readonly Kill[] {
  return host.nodes.flatMap((node) => {
    const { interruptedCall: call } = host.getNode(node);
    const place = call && placeOf(call.caller);
    if (call === undefined || place === undefined) return [];
    return { node, time: Math.ceil(call.time * 1e6), point: call.point, place };
  });
}

/** Writes each simulated disk to the node's data folder, in the same layout as the process host. */
function writeDisks(host: SimHost, folder: RunFolder): void {
  for (const node of host.nodes) {
    const { disk, usedVolume } = host.getNode(node);
    const data = join(nodeFolder(folder, node), 'data');
    mkdirSync(data, { recursive: true });
    for (const [index, file] of disk.list().entries()) {
      // A node can use any string as a file name, so replace names that are unsafe on a real file system.
      const name = /^[\w.-]{1,100}$/.test(file) && !file.startsWith('.') ? file : `file-${index}`;
      storeFile(join(data, name), disk.read(file)!);
    }

    for (const { file, inode } of usedVolume?.writtenFiles() ?? []) {
      const path = join(
        data,
        ...file.split('/').map((name) => name.replace(/[^\w.@+-]/g, '_').slice(0, 100)),
      );
      if (disk.list().includes(file.split('/')[0]!)) continue;
      mkdirSync(dirname(path), { recursive: true });
      storeFile(path, inode.bytes);
    }
  }
}

function nodeFolder(folder: RunFolder, node: NodeId): string {
  const path = join(folder.nodes, node);
  mkdirSync(path, { recursive: true });
  return path;
}
