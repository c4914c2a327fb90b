/** Reads from a run's history what the cluster view must know before it collects events. */
import { FaultLog, wasActive } from '../../../checkers/run/faults.ts';
import { isList } from '../../../history/json.ts';
import { readOps } from '../../../history/reader.ts';
import type { evidenceOf } from '../../judge/explain/evidence.ts';
import { listNodes } from '../../store/node-logs.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import type { BandFault } from '../page/cluster/data.ts';
import { FinalWait } from '../../diagnose/trace/final-wait.ts';

/** Times are in ns, except those of the faults. */
export interface HistorySurvey {
  readonly nodes: readonly string[];
  readonly faults: readonly BandFault[];
  /** The indexes of the ops of the proof, the most relevant first, and their times. */
  readonly cited: readonly number[];
  readonly citedTimes: ReadonlyMap<number, number>;
  /** When each mark that the plan requires was first reached. */
  readonly markTimes: ReadonlyMap<string, number>;
  readonly length: number;
  readonly end: number;
  /** When a long final wait began. */
  readonly waitStart?: number | undefined;
}

export async function surveyHistory(
  folder: RunFolder,
  { indexes, values }: ReturnType<typeof evidenceOf>,
): Promise<HistorySurvey> {
  const nodes = new Set(listNodes(folder.nodes));
  const log = new FaultLog();
  const wait = new FinalWait();
  const cited = new Set(indexes);
  const citedTimes = new Map<number, number>();
  const markTimes = new Map<string, number>();
  let length = 0;
  let end = 0;
  await readOps(folder.history, (op) => {
    log.push(op);
    wait.push(op);
    if (op.f === 'node.status' && op.node !== undefined) nodes.add(op.node);
    if (op.f === 'reached' && typeof op.value === 'string') markTimes.set(op.value, op.time);
    if (values.length > 0 && op.type === 'invoke' && values.includes(JSON.stringify(op.value)))
      cited.add(op.index);
    if (cited.has(op.index)) citedTimes.set(op.index, op.time);
    length++;
    end = op.time;
  });

  const faults = log.faults
    .filter(wasActive)
    .map(({ name, description = '', from, started, endTime, targets }) => ({
      from: (started?.time ?? from) / 1e6,
      until: (endTime ?? end) / 1e6,
      text: `${name} ${description}`,
      nodes: isList(targets) ? targets.map(String) : [],
    }));
  return {
    nodes: [...nodes].sort((a, b) => a.localeCompare(b, 'en', { numeric: true })),
    faults,
    cited: [...cited],
    citedTimes,
    markTimes,
    length,
    end,
    waitStart: wait.period?.from,
  };
}
