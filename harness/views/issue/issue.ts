/** A finding as a bug report in Markdown, for a maintainer who does not have Faultline. No module of the run is loaded. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { entryOfCheck } from '../../../checkers/catalogue.ts';
import { violationDetailsOf } from '../../../checkers/details.ts';
import { displayedStartTime } from '../../../checkers/run/faults.ts';
import { formatNsAsSeconds } from '../../../checkers/wording.ts';
import { formatValue } from '../../../history/notation.ts';
import { joinWithAnd } from '../../../history/wording.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { formatPath } from '../../../platform/text/paths.ts';
import { formatRunTime, plural } from '../../../platform/text/text.ts';
import { isProgram } from '../../../systems/program.ts';
import { hosts } from '../../hosts/registry.ts';
import { isSystemPath } from '../../hosts/system-path.ts';
import { evidenceOf, invalidKeys, provenChecksOf } from '../../judge/explain/evidence.ts';
import { findingsOf } from '../../judge/findings.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import { checksToShow, explanationToShow, laterFindingToShow } from '../../judge/findings/shown.ts';
import { readPlan } from '../../judge/recorded-plan.ts';
import type { Plan } from '../../plan/index.ts';
import { INTERPRETER_NAME } from '../../plan/system/described.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';
import { selectTrialRunner } from '../../run/plan/trial/index.ts';
import { readPlanToShow } from '../../secrets/plan-text.ts';
import { secretsOf, type Secrets } from '../../secrets/secrets.ts';
import { logEpochOf } from '../../store/log-epoch.ts';
import { readLogsInInterval } from '../../store/read-node-logs.ts';
import { readVerdict } from '../../store/read-verdict.ts';
import { isSafeFile } from '../../store/run-files.ts';
import { findRunFolder, raceScriptName, type RunFolder } from '../../store/run-folder.ts';
import { shrunkRunsOf } from '../../store/shrunk-runs.ts';
import { findStatementsFile, readStatements } from '../../store/statements.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { readWhy } from '../../store/why.ts';
import { verdictOf } from '../report/run-report.ts';
import { createAnswerLines } from '../terminal/why-lines.ts';
import { courseOf, unprovenLastWrite, type Course } from './course.ts';
import { bullets, codeBlock, prose, section } from './markdown.ts';
import { operatorScriptsOf, scriptParagraphs } from './operator-scripts.ts';
import { describeFault, describeOperation, RACE_FILE, ScriptWriter, type Script } from './script.ts';

const MAX_LOG_LINES = 12;
/** A node may print the reason just after the failure. In ms. */
const LOG_LAG_MS = 50;

const shrinkSchema = z.object({
  signature: z.string().optional(),
  changedFrom: z.string().optional(),
  confirmation: z.object({ runs: z.int(), shown: z.int() }).optional(),
});

/** Throws `SetupError` if the run has no finding, and `NoRunError`. */
export async function issueText(original: RunFolder): Promise<string> {
  const sought = shownSignature(verdictOf(original));
  if (sought === undefined) throw new SetupError(`${formatPath(original.path)} has no finding to report`);

  const run = shrunkRunOf(original, sought) ?? original;
  const verdict = verdictOf(run);
  const read = await readPlan(run.plan);
  if ('problem' in read) throw new SetupError(`${formatPath(run.plan)}: ${read.problem}`);

  const { plan } = read;
  // The script adds the secrets of configuration files.
  const secrets = secretsOf(plan);
  const signature = readShrink(run)?.signature ?? sought;
  const checks = checksToShow(verdict, signature) as RunVerdict['checks'];
  const explanation = explanationToShow(verdict, signature);
  // The explanation is about this check.
  const finding = provenChecksOf(checks)[0] ?? findingsOf(verdict)[0]!;
  const course = courseOf(run.history, evidenceOf(provenChecksOf(checks).slice(0, 1), explanation).indexes);
  const story = explanation?.sentences.filter((_, at) => explanation.topics?.[at] !== 'advice') ?? [];
  const why = readWhy(run.path, signature);
  const cause = why ?? readWhy(original.path, sought);
  const causeLines = cause
    ? createAnswerLines(cause.finding)(cause)
        .slice(3)
        .map((line) => line.replace(/ +\([^()]*--budget[^()]*\)$/, ''))
        .filter((line) => !/--budget|why\.json/.test(line))
    : [];

  const text = [
    `<!-- Written by Faultline ${verdict.environment['faultline']?.replaceAll(/[^\w.]/g, '') ?? ''}. Read it before you send it. -->`,
    `# ${prose(`${subjectOf(verdict)}: ${explanation?.pattern ?? signature}`)}`,
    'An automated test found this. Its nodes are the servers, and its processes are the clients. An "op" is a request, and times count from the start of the servers.',
    ...section(
      'What happened',
      bullets((story.length > 0 ? story : [finding.summary]).map(withScriptPaths)),
      explanation?.figure && codeBlock('text', explanation.figure),
    ),
    ...section('Expected', prose(expectationOf(finding.checker, checks, course))),
    ...section('What came back', ...resultParagraphs(course, withScriptPaths(finding.summary))),
    ...section(
      'Versions',
      bullets([
        ...programsOf(verdict),
        ...(verdict.environment['os'] === undefined ? [] : [verdict.environment['os']]),
      ]),
    ),
    ...section(
      'How to reproduce',
      ...(await stepParagraphs(run, plan, { ...verdict, checks }, course, secrets)),
    ),
    ...section('How often', frequencyOf(run, original, plan)),
    ...section('Logs', ...logParagraphs(run, verdict, course)),
    ...section(
      'Where to look',
      causeLines.length > 0 &&
        `The test analyzed ${why ? 'this run' : 'a longer run with this failure, whose times differ,'} and found this. It may be a cause or a consequence.`,
      causeLines.length > 0 && codeBlock('text', causeLines),
    ),
  ].join('\n\n');
  return `${secrets.hide(text)}\n`;
}

