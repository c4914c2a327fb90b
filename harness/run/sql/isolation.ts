/** Tests which anomalies each isolation level allows, with one script per anomaly, as the Hermitage test suite does. */
import { fillPlaceholders, statementSql } from '../../../systems/programs/sql/catalogue.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { formatStatementResult } from '../../../platform/text/statements.ts';
import { playScript, type PlayedStatement, type Server } from './player.ts';
import type { ScriptStep } from './script.ts';

export interface AnomalyProbe {
  readonly anomaly: string;
  readonly description: string;
  /** True for the variant in which the transaction that sees the anomaly also writes. */
  readonly isObserverAlsoWriter?: boolean;
  /**
   * Each step is `SESSION SQL`, optionally followed by ` → RESULT`. The anomaly occurred if every commit succeeded and
   * every step returned its listed result.
   */
  readonly steps: readonly string[];
}

const updateSql = (id: number, amount: number): string =>
  `update stock set amount = ${amount} where id = ${id}`;
const selectSql = (id: number): string => `select amount from stock where id = ${id}`;
const SELECT_ALL = 'select amount from stock order by id';
const SELECT_LARGE_AMOUNTS = 'select id from stock where amount >= 300';
const insertSql = (id: number): string => `insert into stock values (${id}, 300)`;

const SETUP_SQL = [
  'create table stock (id int primary key, amount int)',
  'insert into stock values (1, 100), (2, 200)',
];

const T2_UPDATES_BOTH = [`T2 ${updateSql(1, 102)}`, `T2 ${updateSql(2, 202)}`, 'T2 commit'];

export const ANOMALY_PROBES: readonly AnomalyProbe[] = [
  {
    anomaly: 'G0',
    description: 'write cycle',
    steps: [
      `T1 ${updateSql(1, 101)}`,
      ...T2_UPDATES_BOTH,
      `T1 ${updateSql(2, 201)}`,
      'T1 commit',
      `T3 ${SELECT_ALL} → (102) (201)`,
    ],
  },
  {
    anomaly: 'G1a',
    description: 'aborted read',
    steps: [`T1 ${updateSql(1, 101)}`, `T2 ${selectSql(1)} → (101)`, 'T1 rollback', 'T2 commit'],
  },
  {
    anomaly: 'G1b',
    description: 'intermediate read',
    steps: [
      `T1 ${updateSql(1, 101)}`,
      `T2 ${selectSql(1)} → (101)`,
      `T1 ${updateSql(1, 111)}`,
      'T1 commit',
      'T2 commit',
    ],
  },
  {
    anomaly: 'G1c',
    description: 'circular information flow',
    steps: [
      `T1 ${updateSql(1, 101)}`,
      `T2 ${updateSql(2, 202)}`,
      `T1 ${selectSql(2)} → (202)`,
      `T2 ${selectSql(1)} → (101)`,
      'T1 commit',
      'T2 commit',
    ],
  },
  {
    anomaly: 'OTV',
    description: 'observed transaction vanishes',
    steps: [
      `T1 ${updateSql(1, 101)}`,
      `T3 ${selectSql(1)} → (101)`,
      `T3 ${selectSql(2)} → (200)`,
      `T1 ${updateSql(2, 201)}`,
      'T1 commit',
      'T3 commit',
    ],
  },
  {
    anomaly: 'PMP',
    description: 'predicate-many-preceders',
    steps: [
      `T1 ${SELECT_LARGE_AMOUNTS} → no rows`,
      `T2 ${insertSql(3)}`,
      'T2 commit',
      `T1 ${SELECT_LARGE_AMOUNTS} → (3)`,
      'T1 commit',
    ],
  },
  {
    anomaly: 'PMP',
    description: 'predicate-many-preceders',
    isObserverAlsoWriter: true,
    steps: [
      `T1 ${SELECT_LARGE_AMOUNTS} → no rows`,
      `T2 ${insertSql(3)}`,
      'T2 commit',
      'T1 delete from stock where amount >= 300 → 1 row',
      'T1 commit',
    ],
  },
  {
    anomaly: 'P4',
    description: 'lost update',
    steps: [
      `T1 ${selectSql(1)} → (100)`,
      `T2 ${selectSql(1)} → (100)`,
      `T1 ${updateSql(1, 101)}`,
      `T2 ${updateSql(1, 102)}`,
      'T1 commit',
      'T2 commit',
    ],
  },
  {
    anomaly: 'G-single',
    description: 'read skew',
    steps: [`T1 ${selectSql(1)} → (100)`, ...T2_UPDATES_BOTH, `T1 ${selectSql(2)} → (202)`, 'T1 commit'],
  },
  {
    anomaly: 'G-single',
    description: 'read skew',
    isObserverAlsoWriter: true,
    steps: [
      `T1 ${selectSql(1)} → (100)`,
      ...T2_UPDATES_BOTH,
      'T1 delete from stock where amount = 202 → 1 row',
      'T1 commit',
    ],
  },
  {
    anomaly: 'G2-item',
    description: 'write skew',
    steps: [
      `T1 ${selectSql(2)} → (200)`,
      `T2 ${selectSql(1)} → (100)`,
      `T1 ${updateSql(1, 101)}`,
      `T2 ${updateSql(2, 202)}`,
      'T1 commit',
      'T2 commit',
    ],
  },
  {
    anomaly: 'G2',
    description: 'write skew on a predicate',
    steps: [
      `T1 ${SELECT_LARGE_AMOUNTS} → no rows`,
      `T2 ${SELECT_LARGE_AMOUNTS} → no rows`,
      `T1 ${insertSql(3)}`,
      `T2 ${insertSql(4)}`,
      'T1 commit',
      'T2 commit',
    ],
  },
];

