/** Names the functions and lines of a user's simulated system that took part in a failure. It states what ran, not what is wrong. */
import { url as debuggerUrl } from 'node:inspector';
import { describeFrame } from '../../../../platform/node/busy-stack.ts';
import type { Explanation, RunVerdict } from '../../../store/verdict.ts';
import type { Op } from '../../../../history/op.ts';
import { joinWithAnd } from '../../../../history/wording.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import { followTargets, type FollowedTurn, type Visit } from './follow.ts';
import type { RecordedSimulation } from './replay.ts';
import type { SourceFrame } from './stepper.ts';
import { targetsOf, type SourceTarget } from './targets.ts';
import { violationDetailsOf } from '../../../../checkers/details.ts';
import { commonFunctions, firstSteps, listPath, type Step } from './path.ts';
import { interleavingLines } from './interleaving.ts';
import { isClient, lossText, messageName } from '../../../judge/explain/messages/recorded.ts';
import type { Fact } from '../../../judge/story/facts.ts';
import { withCode } from '../../../judge/story/narrator.ts';
import { sentencesOf } from '../../../judge/story/wording.ts';
import { isWriteOp } from '../../../../checkers/run/reads.ts';

const MAX_NAMED = 4;

export interface SourcePlace {
  readonly facts: readonly Fact[];
  /** For an operation: the same functions, in brief. */
  readonly lines?: readonly string[];
  /** True for an operation that ran only functions without a name, such as the one handler of a server. */
  readonly isAnonymous?: boolean;
  /** Where a debugger should stop. */
  readonly stop: { readonly turn: FollowedTurn; readonly frame: SourceFrame } | undefined;
}

/** Adds one place in the user's code to the story of a failed run. */
export async function withSourceLines(
  run: RecordedSimulation,
  checks: RunVerdict['checks'],
  explanation: Explanation,
): Promise<Explanation> {
  const [race] =
    violationDetailsOf(checks.filter(({ verdict }) => verdict === 'invalid').slice(0, 1), 'races')?.proofs ??
    [];
  if (race !== undefined && explanation.figure !== undefined) {
    const lines =
      race.fault === null && race.kind !== 'burst' && debuggerUrl() === undefined
        ? await interleavingLines(run, race)
        : [];
    const figure = lines.length === 0 ? explanation.figure : [...explanation.figure, '', ...lines];
    return { ...explanation, figure };
  }

  // An attached debugger would stop at every step.
  const targets = debuggerUrl() === undefined ? targetsOf(run.history, { checks, explanation }) : [];
  const places = (await locateTargets(run, targets)) ?? [];

  // The code that took a lost write says more than the read that misses it.
  const writes = targets
    .filter((target) => target.kind === 'operation')
    .filter(({ invocation }) => isWriteOp(invocation));
  const lostWrite = /\blost\b/.test(explanation.pattern)
    ? (writes.find(({ isLost }) => isLost) ?? writes[0])
    : undefined;
  const known = places.filter((place) => place.facts.length > 0);
  const place =
    known.find((one) => targets[places.indexOf(one)] === lostWrite) ??
    known.find(({ isAnonymous }) => isAnonymous !== true) ??
    known[0];
  const lostCall = [place, ...known]
    .flatMap((one) => one?.facts ?? [])
    .find(({ kind }) => kind === 'lost call');
  const added = new Set([...(place?.facts ?? []), ...(lostCall ? [lostCall] : [])]);
  const story = withCode(explanation, [...added]);

  const sources = places.flatMap(({ facts: own, lines }, nth) => {
    const target = targets[nth]!;
    const sentences = own
      .flatMap(sentencesOf)
      .flatMap(({ text }) => (story.sentences.includes(text) ? text : []));
    return target.kind === 'operation' && lines ? { op: target.invocation.index, lines, sentences } : [];
  });
  return { ...story, ...(sources.length > 0 && { sources }) };
}

/** Returns undefined if the run does not repeat. */
export async function locateTargets(
  run: RecordedSimulation,
  targets: readonly SourceTarget[],
): Promise<readonly SourcePlace[] | undefined> {
  const followed = targets.length === 0 ? [] : await followTargets(run, targets);
  const isCommon = commonFunctions(followed?.flat().flatMap(({ work }) => work ?? []) ?? []);
  return followed?.map((visits, nth) => {
    const target = targets[nth]!;
    const turn = visits.at(-1)?.turns[0];
    const first = turn?.steps[0]?.stack[0];
    if (turn === undefined || first === undefined) return { facts: [], stop: undefined };

    const stop = { turn, frame: first };
    if (target.kind === 'operation')
      return { ...describeOperation(target.invocation, visits, isCommon), stop };
    if (target.kind === 'time') return { facts: [], stop };
    if (target.entry.f === 'invariant') return invariantPlace(turn);
    return { facts: [], stop: { turn, frame: turn.steps.at(-1)!.stack[0]! } };
  });
}

