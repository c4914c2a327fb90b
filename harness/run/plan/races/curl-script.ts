/** Writes a shell script that shows a race with curl alone. Credentials come from its environment. */
import type { Difference } from '../../../../checkers/races/differences.ts';
import type { ProofRow, RaceProof } from '../../../../checkers/races/proof.ts';
import { TAKEN } from '../../../../checkers/races/user-passes.ts';
import type { Plan } from '../../../plan/plan.ts';
import { isReadRequest, type ListedRequest } from '../../../plan/requests/fields.ts';
import { RequestList } from '../../../plan/requests/scenarios.ts';
import { findPlaceholders } from '../../../plan/system/template-vars.ts';
import type { Secrets } from '../../../secrets/secrets.ts';
import { isStatusMapping } from '../../../plan/system/clients/http-response.ts';
import { curlArguments } from './curl-arguments.ts';
import { ShellDifferences } from './shell-differences.ts';
import { isLocation, takeCommand } from './shell-selectors.ts';
import { quote, ShellTemplates, UnsupportedInScript } from './shell-templates.ts';

/** A script makes enough attempts to expect this many hits, within the limits. */
const EXPECTED_HITS = 10;
const MIN_ATTEMPTS = 20;
const MAX_ATTEMPTS = 200;
/** Starting a process takes about this many ms, so one curl sends both racers unless they are further apart. */
const MIN_OFFSET_MS = 5;
const MIN_PAUSE_MS = 100;
export const FRESH_NAME =
  "zq$(od -An -N8 -tx1 /dev/urandom | tr -d ' \\n' | cut -c1-8 | tr 0-9a-f bcdfghjklmnpqrst)";

/** Prints the last status in the headers of the reply `$1`. */
const STATUS_OF = `status_of() { awk '/^HTTP\\// { status = $2 + 0 } END { printf "%s", status ? status : "no reply" }' "$1.headers"; }`;

/** A request in the script. Each of two users has a `prefix` for their files and variables. */
interface Call {
  readonly step: number;
  readonly label?: 'A' | 'B';
  readonly prefix: string;
}

const fileOf = ({ prefix, step }: Call): string => `$tmp/${prefix}${step}`;

/** Returns undefined if a request needs what the script cannot do, such as a signature. */
export function curlScript(plan: Plan, proof: RaceProof, secrets: Secrets): string | undefined {
  const { client } = plan.system.described ?? plan.system.extension ?? {};
  if (proof.steps?.some(({ isSecond }) => isSecond)) return undefined;
  if (!['pair', 'reads', 'users'].includes(proof.kind!) || client?.aws !== undefined) return undefined;
  try {
    return new CurlScript(plan, proof, secrets).text();
  } catch (error) {
    if (error instanceof UnsupportedInScript) return undefined;
    throw error;
  }
}

const seconds = (ms: number): string => String(Number((ms / 1000).toFixed(3)));

const startsWithB = (timing: RaceProof['timing']): boolean =>
  'order' in timing ? timing.order[0] === 1 : 'offset' in timing && timing.offset < 0;

class CurlScript {
  readonly #system: NonNullable<Plan['system']['described'] | Plan['system']['extension']>;
  readonly #proof: RaceProof;
  /** The table rows of every wrong outcome. The script prints all their fields, because an omitted one would make a wrong trial look right. */
  readonly #rows: readonly ProofRow[];
  readonly #requests: readonly ListedRequest[];
  readonly #firstRacer: number;
  readonly #skipped: ReadonlySet<number>;
  readonly #templates: ShellTemplates;
  readonly #differences: ShellDifferences;
  readonly #sleep: readonly string[];

