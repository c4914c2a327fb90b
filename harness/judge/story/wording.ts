/** Puts each kind of fact into words, and says how much it matters. */
import { formatLogLine } from '../../../checkers/run/crashes/log-lines.ts';
import { frameText } from '../../../checkers/run/crashes/stack-frames.ts';
import { stopKindOf } from '../../../checkers/run/fault-sentences.ts';
import type { Fault } from '../../../checkers/run/faults.ts';
import { waitSentence } from '../../../checkers/run/waited.ts';
import { formatNsAsSeconds } from '../../../checkers/wording.ts';
import { formatValue } from '../../../history/notation.ts';
import type { OpAttempt } from '../../../history/op.ts';
import { joinWithAnd, plural } from '../../../history/wording.ts';
import type { LoggedRequest } from '../../../nemesis/moments/requests.ts';
import { ANY_REQUEST } from '../../../nemesis/moments/sends.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import { formatMilliseconds } from '../../../platform/text/text.ts';
import { observationSentence, typeHint } from '../explain/phrases.ts';
import { displayValue } from '../explain/value.ts';
import { RANKS, type Fact, type Sentence } from './facts.ts';
import { outageSentences } from './outage.ts';

/** The ranks of the lines of logs that a story may quote. */
const LOG_RANKS = [RANKS.evidence, RANKS.background, RANKS.spare];
const MAX_PRINTED_LINES = 3;
const MAX_QUOTE_LENGTH = 240;
/** Of more attempts, only the first ones and the last are listed. */
const MAX_ATTEMPTS = 4;
const OUTCOMES = { ok: 'acknowledged', fail: 'failed', info: 'unknown' } as const;
const STOP_PHRASES = { crash: 'was killed', 'power-loss': 'lost power', shutdown: 'was shut down' };

const at = formatNsAsSeconds;
const quote = (text: string): string =>
  `“${formatLogLine(text.length > MAX_QUOTE_LENGTH ? `${text.slice(0, MAX_QUOTE_LENGTH)}…` : text)}”`;

