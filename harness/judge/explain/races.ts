/** Puts the proof of the check `races` into words and tables. It adds what the service sent to its database, if the host has logged that. */
import { dirname } from 'node:path';
import type { ProofRow, RaceOutcome, RaceProof } from '../../../checkers/races/proof.ts';
import { readHistory } from '../../../history/reader.ts';
import type { LoggedRequest } from '../../../nemesis/moments/requests.ts';
import { ANY_REQUEST, PREPARATION } from '../../../nemesis/moments/sends.ts';
import { formatMilliseconds, plural } from '../../../platform/text/text.ts';
import { readRequests } from '../../store/requests.ts';
import type { ViolationText } from './phrases.ts';

const MAX_STATEMENTS = 16;
const MAX_CONNECTIONS = 4;
const RACERS = ['A', 'B'];
const USER_TEXTS = {
  leak: "A and B are different users, and one of them got the other's data.",
  lack: 'A and B are different users, and a reply lacked the data of its own user.',
  status: 'A and B are different users, and one of them got a status that neither gets alone.',
} as const;

export function explainRace(
  history: string,
  proof: RaceProof,
): ViolationText & { readonly figure: readonly string[] } {
  const { kind, fault, references, lasted, hasDamaged, suspect } = proof;
  const statements = kind === 'burst' ? [] : statementLines(readRequests(dirname(history)), proof);
  return {
    pattern: fault === null ? 'race' : 'interrupted request',
    sentences: [
      ...(proof.harm === undefined ? [] : [USER_TEXTS[proof.harm]]),
      `${fault === null ? timingText(proof) : strikeText(history, proof)} None of ${references} trials ${fault === null ? 'in sequence' : 'without a fault'} had this outcome.`,
      ...(lasted > 0
        ? [`The difference was still there after ${formatMilliseconds(Number(lasted.toPrecision(2)))}.`]
        : []),
      ...(hasDamaged ? ['Afterwards the service failed without concurrency too, so the run ended.'] : []),
      ...(suspect === undefined
        ? []
        : [`The trial before the first failure belonged to ${suspect}, which may have done the damage.`]),
    ],
    figure: [
      ...outcomeLines(proof),
      ...(statements.length > 0
        ? ['', '  Sent in this order; a statement may have waited for a lock:', ...statements]
        : []),
    ],
  };
}

function strikeText(history: string, { fault, from, until }: RaceProof): string {
  for (const { time, f, value } of readHistory(history)) {
    if (time > until) break;
    const { moment } = Object(value) as { readonly moment?: string };
    if (time >= from && f === `${fault}.start` && moment !== undefined)
      return `A ${fault} struck inside A, ${moment}.`;
  }
  return `A ${fault} struck inside A.`;
}

function timingText({ kind, timing }: RaceProof): string {
  if (kind === 'burst') return 'All copies of A were sent together.';
  if ('order' in timing) {
    const [first, second] = timing.order.map((racer) => RACERS[racer]);
    return `${second} was sent as soon as ${first} had its reply.`;
  }

  const offset = 'offset' in timing ? timing.offset : 0;
  if (offset === 0) return 'A and B were sent together.';
  const [first, second] = offset < 0 ? RACERS.toReversed() : RACERS;
  const delay = formatMilliseconds(Number(Math.abs(offset).toPrecision(2)));
  const held = timing.kind === 'inside' ? ', while a reply to the service was held back' : '';
  return `${second} was sent ${delay} after ${first}${held}.`;
}

function orderText({ kind, fault }: RaceProof, { order }: Shown): string {
  if (kind === 'users' || kind === 'burst') return 'in turn';
  const names = order.map((racer) => RACERS[racer]);
  if (fault !== null) return names.length === 0 ? 'without A' : 'without a fault';
  return names.length === 2 ? names.join(', then ') : names.length === 1 ? `${names[0]} alone` : 'neither';
}

type Shown = Omit<RaceOutcome, 'count'>;

/** Returns a table for each distinct outcome, worst first. */
export function outcomeLines(proof: RaceProof): readonly string[] {
  const { outcomes = [], hits } = proof;
  if (outcomes.length < 2) return [...alignColumns(cellsOfTable(proof, proof, '')), ...refusalLines(proof)];

  const others = hits - outcomes.reduce((sum, { count }) => sum + count, 0);
  const tables = outcomes.map((one) => cellsOfTable(proof, one, `In ${plural(one.count, 'trial')}:`));
  const lines = [...alignColumns(tables.flat())];
  return [
    ...tables.flatMap((table, at) => [...lines.splice(0, table.length), ...refusalLines(outcomes[at]!)]),
    ...(others > 0 ? [`${plural(others, 'further trial')} had other outcomes.`] : []),
  ];
}

function refusalLines({ refusal }: Shown): readonly string[] {
  if (refusal === undefined) return [];
  const { racer, status } = refusal;
  return [
    `    ${RACERS[racer]} had no effect. If its reply is a refusal, add \`refused: ${status}\` to the request.`,
  ];
}

function cellsOfTable(proof: RaceProof, outcome: Shown, title: string): readonly (readonly string[])[] {
  const cellsOf = ({
    label,
    differs,
    differences,
    more,
    ...row
  }: ProofRow): readonly (readonly string[])[] => [
    [`${differs ? '✗' : ' '} ${label || ' '} ${row.do}`, row.actual, row.expected],
    ...differences.map(({ path, actual, expected }) => [`      ${path}`, actual, expected]),
    ...(more > 0 ? [[`      and ${plural(more, 'more path')}`]] : []),
  ];
  const heading =
    proof.fault !== null
      ? `with the ${proof.fault}`
      : 'order' in outcome.timing
        ? 'without a pause'
        : 'together';
  return [[title, heading, orderText(proof, outcome)], ...outcome.rows.flatMap(cellsOf)];
}

/** Which connection served which racer is not known, so the columns have no such names. */
function statementLines(logged: readonly LoggedRequest[], { from, until }: RaceProof): readonly string[] {
  const nameOf = ({ statement, name }: LoggedRequest): string => statement ?? name;
  const requests = logged.filter(
    (request) =>
      request.sent >= from && request.sent <= until && ![ANY_REQUEST, PREPARATION].includes(nameOf(request)),
  );
  const connections = [...new Set(requests.map(({ connection }) => connection))].slice(0, MAX_CONNECTIONS);
  if (connections.length === 0) return [];

  const heading = connections.map((connection) => {
    const { node, peer } = requests.find((request) => request.connection === connection)!;
    return `    ${node} → ${peer}`;
  });
  const runs: { readonly connection: number; readonly name: string; count: number }[] = [];
  for (const request of requests.filter(({ connection }) => connections.includes(connection))) {
    const last = runs.at(-1);
    const name = nameOf(request);
    if (last?.connection === request.connection && last.name === name) last.count++;
    else runs.push({ connection: request.connection, name, count: 1 });
  }

  const rows = runs.map(({ connection, name, count }) =>
    connections.map((one) => (one === connection ? `    ${name}${count > 1 ? ` (${count}×)` : ''}` : '')),
  );
  // The writes of a request come last.
  const omitted = Math.max(0, rows.length - MAX_STATEMENTS);
  return alignColumns([
    heading,
    ...(omitted > 0 ? [[`    (${omitted} earlier)`]] : []),
    ...rows.slice(omitted),
  ]);
}

export function alignColumns(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column]!))
      .join('  ')
      .trimEnd(),
  );
}
