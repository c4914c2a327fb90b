/** Builds the cluster view of a run folder. */
import { violationDetailsOf } from '../../../checkers/details.ts';
import type { DetailSpans } from '../../diagnose/trace/detail-spans.ts';
import { KINDS } from '../../diagnose/trace/event.ts';
import { firstMessageTime } from '../../diagnose/trace/messages.ts';
import { readRunEvents, type EventRequest } from '../../diagnose/trace/run-events.ts';
import { evidenceOf } from '../../judge/explain/evidence.ts';
import { checksToShow, explanationToShow } from '../../judge/findings/shown.ts';
import { readPlan } from '../../judge/recorded-plan.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { ClusterData, ClusterRow } from '../page/cluster/data.ts';
import { storyOf } from '../report/story.ts';
import { abridge } from './abridge.ts';
import { clusterRows, type ClusterRows } from './rows.ts';
import { chooseSpans } from './spans.ts';
import { surveyHistory, type HistorySurvey } from './survey.ts';

export interface ClusterRequest extends Pick<EventRequest, 'mayExecute' | 'signal' | 'focus'> {
  /** Builds only as many rows as a page holds. */
  readonly isAbridged?: boolean;
}

export interface LoadedCluster extends ClusterData {
  /** Whether a replay that executes the run's programs or modules would add details. */
  readonly needsReplay: boolean;
}

/** Resolves with undefined if the run has no nodes or no events. */
export async function loadCluster(
  folder: RunFolder,
  verdict: RunVerdict,
  { isAbridged = false, ...request }: ClusterRequest,
): Promise<LoadedCluster | undefined> {
  const checks = checksToShow(verdict) as RunVerdict['checks'];
  const failed = checks.find((check) => check.verdict === 'invalid');
  const [broken] = (violationDetailsOf(checks, 'invariants')?.invariants ?? [])
    .flatMap(({ name, broken }) => (broken === null ? [] : { name, ...broken }))
    .sort((a, b) => a.time - b.time);
  const survey = await surveyHistory(folder, evidenceOf(checks, explanationToShow(verdict)));
  const { nodes, faults, cited, end } = survey;
  if (nodes.length === 0) return undefined;

  const read = await readPlan(folder.plan);
  const marks = ('plan' in read ? read.plan.require.marks : undefined) ?? [];
  const citedTime = survey.citedTimes.get(cited[0] ?? -1);
  const violationTime = failed && ((failed.checker === 'invariants' ? broken?.time : citedTime) ?? end);
  const centre = request.focus ?? violationTime ?? survey.markTimes.get(marks[0] ?? '');
  const spansFor = (isReplayed: boolean): DetailSpans | undefined =>
    chooseSpans(
      folder,
      survey,
      centre ?? firstFaultTime(survey, detailsStart(folder, isReplayed)),
      isReplayed,
    );
  const found = await readRunEvents(folder, {
    ...request,
    focus: centre ?? 0,
    kinds: KINDS.filter((kind) => kind !== 'syscall'),
    ...(isAbridged && { chooseSpans: spansFor }),
  });
  const built = clusterRows(found, nodes, cited, marks);
  const { lanes, bands, rows, citedRows } = built;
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
  const start = detailsStart(folder, found.hasEveryState);
  const lesson = marks[0] === undefined ? undefined : lessonRow(built, marks[0], survey);
  focus ??= lesson ?? firstTurn(built, firstFaultTime(survey, start) / 1e6, start / 1e6);

  const story = storyOf(folder, verdict);
  const data: LoadedCluster = {
    lanes,
    bands,
    rows,
    faults,
    end: Math.max(1, rows.at(-1)!.time, end / 1e6),
    focus: focus === undefined ? 0 : rows.indexOf(focus),
    ...(story !== undefined && { story }),
    ...(survey.waitStart !== undefined && faults.length > 0 && { waitStart: survey.waitStart / 1e6 }),
    notes: found.gaps,
    needsReplay: found.needsReplay,
  };
  if (!isAbridged) return data;
  const asked =
    request.focus === undefined ? -1 : rows.findLastIndex(({ time }) => time * 1e6 <= request.focus!);
  return { ...data, ...abridge(data, { spans: found.spans, centre: asked < 0 ? data.focus : asked }) };
}

/** Returns the time from which messages are at hand, in ns. The folder of a long run has only its last ones. */
const detailsStart = (folder: RunFolder, isReplayed: boolean): number =>
  isReplayed ? 0 : (firstMessageTime(folder) ?? 0);

/** Returns the start of the first fault from `start` on, or else `start`. Both are in ns. */
function firstFaultTime({ faults }: HistorySurvey, start: number): number {
  const time = Math.min(...faults.map(({ from }) => from * 1e6).filter((from) => from >= start));
  return time === Infinity ? start : time;
}

/** A scene's mark may also occur while the cluster starts, but its lesson follows the first fault. */
function lessonRow(
  { markRows }: ClusterRows,
  mark: string,
  { faults }: HistorySurvey,
): ClusterRow | undefined {
  const rows = markRows.get(mark) ?? [];
  return rows.find(({ time }) => time >= (faults[0]?.from ?? 0)) ?? rows[0];
}

/** Returns the first fault that hits a working cluster, or else the first row of interest. Times are in ms. */
function firstTurn({ rows, bands }: ClusterRows, faultTime: number, start: number): ClusterRow | undefined {
  const firstLeader = Math.min(
    ...bands.map((band) => band.find(({ tone }) => tone === 'leader')?.from ?? Infinity),
  );
  const isLong = start > firstLeader;
  return (
    rows.find(({ kind, time }) => kind === 'fault' && time > Math.max(firstLeader, start)) ??
    (isLong ? rows.find(({ time }) => time >= faultTime) : undefined) ??
    rows.find(({ kind, time }) => kind === 'status' && time >= firstLeader) ??
    rows.find(({ kind }) => kind === 'fault') ??
    rows.find(({ kind }) => kind === 'op')
  );
}