export function sentencesOf(fact: Fact): readonly Sentence[] {
  const one = (topic: Sentence['topic'], rank: number, text: string, time?: number): Sentence[] => [
    { topic, rank, text, ...(time !== undefined && { time }) },
  ];
  switch (fact.kind) {
    case 'answer': {
      const { time, node = 'the server', f, op, text } = fact;
      return one(
        'answer',
        RANKS.always,
        `At ${at(time)}, ${node} answered the ${f} (op ${op}) with ${quote(text)}.`,
        time,
      );
    }
    case 'logs':
      return fact.lines
        .slice(0, LOG_RANKS.length)
        .flatMap(({ time, node, text }, nth) =>
          one('log', LOG_RANKS[nth]!, `At ${at(time)}, ${node} logged ${quote(text)}.`, time),
        );
    case 'kill':
      return []; // It is a part of its fault's sentence.
    case 'two leaders': {
      const { time, role, stale, current } = fact;
      const text = `${stale.node} still reported itself as ${role} of term ${stale.term} at ${at(time)}, when ${current.node} was ${role} of term ${current.term}.`;
      return one('status', RANKS.proof, text, time);
    }
    case 'status change':
      return statusChangeTexts(fact).flatMap((text) => one('status', RANKS.proof, text));
    case 'last status':
      return one('status', RANKS.proof, observationSentence(fact));
    case 'outage':
      return outageSentences(fact);
    case 'resent': {
      const { invocation, completion, among } = fact;
      const { f, value, index, time } = invocation;
      const operation = `The ${f}${value === undefined ? '' : ` of ${displayValue(value)}`} (op ${index})`;
      const text = `${operation} was ${describeAttempts(completion.attempts ?? [])}${doubt(among, 'resent operation')}.`;
      return one('request', among === undefined ? RANKS.evidence : RANKS.useful, text, time);
    }
    case 'interrupted': {
      const { node, peer, sent } = fact.request;
      const text = `${node} sent ${nameOf(fact.request)} to ${peer} at ${at(sent)}${fateOf(fact)}${sequelOf(fact)}${doubt(fact.among, 'interrupted request')}.`;
      return one('request', RANKS.evidence, text, sent);
    }
    case 'strike':
      return one(
        'fault',
        RANKS.always,
        `A ${fact.fault} struck inside A${fact.moment ? `, ${fact.moment}` : ''}.`,
        fact.time,
      );
    case 'aftermath':
      return aftermathTexts(fact).flatMap((text) => one('damage', RANKS.proof, text, fact.time));
    case 'delivery': {
      const { isFirst, journey } = fact;
      const time = 'time' in journey ? journey.time : undefined;
      return one('request', isFirst ? RANKS.proof : RANKS.useful, deliveryText(fact), time);
    }
    case 'lost update': {
      const { read, write, replaced, isFirst, further } = fact;
      const [old, written, lost] = [read, write, replaced].map(({ value = null }) => displayValue(value));
      const more =
        further === 0 ? '' : `; ${further} more ${further === 1 ? 'was' : 'were'} lost in the same way`;
      const text = `${write.node} read ${old} from ${displayValue(write.key)} in ${write.service} at ${at(read.time)} and wrote ${written} there at ${at(write.time)}: that replaced the ${lost} that ${replaced.node} had written at ${at(replaced.time)}${more}.`;
      return one('damage', isFirst ? RANKS.always : RANKS.useful, text, write.time);
    }
    case 'always throws': {
      const { f, thrown, attempts, error, place } = fact;
      const text = `No ${f} succeeded: ${thrown} of ${plural(attempts, 'attempt')} threw, the first with ${JSON.stringify(error)} in ${place}.`;
      return one('error', RANKS.proof, text);
    }
    case 'exception': {
      const { stack } = fact;
      const hint =
        "The exception's stack has no line of the program, so look for a promise that is not awaited, such as that of a fetch(), or an 'error' event without a listener.";
      // The simulator runs every callback through this module.
      const isSimulator = stack[0]!.file === 'node:async_hooks';
      const isForeign = stack.every(({ file }) => file.startsWith('node:'));
      const origin = `The exception came from ${stack.map(frameText).join(', within ')}.`;
      return [
        ...(isForeign && isSimulator ? [] : one('code', RANKS.proof, origin)),
        ...(isForeign ? one('advice', RANKS.evidence, hint) : []),
      ];
    }
    case 'served': {
      const { node, verb, f, op, place, further, refusedBy } = fact;
      const refusal = `It was first refused by ${joinWithAnd(refusedBy)}; a refusal promises that it had no effect there.`;
      const more = further.length === 0 ? '' : `; for that ${f}, ${further.join('; ')}`;
      return [
        ...one('code', RANKS.evidence, `${node} ${verb} the ${f} (op ${op}) in ${place}${more}.`),
        ...(refusedBy.length === 0 ? [] : one('code', RANKS.useful, refusal)),
      ];
    }
    case 'lost call': {
      const { f, op, name, src, dest, fate } = fact;
      return one(
        'code',
        RANKS.useful,
        `For the ${f} (op ${op}), ${name} from ${src} never reached ${dest} (${fate}).`,
      );
    }
    case 'origins': {
      const places = Array.from(fact.byName, ([name, lines]) => `\`${name}\` at ${lines.join(' or ')}`);
      return one('code', RANKS.evidence, `The source sends ${joinWithAnd(places, places.length)}.`);
    }
    case 'broke invariant': {
      const changed = fact.changed.length === 0 ? '' : `, which changed ${fact.changed.join('; ')}`;
      return one('code', RANKS.proof, `The invariant broke when ${fact.node} ran ${fact.ran}${changed}.`);
    }
    case 'waited':
      return one('advice', RANKS.evidence, waitSentence(fact));
    case 'overlap':
      return one(
        'advice',
        RANKS.evidence,
        'No fault was injected, and the first lost add overlapped one whose element was kept: if each reads the set and writes it back, one overwrites the other.',
      );
    case 'empty reads':
      return one(
        'advice',
        RANKS.proof,
        `All ${fact.count} reads of this set were empty; check that the read returns its result.`,
      );
    case 'other type':
      return one('advice', RANKS.proof, typeHint(fact.value, fact.written));
    case 'forgotten':
      return one(
        'advice',
        RANKS.proof,
        'Forgotten connections stay silent after the heal: if the system may need longer to notice that, raise `settle`.',
      );
    case 'initial value': {
      const { value, init } = fact;
      const how =
        init === 'flag'
          ? `--init ${shellWord(formatValue(value))}`
          : `the option \`init: ${JSON.stringify(value)}\``;
      return one(
        'advice',
        RANKS.evidence,
        `If its initial value was ${value === null ? 'null' : displayValue(value)}, pass ${how}.`,
      );
    }
    case 'hint':
      return one('advice', RANKS.useful, `This may be related: ${fact.text}.`);
    case 'plan warning':
      return one('advice', RANKS.evidence, `The plan has a warning for ${fact.text}.`);
  }
}