/** The reader has no run folder, but the script keeps the same files. */
const withScriptPaths = (text: string): string =>
  text.replaceAll(/(?<= )nodes\/([\w-]+)\/(?:data|node(\.log))/g, '/run/$1$2');

function shownSignature(verdict: RunVerdict): string | undefined {
  return laterFindingToShow(verdict)?.signature ?? findingsOf(verdict).map(signatureOf)[0];
}

function readFileOf({ path }: RunFolder, name: string): string | undefined {
  return isSafeFile(path, join(path, name)) ? readFileSync(join(path, name), 'utf8') : undefined;
}

function readShrink(run: RunFolder): z.infer<typeof shrinkSchema> | undefined {
  try {
    return shrinkSchema.parse(JSON.parse(readFileOf(run, 'shrink.json') ?? ''));
  } catch {
    return undefined; // the run is not shrunk, or the file is damaged
  }
}

/** Returns the latest shrunk run with that finding. */
function shrunkRunOf(original: RunFolder, signature: string): RunFolder | undefined {
  return shrunkRunsOf(original.path)
    .flatMap((path) => findRunFolder(path) ?? [])
    .findLast((run) => {
      const { changedFrom, signature: own = signature } = readShrink(run) ?? {};
      const read = readVerdict(run.verdict);
      return (
        (changedFrom ?? own) === signature && 'verdict' in read && shownSignature(read.verdict) !== undefined
      );
    });
}

function recordedPrograms({
  environment,
}: RunVerdict): readonly { name: string; version: string; path: string }[] {
  return Object.entries(environment).flatMap(([key, text]) => {
    const [, version, path = ''] = /^(.*) \((.*)\)$/.exec(text) ?? [];
    return version === undefined ? [] : { name: key.replace(/^program /, ''), version, path };
  });
}

const programsOf = (verdict: RunVerdict): readonly string[] =>
  recordedPrograms(verdict).map(({ name, version }) => `${name} ${version}`);

/** An interpreter is not the program under test. */
function subjectOf(verdict: RunVerdict): string {
  const [first] = recordedPrograms(verdict);
  return first === undefined || INTERPRETER_NAME.test(first.name)
    ? verdict.plan.replace(/-shrunk$/, '')
    : `${first.name} ${first.version}`;
}

/** The checks of every run, which a plan does not name. */
const EXPECTATIONS = new Map([
  ['nodes', 'A server keeps running, and starts again on its own data after it was stopped.'],
  ['recovery', 'Once all faults have ended, the system answers reads and writes again.'],
  ['availability', 'A majority of healthy servers that reach each other goes on accepting writes.'],
  ['races', 'Two requests that are sent together end as they would if one of them came first.'],
  ['unreadable', 'Data whose write the server has acknowledged can be read once all faults have ended.'],
  ['stall', 'The program does not hang.'],
  ['assertions', "The program's own assertions hold."],
  ['durability', 'A write that the server has acknowledged is never lost.'],
  [
    'linearizable',
    'Each request takes effect at one instant before its reply, so it sees every write that was acknowledged before it began.',
  ],
]);