function describeOperation(
  invocation: Op,
  visits: readonly Visit[],
  isCommon: (frame: SourceFrame) => boolean,
): Omit<SourcePlace, 'stop'> {
  const { f, index } = invocation;
  const last = visits.at(-1)!;
  const { node, steps } = last.turns[0]!;
  const handler = steps[0]!.stack.at(-1)!;
  const answer = answeringFrame(last);
  const called = firstSteps(
    steps.filter(
      ({ stack }) => stack.length > 1 && stack[0]!.name !== '' && stack.at(-1)!.owner === handler.owner,
    ),
  );
  const calls =
    (answer ?? handler).owner === handler.owner && called.length > 0
      ? `, which called ${listPath(called, isCommon)}`
      : '';
  const verb = refusalOf(last) !== undefined ? 'refused' : answer === undefined ? 'handled' : 'answered';

  const refusals = visits.slice(0, -1).flatMap((visit) => {
    const [turn] = visit.turns;
    const reason = refusalOf(visit);
    if (reason === undefined || turn!.steps.length === 0) return [];
    return `${turn!.node} (${elideMiddle(reason, 60)})`;
  });
  const main = `${describeFrame(answer ?? handler)}${calls}`;
  const further = furtherWork(
    last,
    [answer ?? handler, handler, ...(calls === '' ? [] : called.map(({ stack }) => stack[0]!))],
    isCommon,
  );

  const facts: Fact[] = [
    { kind: 'served', op: index, f, node, verb, place: main, further, refusedBy: [...new Set(refusals)] },
  ];
  const lost = last.work!.lost.find(({ dest }) => !isClient(dest));
  if (lost !== undefined) {
    const { src, dest, body, fate } = lost;
    facts.push({
      kind: 'lost call',
      op: index,
      f,
      name: messageName(body),
      src,
      dest,
      fate: lossText(fate, dest),
    });
  }
  return {
    facts,
    lines: [`in ${main}`, ...(further.length === 0 ? [] : [further.join('; ')])],
    isAnonymous: [...steps, ...last.work!.steps].every(({ stack }) => stack[0]!.name === ''),
  };
}

/** Says which other functions each node ran for a request. Nodes that ran the same ones share a clause. */
function furtherWork(
  { turns, work, reply }: Visit,
  named: readonly SourceFrame[],
  isCommon: (frame: SourceFrame) => boolean,
): readonly string[] {
  const nodesByText = new Map<string, string[]>();
  for (const node of work!.nodes) {
    const isAsked = node === turns[0]!.node;
    const steps = work!.steps.filter((step) => step.node === node);
    const entered = firstSteps(steps).filter(
      ({ stack }) => !isAsked || !named.some((frame) => frame.owner === stack[0]!.owner),
    );
    // Of the anonymous functions, only those that a server calls directly are worth naming, such as the handler of a route.
    const isHandler = ({ owner }: SourceFrame): boolean =>
      (!isAsked || reply === undefined) &&
      steps.some(({ stack }) => stack.length === 1 && stack[0]!.owner === owner);
    const shown = entered.filter(({ stack }) => stack[0]!.name !== '' || isHandler(stack[0]!));
    if (shown.length === 0) continue;

    const text = listPath(shown, isCommon);
    nodesByText.getOrInsert(text, []).push(node);
  }
  return [...nodesByText].map(([text, nodes]) => `${joinWithAnd(nodes.sort())} ran ${text}`);
}

function refusalOf({ reply }: Visit): string | undefined {
  const { type, error } = Object(reply?.response) as { type?: unknown; error?: unknown };
  return type === 'refused' ? String(error) : undefined;
}

/** Returns the call of `env.reply`, or the `return` of the operation's function, unless another request's could be mistaken for it. */
function answeringFrame({ turns, reply, isPartial }: Visit): SourceFrame | undefined {
  if (reply === undefined || isPartial === true) return undefined;
  const { name, owner } = turns[0]!.steps[0]!.stack.at(-1)!;
  if (name.endsWith('onRequest')) return reply.step?.stack[0];
  if (Object(reply.response).error !== undefined && Object(reply.response).type !== 'declined')
    return undefined;

  const returns = turns
    .flatMap(({ steps }) => steps.map(({ stack }) => stack[0]!))
    .filter((frame) => frame.isReturning && frame.owner === owner);
  return returns.every(({ line }) => line === returns[0]!.line) ? returns[0] : undefined;
}

function invariantPlace(turn: FollowedTurn): SourcePlace {
  const { node, steps } = turn;
  const changes = steps.flatMap(({ stack, changed }, nth) => {
    if (changed.length === 0) return [];
    // A change shows at the next step. After an `await`, the previous step belongs to other code.
    const frame = steps[nth - 1]!.stack.find(
      ({ owner, isReturning }) => !isReturning && stack.some((other) => other.owner === owner),
    );
    return frame === undefined ? [] : { frame, changed, place: describeFrame(frame) };
  });
  const entered = firstFrames(steps.filter(({ stack }) => stack.length === 1));
  const texts = [...new Set(changes.map(({ place }) => place))].map((place) => {
    const fields = new Set(changes.flatMap((change) => (change.place === place ? change.changed : [])));
    return `${joinWithAnd([...fields])} in ${place}`;
  });

  return {
    facts: [{ kind: 'broke invariant', node, ran: listFrames(entered), changed: abridge(texts) }],
    stop: { turn, frame: changes[0]?.frame ?? steps[0]!.stack[0]! },
  };
}

const firstFrames = (steps: readonly Step[]): readonly SourceFrame[] =>
  firstSteps(steps).map(({ stack }) => stack[0]!);

const listFrames = (frames: readonly SourceFrame[]): string =>
  joinWithAnd(abridge(frames.map(describeFrame)));

const abridge = (texts: readonly string[]): readonly string[] =>
  texts.length > MAX_NAMED ? [...texts.slice(0, MAX_NAMED), `${texts.length - MAX_NAMED} more`] : texts;
