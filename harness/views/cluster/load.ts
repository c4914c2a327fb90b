/** Builds the cluster view of a run folder. */
import { violationDetailsOf } from '../../../checkers/details.ts';
import { FaultLog, wasActive } from '../../../checkers/run/faults.ts';
import { isList } from '../../../history/json.ts';
import { readOps } from '../../../history/reader.ts';
import { KINDS } from '../../diagnose/trace/event.ts';
import { readRunEvents, type EventRequest } from '../../diagnose/trace/run-events.ts';
import { evidenceOf } from '../../judge/explain/evidence.ts';
import { checksToShow, explanationToShow } from '../../judge/findings/shown.ts';
import { listNodes } from '../../store/node-logs.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { BandFault, ClusterData, ClusterRow } from '../page/cluster/data.ts';
import { clusterRows } from './rows.ts';

export interface LoadedCluster extends ClusterData {
  /** Whether a replay that executes the run's programs or modules would add details. */
  readonly needsReplay: boolean;
}

/** Resolves with undefined if the run has no nodes or no events. */
export async function loadCluster(
  folder: RunFolder,
  verdict: RunVerdict,
  request: Pick<EventRequest, 'mayExecute' | 'signal' | 'focus'>,
): Promise<LoadedCluster | undefined> {
  const checks = checksToShow(verdict) as RunVerdict['checks'];
  const failed = checks.find((check) => check.verdict === 'invalid');
  const [broken] = (violationDetailsOf(checks, 'invariants')?.invariants ?? [])
    .flatMap(({ name, broken }) => (broken === null ? [] : { name, ...broken }))
    .sort((a, b) => a.time - b.time);
  const { nodes, faults, cited, citedTime, end } = await surveyHistory(
    folder,
    evidenceOf(checks, explanationToShow(verdict)),
  );
  if (nodes.length === 0) return undefined;
  const kinds = KINDS.filter((kind) => kind !== 'syscall');
  const found = await readRunEvents(folder, { focus: failed ? (citedTime ?? end) : 0, ...request, kinds });
  const { lanes, bands, rows, citedRows } = clusterRows(found, nodes, cited);
  if (rows.length === 0) return undefined;
  const insert = (
    row: ClusterRow,
    after = rows.findLastIndex(({ time }) => time <= row.time),
  ): ClusterRow => {
    rows.splice(after + 1, 0, row);
    return row;
  };
  const [from = 0, until = Infinity] = found.completeSpan ?? [];
  const gap = { kind: 'gap', lanes: [] } as const;
  if (from > 0) insert({ ...gap, time: from / 1e6, text: 'until here, only faults and roles are listed' });
  if (until < end)
    insert({ ...gap, time: until / 1e6, text: 'from here on, only faults and roles are listed' });

  const violation = { kind: 'violation', weight: 'cited' } as const;
  let focus = rows.find(({ kind }) => kind === 'violation');
  if (broken !== undefined)
    focus ??= insert({
      ...violation,
      time: broken.time / 1e6,
      lanes: broken.nodes.map((node) => lanes.indexOf(node)).filter((lane) => lane > 0),
      text: `${broken.name} is broken: ${broken.what}`,
    });
  if (failed !== undefined && failed.checker !== 'invariants') {
    const proof = citedRows.get(cited[0] ?? -1);
    const time = proof?.time ?? (citedTime ?? end) / 1e6;
    focus = insert({ ...violation, time, lanes: [], text: failed.summary }, proof && rows.indexOf(proof));
  }
  const firstLeader = Math.min(
    ...bands.map((band) => band.find(({ tone }) => tone === 'leader')?.from ?? Infinity),
  );
  focus ??=
    rows.find(({ kind, time }) => kind === 'fault' && time > firstLeader) ??
    rows.find(({ kind, time }) => kind === 'status' && time >= firstLeader) ??
    rows.find(({ kind }) => kind === 'fault') ??
    rows.find(({ kind }) => kind === 'op');
  return {
    lanes,
    bands,
    rows,
    faults,
    end: Math.max(1, rows.at(-1)!.time),
    focus: focus === undefined ? 0 : rows.indexOf(focus),
    notes: found.gaps,
    needsReplay: found.needsReplay,
  };
}

interface HistorySurvey {
  readonly nodes: readonly string[];
  readonly faults: readonly BandFault[];
  /** The indexes of the ops of the proof, the most relevant first. */
  readonly cited: readonly number[];
  /** The times of that op and of the last one, in ns. */
  readonly citedTime: number | undefined;
  readonly end: number;
}

async function surveyHistory(
  folder: RunFolder,
  { indexes, values }: ReturnType<typeof evidenceOf>,
): Promise<HistorySurvey> {
  const nodes = new Set(listNodes(folder.nodes));
  const log = new FaultLog();
  const cited = [...indexes];
  let citedTime: number | undefined;
  let end = 0;
  await readOps(folder.history, (op) => {
    log.push(op);
    if (op.f === 'node.status' && op.node !== undefined) nodes.add(op.node);
    if (values.length > 0 && op.type === 'invoke' && values.includes(JSON.stringify(op.value)))
      cited.push(op.index);
    if (op.index === cited[0]) citedTime = op.time;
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
    cited,
    citedTime,
    end,
  };
}