  constructor(plan: Plan, proof: RaceProof, secrets: Secrets) {
    const list = new RequestList(plan);
    const steps = proof.steps!;
    const requests = steps.map((step) => list.requestOf(step));
    this.#system = (plan.system.described ?? plan.system.extension)!;
    this.#proof = proof;
    this.#rows = [proof, ...proof.outcomes].flatMap(({ rows }) => rows);
    this.#requests = requests.slice(0, Math.max(...this.#rows.map(({ step }) => step)) + 1);
    this.#firstRacer = proof.rows[0]!.step;
    this.#skipped = new Set([...steps.keys()].filter((step) => steps[step]!.isBaseline));
    const taken = requests.flatMap(({ take = {} }) => Object.entries(take));
    this.#templates = new ShellTemplates(
      taken.map(([name]) => name),
      taken.filter(([, selector]) => isLocation(selector)).map(([name]) => name),
      secrets,
    );
    this.#differences = new ShellDifferences(this.#templates.functions, secrets);
    this.#sleep = proof.pause < MIN_PAUSE_MS ? [] : [`sleep ${seconds(proof.pause)}`];
  }

  text(): string {
    const { at, tls, client } = this.#system;
    const isUsers = this.#proof.kind === 'users';
    const steps = this.#requests.flatMap((_, step) =>
      isUsers ? this.#userLines(step) : this.#pairLines(step),
    );
    const [address = 'localhost'] = Object.values(at ?? {});
    const url = `${tls ? 'https' : 'http'}://${address}${/:\d+$/.test(address) ? '' : `:${client!.http}`}`;
    const isParallel = steps.some((line) => line.includes(' $how '));
    const needed = EXPECTED_HITS * Math.ceil(this.#proof.trials / this.#proof.hits);
    const attempts = Math.min(MAX_ATTEMPTS, Math.max(MIN_ATTEMPTS, needed));

    return `${[
      '#!/bin/sh',
      `# Sends ${isUsers ? 'the requests of two users' : 'two requests'} one after the other, and then ${attempts} times at once. Each line shows one outcome.`,
      `# It needs curl${[...steps, ...this.#templates.functions].some((line) => line.includes('jq ')) ? ' and jq' : ''}, and its data stays on the server.`,
      '# Usage: sh SCRIPT [URL [URL OF A SECOND NODE]]',
      ...[...this.#templates.required].map(([name, about]) => `: "\${${name}:?set it to ${about}}"`),
      `url=\${1:-${quote(url)}}`,
      'url2=${2:-$url}',
      'tmp=$(mktemp -d) && trap \'rm -rf "$tmp"\' EXIT',
      STATUS_OF,
      ...this.#templates.functions,
      '',
      'trial() {',
      ...(isUsers ? ['A_', 'B_'] : ['']).map((prefix) => `  ${prefix}fresh=${FRESH_NAME}`),
      ...(isParallel ? ['  [ "$1" = together ] && how=\'--parallel --parallel-immediate\' || how='] : []),
      '  printf \'%-9s\' "$1"',
      '  rm -f "${tmp:?}"/*',
      ...steps.map((line) => `  ${line}`),
      '  echo',
      '}',
      '',
      "trial 'in turn'",
      `for _ in $(seq ${attempts}); do trial together; done`,
    ].join('\n')}\n`;
  }

  #pairLines(step: number): readonly string[] {
    if (step === this.#firstRacer + 1 || this.#skipped.has(step)) return [];
    if (step !== this.#firstRacer) return this.#stepLines({ step, prefix: '' });

    const a: Call = { step, label: 'A', prefix: '' };
    const b: Call = { step: step + 1, label: 'B', prefix: '' };
    return [
      ...this.#raceOrTurnLines(a, b),
      ...[b, a].flatMap((call) => this.#takeLines(call)),
      ...[a, b].flatMap((call) => this.#resultLines(call)),
      ...this.#sleep,
    ];
  }

  /** Two users send every step together, because an earlier one may have mixed them up. */
  #userLines(step: number): readonly string[] {
    const a: Call = { step, label: 'A', prefix: 'A_' };
    const b: Call = { step, label: 'B', prefix: 'B_' };
    const isShown = step === this.#firstRacer;
    if (this.#skipped.has(step)) return [];
    return [
      ...this.#raceLines(a, b, isShown ? this.#proof.timing : { kind: 'together', offset: 0 }),
      ...[a, b].flatMap((call) => this.#takeLines(call)),
      ...(isShown ? [a, b].flatMap((call) => this.#resultLines(call)) : []),
    ];
  }

  /** In turn, a pair goes in the order that the table shows, even if the other request starts the race. */
  #raceOrTurnLines(a: Call, b: Call): readonly string[] {
    const { timing, order } = this.#proof;
    const race = this.#raceLines(a, b, timing);
    if (order.length < 2 || startsWithB(timing) === (order[0] === 1)) return race;

    const inTurn = this.#raceLines(a, b, { kind: 'order', order });
    const indent = (line: string): string => `  ${line}`;
    return ['if [ "$1" = together ]; then', ...race.map(indent), 'else', ...inTurn.map(indent), 'fi'];
  }

  #raceLines(a: Call, b: Call, timing: RaceProof['timing']): readonly string[] {
    const offset = 'offset' in timing ? timing.offset : undefined;
    const [first, second] = (startsWithB(timing) ? [b, a] : [a, b]).map((call) => this.#argumentsOf(call));

    if (offset === undefined)
      return [
        `curl ${first}`,
        `[ "$1" = together ] || sleep ${seconds(Math.max(this.#proof.pause, MIN_PAUSE_MS))}`,
        `curl ${second}`,
      ];
    if (Math.abs(offset) < MIN_OFFSET_MS)
      return [`curl --no-progress-meter $how ${first} \\`, `  --next ${second}`];
    return [
      `curl ${first} &`,
      `if [ "$1" = together ]; then sleep ${seconds(Math.abs(offset))}; else wait; fi`,
      `curl ${second}`,
      'wait',
    ];
  }

  #stepLines(call: Call): readonly string[] {
    const isShown = this.#rows.some((row) => row.step === call.step && row.differs);
    return [
      `curl ${this.#argumentsOf(call)}`,
      ...this.#takeLines(call),
      ...(isShown ? this.#resultLines(call) : []),
      ...(isReadRequest(this.#requests[call.step]!) ? [] : this.#sleep),
    ];
  }

  #argumentsOf(call: Call): string {
    const { step, label, prefix } = call;
    const url = label === 'B' ? '$url2' : '$url';
    this.#templates.prefix = prefix;

    const request = this.#requests[step]!;
    const [, method = '', port, target = ''] = /^(\S+) (:\d+)?(.*)$/.exec(request.do)!;
    if ((port ?? request.to) !== undefined) throw new UnsupportedInScript();

    const { client, login } = this.#system;
    const content = { ...request, headers: { ...client?.headers, ...request.headers } };
    return [
      `-sg -o "${fileOf(call)}" -D "${fileOf(call)}.headers"`,
      ...curlArguments(
        { ...content, method, url: `"${url}"${this.#templates.target(target)}`, login },
        this.#templates,
      ),
    ].join(' ');
  }

  /** A variable holds the value as JSON. */
  #takeLines(call: Call): readonly string[] {
    const { step, label, prefix } = call;
    this.#templates.prefix = prefix;
    const { do: line, headers, take = {} } = this.#requests[step]!;
    const templates = this.#templates;
    const sent = Object.entries({ ...this.#system.client?.headers, ...headers }).flatMap(([name, value]) =>
      name.toLowerCase() === 'cookie' ? findPlaceholders(value) : [],
    );

    return Object.entries(take).map(([name, selector]) => {
      const earlier = sent.includes(name) ? templates.text(`{${name}}`) : "''";
      const command = takeCommand(selector, fileOf(call), earlier, templates.functions);
      const base = isLocation(selector)
        ? `${prefix}base_${name}=${templates.target(line.replace(/^\w+ /, ''))} `
        : '';
      // If a racer fails, the other's value stays.
      return label === 'A' && prefix === ''
        ? `value=$(${command} 2>/dev/null) && [ "\${value:-null}" != null ] && ${base}v_${name}=$value`
        : `${base}${prefix}v_${name}=$(${command} 2>/dev/null)`;
    });
  }

  /** Prints the status of a reply, and the parts of it that have differed. Either racer may get the reply that differs. */
  #resultLines(call: Call): readonly string[] {
    const { step, label } = call;
    const rows = this.#rows.filter((row) => (label === undefined ? row.step === step : row.label !== ''));
    const isSameRequest = ({ step: other }: ProofRow): boolean =>
      this.#requests[other]!.do === this.#requests[step]!.do;
    const commands = rows
      .filter(isSameRequest)
      .flatMap(({ differences }) =>
        differences.map((difference) => this.#differenceCommand(call, difference)),
      );
    const name = label ?? this.#requests[step]!.do.split(' ', 1)[0];
    return [`printf ' ${name} '; status_of "${fileOf(call)}"`, ...new Set(commands)];
  }

  #differenceCommand(call: Call, difference: Difference): string {
    const { ok, take = {} } = this.#requests[call.step]!;
    const { path } = difference;
    const showsOwners = this.#proof.harm === 'leak' || (this.#proof.harm === 'lack' && path === 'text');
    if (!showsOwners) {
      const [selector] =
        path === 'result' && ok !== undefined && isStatusMapping(ok) ? Object.values(ok) : [];
      const result = selector
        ? takeCommand(selector, fileOf(call), "''", this.#templates.functions)
        : undefined;
      return this.#differences.valueOf(difference, fileOf(call), result);
    }
    const shared = Object.keys(take).find((name) => path === `${TAKEN}.${name}`);
    if (shared !== undefined)
      return `[ "$A_v_${shared}" = "$B_v_${shared}" ] && printf ' ${shared} shared' || printf ' ${shared} its own'`;

    const taken = [...new Set(this.#requests.flatMap((request) => Object.keys(request.take ?? {})))];
    const marks = ['A', 'B'].flatMap((user) => [
      `"${user}'s name" "$${user}_fresh"`,
      ...taken.map((name) => `"${user}'s {${name}}" "$${user}_v_${name}"`),
    ]);
    return this.#differences.ownersOf(difference, fileOf(call), marks.join(' '));
  }
}
