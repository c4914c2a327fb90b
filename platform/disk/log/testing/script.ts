/** Builds logs from scripts such as `create b; write b 0 xy; rename b a; fsync .`, in which a letter stands for a page. */
import { basename, dirname } from 'node:path';
import { PAGE_BYTES } from '../../pages.ts';
import { DiskHistory } from '../disk-history.ts';
import {
  ROOT_NODE,
  type Call,
  type Effect,
  type LoggedNode,
  type Name,
  type Operation,
  type OperationLog,
  type Stop,
} from '../operations.ts';
import { stateAt } from '../state.ts';
import { crashStops, lossStops } from '../stops.ts';

/** `files` is the initial state, such as `a=o d/ d/b=xy`. */
export function historyOf(files: string, script: string, excerpt?: OperationLog['excerpt']): DiskHistory {
  const { log, data } = logOf(files, script);
  return new DiskHistory({ ...log, excerpt }, data);
}

export function logOf(files: string, script: string): { readonly log: OperationLog; readonly data: Buffer } {
  const nodes: LoggedNode[] = [];
  const pages: Buffer[] = [];
  const byPath = new Map<string, number>();
  const nameOf = (path: string): Name => ({
    folder: byPath.get(dirname(path)) ?? ROOT_NODE,
    name: basename(path),
  });
  const extentOf = (page: number, letters: string) => {
    const data = pages.length * PAGE_BYTES;
    pages.push(...[...letters].map((letter) => Buffer.alloc(PAGE_BYTES, letter)));
    return { offset: page * PAGE_BYTES, length: letters.length * PAGE_BYTES, data };
  };
  const create = (path: string, letters = ''): number => {
    const extent = extentOf(0, letters);
    const kind = path.endsWith('/') ? 'folder' : 'file';
    byPath.set(path.replace(/\/$/, ''), nodes.length);
    return (
      nodes.push({
        kind,
        mode: 0o755,
        user: 0,
        group: 0,
        size: extent.length,
        extents: [extent],
        readAt: 0,
      }) - 1
    );
  };
  create('./');
  const names = files
    .split(' ')
    .filter(Boolean)
    .map((file) => {
      const [path = '', letters] = file.split('=');
      return [nameOf(path), create(path, letters)] as const;
    });

  function effectOf(
    [call, path = '', argument = '', letters = '']: readonly string[],
    covers: number,
  ): Effect & Partial<Call> {
    const node = byPath.get(path)!;
    const replaced = byPath.get(argument);
    if (call === 'remove' || call === 'rename') byPath.delete(path);
    if (call === 'rename') byPath.set(argument, node);
    if (call === 'create') return { kind: 'link', at: nameOf(path), node: create(path) };
    if (call === 'remove') return { kind: 'unlink', at: nameOf(path), node };
    if (call === 'rename')
      return {
        kind: 'rename',
        at: nameOf(path),
        to: nameOf(argument),
        toPath: `/${argument}`,
        node,
        replaced,
      };
    if (call === 'write') return { kind: 'write', node, ...extentOf(Number(argument), letters) };
    if (call === 'truncate') return { kind: 'resize', node, size: Number(argument) * PAGE_BYTES };
    if (call === 'print') return { kind: 'print', ...extentOf(0, 'p') };
    return {
      kind: 'sync',
      node,
      covers,
      isDataOnly: call === 'fdatasync',
      error: argument === 'fails' ? 'EIO' : undefined,
    };
  }

  const lines = script.split('; ').filter(Boolean);
  const isRead = (line: string): boolean => line.startsWith('read ');
  // A file counts as read at the start, unless the script says when.
  for (const [count, line] of lines.filter(isRead).entries()) {
    const node = byPath.get(line.split(' ')[1]!)!;
    nodes[node] = { ...nodes[node]!, readAt: lines.indexOf(line) - count };
  }
  const operations = lines
    .filter((line) => !isRead(line))
    .map((line, index): Operation => {
      const words = line.split(' ');
      return { call: words[0]!, path: `/${words[1]}`, step: index, time: index, ...effectOf(words, index) };
    });
  return { log: { nodes, names, operations }, data: Buffer.concat(pages) };
}

/** Shows the regular files, with `_` for a page of zeros. */
export function stateText(history: DiskHistory, stop: Stop): string {
  const files = [...stateAt(history, stop)].filter(([, { kind }]) => kind === 'file');
  const texts = files.map(([path, { contents }]) => {
    const letters = Array.from(
      { length: contents.size / PAGE_BYTES },
      (_, page) => contents.pages.get(page)?.bytes.toString('latin1', 0, 1) ?? '_',
    );
    return `${path.slice(1)}=${letters.join('')}`;
  });
  return texts.sort().join(' ');
}

export function allStops(history: DiskHistory, first = 0): readonly Stop[] {
  return [crashStops(history, first), lossStops(history, first)].flatMap(({ tiers, rest }) =>
    [...tiers, rest].flatMap((stops) => [...stops]),
  );
}