/** `read-only`: the anomaly is prevented only in transactions that do not write. */
export type ProbeResult = 'prevented' | 'allowed' | 'read-only';

export interface LevelRow {
  readonly level: string;
  readonly anomalies: { readonly [anomaly: string]: ProbeResult };
  /** Each script with its actual results. */
  readonly scripts: readonly {
    readonly anomaly: string;
    readonly occurred: boolean;
    readonly steps: readonly ScriptStep[];
  }[];
}

export async function isolationTable(server: Server, signal: AbortSignal): Promise<readonly LevelRow[]> {
  const rows: LevelRow[] = [];
  for (const level of server.dialect.levels) {
    const anomalies: Record<string, ProbeResult> = {};
    const scripts: LevelRow['scripts'][number][] = [];
    for (const { anomaly, isObserverAlsoWriter: isByWriter, steps } of ANOMALY_PROBES) {
      if (signal.aborted) return rows;
      const played = await playScript(server, buildProbeScript(server, level, steps), {
        shouldAbort: ({ error }) => error !== undefined,
      });
      throwOnFailedStatement(server, played);
      const occurred = played.every(
        (one) =>
          one.answered !== undefined &&
          one.error === undefined &&
          (one.step.expected ?? formatStatementResult(one)) === formatStatementResult(one),
      );
      if (isByWriter !== true) anomalies[anomaly] = occurred ? 'allowed' : 'prevented';
      else if (occurred && anomalies[anomaly] === 'prevented') anomalies[anomaly] = 'read-only';
      scripts.push({ anomaly, occurred, steps: played.map(stepExpectingActualResult) });
    }
    rows.push({ level, anomalies, scripts });
  }
  return rows;
}

/** Returns the step with its actual result as the expected one. */
export function stepExpectingActualResult(playedStatement: PlayedStatement<ScriptStep>): ScriptStep {
  const answer = formatStatementResult(playedStatement);
  const expected = playedStatement.waited ? `waits${answer === '' ? '' : `, then ${answer}`}` : answer;
  return { text: playedStatement.text, session: playedStatement.step.session, expected };
}

function buildProbeScript(
  { dialect: { catalogue } }: Server,
  isolation: string,
  lines: readonly string[],
): readonly ScriptStep[] {
  const begin = [...catalogue.session, ...catalogue.forms.begin[0]!.send.map(statementSql)].map((text) =>
    fillPlaceholders(text, { isolation }),
  );
  const begunSessions = new Set<string>();
  const steps = lines.flatMap((line): ScriptStep[] => {
    const [, session = '', text = '', expected] = /^(T\d) (.*?)(?: → (.*))?$/.exec(line)!;
    const first = begunSessions.has(session) ? [] : begin.map((one) => ({ text: one, session }));
    begunSessions.add(session);
    return [...first, { text, session, expected }];
  });
  return [...SETUP_SQL.map((text) => ({ text })), ...steps];
}

/** Throws if a statement got no response or an error other than a conflict, because the test is then inconclusive. */
function throwOnFailedStatement(
  { dialect }: Server,
  playedStatements: readonly PlayedStatement<ScriptStep>[],
): void {
  const failed = playedStatements.find(
    ({ error, answered }) =>
      answered === undefined || (error !== undefined && !dialect.conflicts.includes(error.split(':')[0]!)),
  );
  if (failed !== undefined)
    throw new SetupError(
      `the isolation test cannot continue after \`${failed.text}\`: ${formatStatementResult(failed)}`,
    );
}
