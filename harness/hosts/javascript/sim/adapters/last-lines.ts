/**
 * Writes what a process has logged if it exits before its transport has read it. pino blocks until its worker has the lines, but a
 * node cannot wait. So the lines for `pino/file` go to their file here, and those for other transports to the node's output, as JSON.
 */
import fs from 'node:fs';
import { dirname } from 'node:path';

export type Levels = { readonly [label: string]: number };

interface Target {
  readonly target: string;
  readonly level?: string | number;
  readonly options?: {
    readonly destination?: string | number;
    readonly mkdir?: boolean;
    readonly append?: boolean;
  };
}

const FILE_TRANSPORT = /[\\/]pino[\\/]file\.js$/;

/** `filename` and `workerData` are the options of the stream. With several targets, `workerData` lists them. */
export function writeLastLines(
  { filename, workerData = {} }: { readonly filename: string; readonly workerData?: object },
  levels: Levels,
  lines: readonly string[],
): void {
  if (lines.length === 0) return;
  const { targets = [], pipelines = [] } = workerData as Partial<Record<string, readonly Target[]>>;
  const all = targets.length > 0 ? targets : [{ target: filename, options: workerData }];

  const printed = new Set(pipelines.length > 0 ? lines.keys() : []);
  for (const { target, level, options = {} } of all as readonly Target[]) {
    const least = all.length === 1 ? 0 : typeof level === 'number' ? level : (levels[level ?? 'info'] ?? 0);
    const wanted = [...lines.keys()].filter((at) => !(levelOf(lines[at]!) < least));
    const { destination, mkdir, append } = options;
    if (!FILE_TRANSPORT.test(target) || typeof destination !== 'string' || /^[12]$/.test(destination))
      for (const at of wanted) printed.add(at);
    else {
      if (mkdir) fs.mkdirSync(dirname(destination), { recursive: true });
      const flag = append === false ? 'w' : 'a';
      fs.writeFileSync(destination, wanted.map((at) => lines[at]).join(''), { flag });
    }
  }
  process.stdout.write(lines.filter((_, at) => printed.has(at)).join(''));
}

const levelOf = (line: string): number => Number(/"level":(\d+)/.exec(line)?.[1]);
