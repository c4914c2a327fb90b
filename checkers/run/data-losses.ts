/**
 * Reads what the crashes and power losses of a run undid. Hosts that run programs record this in each fault's evidence.
 */
import { isObject, getOwnProperty } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import type { Fault } from './faults.ts';
import { plural } from '../../history/wording.ts';

export type NodeLoss = {
  readonly node: string;
  /** The `loses` setting of the power loss, or `nothing` if the process was only killed. */
  readonly loses: string;
  readonly bytes: number;
  /** The files that lost the most bytes, and the number of other files that lost data. */
  readonly files: readonly { readonly file: string; readonly bytes: number }[];
  readonly moreFiles: number;
  /** The last name changes that were undone, such as `rename a to b`, and how many others were. */
  readonly names: readonly string[];
  readonly moreNames: number;
  /** Whether the disk could not see `sync` and `syncfs` calls. */
  readonly missesSyncfs: boolean;
};

/** `time` is when the fault was requested, in ns. */
export type TimedLoss = NodeLoss & { readonly time: number };

const MAX_LISTED_FILES = 3;

/** Reads the `lost` member of a fault's evidence. */
export function parseLosses(evidence: Json): readonly NodeLoss[] {
  const lost = getOwnProperty(evidence, 'lost');
  if (lost === undefined || !isObject(lost)) return [];
  return Object.entries(lost).map(([node, loss]) => {
    const list = (name: string): readonly Json[] => [getOwnProperty(loss, name) ?? []].flat();
    const number = (name: string): number => Number(getOwnProperty(loss, name) ?? 0);
    return {
      node,
      loses: String(getOwnProperty(loss, 'loses')),
      bytes: number('bytes'),
      files: list('files').map((file) => ({
        file: String(getOwnProperty(file, 'file')),
        bytes: Number(getOwnProperty(file, 'bytes')),
      })),
      moreFiles: number('moreFiles'),
      names: list('names').map(String),
      moreNames: number('moreNames'),
      missesSyncfs: getOwnProperty(loss, 'missesSyncfs') === true,
    };
  });
}

export function collectDataLosses(faults: readonly Fault[]): readonly TimedLoss[] {
  return faults.flatMap(({ evidence, from }) =>
    parseLosses(evidence).map((loss) => ({ ...loss, time: from })),
  );
}

export function hasLostData({ files, names }: NodeLoss): boolean {
  return files.length > 0 || names.length > 0;
}

/** Describes what a crash undid, such as `640 bytes of log, rename a to b`, or `nothing`. */
export function describeLostWrites(loss: NodeLoss): string {
  const { files, names } = loss;
  const moreFiles = loss.moreFiles + Math.max(0, files.length - MAX_LISTED_FILES);
  const moreNames = loss.moreNames + Math.max(0, names.length - MAX_LISTED_FILES);
  const parts = [
    ...files.slice(0, MAX_LISTED_FILES).map(({ file, bytes }) => `${plural(bytes, 'byte')} of ${file}`),
    ...(moreFiles > 0 ? [`data of ${plural(moreFiles, 'more file')}`] : []),
    ...names.slice(0, MAX_LISTED_FILES).map((change) => `“${change}”`),
    ...(moreNames > 0 ? [plural(moreNames, 'more name change')] : []),
  ];
  return parts.join(', ') || 'nothing';
}

/** Says which kinds of crash a run had. Returns no phrase if the host does not record that. */
export function summarizeLosses(losses: readonly NodeLoss[]): readonly string[] {
  const power = losses.filter(({ loses }) => loses !== 'nothing');
  const kills = losses.length - power.length;
  const bytes = power.reduce((sum, loss) => sum + loss.bytes, 0);
  const names = power.reduce((sum, loss) => sum + loss.names.length + loss.moreNames, 0);
  const undone = `${plural(bytes, 'unsynced byte')}${names > 0 ? ` and ${plural(names, 'name change')}` : ''}`;
  return [
    ...(kills > 0 ? [`${plural(kills, 'process kill')} kept unsynced data`] : []),
    ...(power.length > 0 ? [`${plural(power.length, 'power loss', 'es')} undid ${undone}`] : []),
  ];
}