function expectationOf(checker: string, checks: RunVerdict['checks'], course: Course): string {
  const { proof, operations } = course;
  const [failing] = proof;
  const rule = entryOfCheck(checker)?.summary.split(';', 1)[0] ?? `the check ${checker} finds nothing`;
  const { level } = violationDetailsOf(checks, 'transactions') ?? {};
  if (checker === 'transactions' && level) return `The transactions meet the isolation level ${level}.`;
  const general = EXPECTATIONS.get(checker) ?? `The test expects that ${rule}.`;
  const [key] = checker === 'linearizable' ? invalidKeys(checks) : [];
  const states = [...new Set(key?.counterexample?.configurations.map(({ state }) => state))];
  if (failing === undefined || states.length === 0) return general;
  const more =
    key!.counterexample!.more || operations.length > proof.length
      ? ', unless another write had changed it'
      : '';
  const last = unprovenLastWrite(course)?.invocation;
  const value = last ? `${formatValue(last.value ?? null)} of op ${last.index}` : states.join(' or ');
  return `${general} Op ${failing.invocation.index} should have found the value ${value}${more}. An error would have been correct too.`;
}

function resultParagraphs(course: Course, summary: string): readonly string[] {
  const { proof } = course;
  const lines = proof
    .concat(unprovenLastWrite(course) ?? [])
    .toSorted((a, b) => a.invocation.index - b.invocation.index)
    .flatMap((operation) => {
      const { invocation, completion } = operation;
      const answer = completion?.serverText;
      return [
        `${formatNsAsSeconds(invocation.time)}  op ${invocation.index}  ${describeOperation(operation)}${operation === proof[0] ? '   <-- wrong' : ''}`,
        ...(answer === undefined ? [] : [`    the server answered: ${answer}`]),
      ];
    });
  return [codeBlock('text', lines.length > 0 ? lines : [summary])];
}

async function stepParagraphs(
  run: RunFolder,
  plan: Plan,
  verdict: RunVerdict,
  course: Course,
  secrets: Secrets,
): Promise<readonly (string | false | undefined)[]> {
  const omission =
    course.omitted > 0 &&
    plan.workload.requests === undefined &&
    `The run sent ${plural(course.omitted, 'more request')} before the failure, which these steps leave out. So the results lack what those wrote.`;
  const system = isSystemPath(plan.system.name) ? undefined : await loadPlanSystem(plan.system);
  const description = (): string =>
    codeBlock('yaml', [stringify((parse(readPlanToShow(run.plan)) as { system: unknown }).system).trimEnd()]);
  if (system === undefined || !isProgram(system) || hosts[plan.host].runs === 'maelstrom')
    return [
      'The nodes ran inside the test, so they have no commands. These were their settings, and the steps:',
      description(),
      codeBlock('text', stepsInWords(course)),
      omission,
    ];

  const [race] = violationDetailsOf(verdict.checks, 'races')?.proofs ?? [];
  const raceScript = race && readFileOf(run, raceScriptName(race));
  const sqlScript = readFileOf(run, 'reproducer.sql');
  const statementsFile = findStatementsFile(run.history);
  const indexes = new Set(course.operations.map(({ invocation }) => invocation.index));
  const programs = recordedPrograms(verdict);
  const operatorScripts = operatorScriptsOf(run.path, plan, course.faults, secrets);
  const script = await new ScriptWriter({
    plan,
    system,
    version: programs[0]?.version,
    secrets,
    course,
    operatorScripts,
    statements:
      statementsFile === undefined ? [] : await readStatements(statementsFile, (index) => indexes.has(index)),
    ownScript: raceScript !== undefined ? 'race' : sqlScript !== undefined ? 'sql' : undefined,
  }).write();
  const needsOnlyOwnScript = !script.startsServers && (raceScript ?? sqlScript) !== undefined;
  const folders = new Set(
    programs.map(({ path }) => dirname(path)).filter((folder) => /^\/usr\/lib\/[\w./-]+$/.test(folder)),
  );
  return [
    ...(script.startsServers
      ? []
      : ['Start the servers yourself. The test used these settings:', description()]),
    ...(needsOnlyOwnScript
      ? []
      : [
          instructionsFor(script),
          codeBlock(
            'bash',
            script.lines.toSpliced(1, 0, ...Array.from(folders, (folder) => `PATH=$PATH:${folder}`)),
          ),
          sqlScript === undefined && omission,
        ]),
    ...operatorScripts.flatMap(scriptParagraphs),
    ...(raceScript === undefined
      ? []
      : [
          `Save this as \`${RACE_FILE}\`. Outcomes that it prints for "together" but not for "in turn" show the race.`,
          codeBlock('sh', [raceScript.trimEnd()]),
        ]),
    ...(sqlScript === undefined
      ? []
      : [
          `Open a connection for each session, and send these statements in this order. A comment names the session and the result.${script.startsServers ? ' To reach the server, put `nsenter -n -t PID` before the client, with the PID of the server.' : ''}`,
          codeBlock('sql', [sqlScript.trimEnd()]),
        ]),
  ];
}