function aftermathTexts({ lasted, hasDamaged, suspect }: Fact<'aftermath'>): readonly string[] {
  return [
    lasted > 0 &&
      `The difference was still there after ${formatMilliseconds(Number(lasted.toPrecision(2)))}.`,
    hasDamaged && 'Afterwards the service failed without concurrency too, so the run ended.',
    suspect !== undefined &&
      `The trial before the first failure belonged to ${suspect}, which may have done the damage.`,
  ].filter((text) => text !== false);
}

function deliveryText({ element, nodes, journey }: Fact<'delivery'>): string {
  const it = displayValue(element);
  const there = joinWithAnd(nodes);
  if (journey.fate === 'never sent') return `No node sent ${it} to ${nodes.join(' or ')}.`;
  if (journey.fate === 'arrived') {
    const { sender, time, lateFor } = journey;
    const sequel = lateFor
      ? `after its last read ${lateFor[0]} at ${at(lateFor[1])}`
      : 'but its last read does not contain it';
    return `${it} arrived at ${there} from ${sender} at ${at(time)}, ${sequel}.`;
  }

  const { fate, senders, time, tries } = journey;
  const when =
    tries === 1
      ? ` at ${at(time)}`
      : `${tries > senders.length ? ` ${tries} times` : ''}, last at ${at(time)},`;
  const how = { lost: 'and the network lost it', down: 'while it was down', cut: 'into a partition' }[fate];
  return `${joinWithAnd(senders)} sent ${it} to ${there}${when} ${how}, and did not send it again.`;
}

function doubt(among: number | undefined, noun: string): string {
  if (among === undefined) return '';
  return ` (${among === 1 ? 'this' : `this is one of ${plural(among, noun)}, and`} need not be the cause)`;
}

function statusChangeTexts({
  node,
  between,
  changes,
  lines,
  lineCount,
}: Fact<'status change'>): readonly string[] {
  const period = `Between ${between ? `op ${between[0]} and op ${between[1]}` : 'these statuses'}`;
  const shown = lines.slice(-MAX_PRINTED_LINES).map((line) => `“${line}”`);
  const count = lineCount > shown.length ? `${plural(lineCount, 'line')}, ending with ` : '';
  return [
    ...(changes === '' ? [] : [`${period}, ${node} changed ${changes}.`]),
    ...(lineCount === 0
      ? []
      : [`${changes === '' ? period : 'In that time'}, ${node} printed ${count}${joinWithAnd(shown)}.`]),
  ];
}

/** Returns a phrase such as `sent 2 times: to n1 at 0.100 s (unknown: timeout) and to n2 at 1.150 s (acknowledged)`. */
export function describeAttempts(attempts: readonly OpAttempt[]): string {
  const texts = attempts.map(
    ({ time, type, node, error }) =>
      `${node ? `to ${node} ` : ''}at ${at(time)} (${OUTCOMES[type]}${error ? `: ${error}` : ''})`,
  );
  const omitted = texts.length - MAX_ATTEMPTS;
  if (omitted > 0) texts.splice(MAX_ATTEMPTS - 1, omitted, plural(omitted, 'more time'));
  return `sent ${attempts.length} times: ${joinWithAnd(texts)}`;
}

const nameOf = ({ name }: LoggedRequest): string => (name === ANY_REQUEST ? 'a request' : `\`${name}\``);
const phraseOf = (halt: Fault): string =>
  halt.name === 'pause' ? 'was paused' : STOP_PHRASES[stopKindOf(halt)!];

function fateOf({ fate, faults, request, halted }: Fact<'interrupted'>): string {
  const context = faults
    .map((fault) =>
      fault.name === 'partition' ? 'during a partition' : `after ${halted} ${phraseOf(fault)}`,
    )
    .join(' and ');
  switch (fate) {
    case 'sender halted':
      return `, and ${phraseOf(faults[0]!)} before its next request`;
    case 'peer stopped':
      return `, and ${halted} ${phraseOf(faults[0]!)} before it replied`;
    case 'lost':
      return `, but it was lost ${context}`;
    case 'reply lost':
      return `; it arrived, but the reply was lost ${context}`;
    case 'late':
      return `; it waited ${context}, and the reply came only at ${at(request.at)}`;
  }
}

function sequelOf({ repeats, next }: Fact<'interrupted'>): string {
  const [first] = repeats;
  if (first !== undefined) {
    const names = repeats
      .filter(({ node }) => node === first.node)
      .map((one) => nameOf(one).replace(/^a /, ''));
    return `; at ${at(first.sent)}, ${first.node} sent the same ${joinWithAnd([...new Set(names)])} again`;
  }
  return next[0]
    ? `; from ${at(next[0].sent)}, ${next[0].node} went on with ${joinWithAnd(next.map(nameOf))}`
    : '';
}
