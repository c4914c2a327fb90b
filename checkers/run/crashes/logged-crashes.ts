/** Finds the crashes that only a node's output shows: those of a thread or a child process, which the node survives. */
import { findCrashReports, type CrashReport } from './crash-reports.ts';
import { isRemovalNotice, NODE_LOG, extractOutputLine, type LogLines } from './log-lines.ts';

export interface LoggedCrash extends CrashReport {
  readonly node: string;
  readonly file: string;
}

export interface LoggedCrashes {
  readonly crashes: readonly LoggedCrash[];
  /** The nodes whose output exceeded its size limit or could not be read. */
  readonly nodesWithIncompleteOutput: readonly string[];
}

export function loggedCrashesIn(logs: () => Iterable<LogLines>): LoggedCrashes {
  const crashes: LoggedCrash[] = [];
  const [withOutput, incomplete] = [new Set<string>(), new Set<string>()];
  const search = ({ node, file, lines }: LogLines): void => {
    function* output(): Generator<string> {
      try {
        for (const line of lines) {
          if (isRemovalNotice(line)) incomplete.add(node);
          const text = file === NODE_LOG ? extractOutputLine(line) : line;
          // A record of a JavaScript node is data, not output.
          yield file === NODE_LOG && text.startsWith('{"time":') ? '' : text;
        }
      } catch {
        incomplete.add(node);
      }
    }
    for (const report of findCrashReports(output())) crashes.push({ ...report, node, file });
  };
  for (const log of logs())
    if (log.file !== NODE_LOG) {
      withOutput.add(log.node);
      search(log);
    }
  // `node.log` only repeats a complete `output.log`. A Maelstrom node has no other log.
  for (const log of logs())
    if (log.file === NODE_LOG && (!withOutput.has(log.node) || incomplete.has(log.node))) search(log);
  return { crashes, nodesWithIncompleteOutput: [...incomplete] };
}