function instructionsFor({ startsServers, neededFiles, variables, manualSteps, lines }: Script): string {
  const code = (names: readonly string[]): string =>
    joinWithAnd(
      names.map((name) => `\`${name}\``),
      names.length,
    );
  const tools = [
    'ip',
    'ss',
    'curl',
    'jq',
    'nft',
    'mysql',
    'psql',
    'redis-cli',
    'setpriv',
    'mkfs.ext4',
  ].filter((tool) => lines.some((line) => new RegExp(`(^|[ (])${tool} `).test(line)));
  return prose(
    [
      startsServers
        ? 'Save this as `reproduce.sh`, and run `bash reproduce.sh` as root on Linux, with the server on the PATH.'
        : 'Save this as `reproduce.sh`, and run it with Bash.',
      tools.length > 0 && `It also needs ${code(tools)}.`,
      tools.includes('mkfs.ext4') && 'It mounts a loop device for each disk.',
      neededFiles.length > 0 && `Run it in the project's folder, which has ${code(neededFiles)}.`,
      variables.length > 0 &&
        `Credentials are left out: it takes ${code(variables)} from the environment${startsServers ? ', and makes up the passwords that are not set' : ''}.`,
      manualSteps > 0 && `It leaves ${plural(manualSteps, 'step')} to you, marked BY HAND.`,
    ]
      .filter(Boolean)
      .join(' '),
  );
}

function stepsInWords({ operations, faults, end }: Course): readonly string[] {
  return [
    ...operations.map(
      (one) => [one.invocation.time, `op ${one.invocation.index}: ${describeOperation(one)}`] as const,
    ),
    ...faults.map((one) => [displayedStartTime(one), describeFault(one)] as const),
    ...faults.flatMap((one) =>
      one.stopInvocation && one.name !== 'do'
        ? [[one.stopInvocation.time, `end of ${describeFault(one)}`] as const]
        : [],
    ),
  ]
    .filter(([time]) => time <= end)
    .sort(([a], [b]) => a - b)
    .map(([time, text]) => `${formatNsAsSeconds(time)}  ${text}`);
}

function frequencyOf(run: RunFolder, original: RunFolder, plan: Plan): string {
  const confirmation = readShrink(run)?.confirmation;
  const verdict = verdictOf(original);
  const isRealTime = !selectTrialRunner({ ...plan, host: verdict.host as Plan['host'] }).isDeterministic;
  const [race] = violationDetailsOf(verdict.checks, 'races')?.proofs ?? [];
  const trials = race ? `${race.hits} of ${plural(race.trials, 'trial')}` : 'one run';
  return [
    isRealTime
      ? `It was found in real time, in ${trials}.`
      : `It was found in ${trials} with a simulated clock and network.`,
    ...(isRealTime && selectTrialRunner(plan).isDeterministic
      ? ['The times and logs here are from a repetition with a simulated clock and network.']
      : []),
    confirmation
      ? `In real time, the test then repeated the whole run, and the failure occurred in ${confirmation.shown} of ${plural(confirmation.runs, 'run')}.`
      : isRealTime
        ? 'How often it occurs in further runs was not tried.'
        : 'It was not tried in real time.',
    'The steps above were derived from the recording, and have not been run in this form. If the failure depends on timing, they may need several attempts.',
  ].join(' ');
}

/** The last lines of each node up to the failure. */
function logParagraphs(run: RunFolder, verdict: RunVerdict, { end }: Course): readonly string[] {
  const logs = readLogsInInterval(run.nodes, 0, end / 1e6 + LOG_LAG_MS, logEpochOf(run.path, verdict));
  return Object.entries(logs).flatMap(([node, all]) => {
    const lines = all.filter(({ text }) => text.trim() !== '');
    if (lines.length === 0) return [];
    return [
      `${prose(node)}, ${lines.length > MAX_LOG_LINES ? `the last ${MAX_LOG_LINES} lines ` : ''}until the failure:`,
      codeBlock(
        'text',
        lines.slice(-MAX_LOG_LINES).map(({ time, text }) => `${formatRunTime(time)}  ${text}`),
      ),
    ];
  });
}
