/** Writes a shell script that shows a race with curl alone. Credentials come from its environment. */
import type { RaceProof } from '../../../../checkers/races/proof.ts';
import type { Json } from '../../../../history/op.ts';
import type { Plan } from '../../../plan/plan.ts';
import { isReadRequest, type ListedRequest } from '../../../plan/requests/fields.ts';
import { RequestList } from '../../../plan/requests/scenarios.ts';
import { isMultipart } from '../../../plan/system/steps/multipart.ts';
import { findPlaceholders } from '../../../plan/system/template-vars.ts';
import { isSecretName } from '../../../secrets/names.ts';
import type { Secrets } from '../../../secrets/secrets.ts';
import { isLocation, needsHeaders, takeCommand } from './shell-selectors.ts';
import { quote, ShellTemplates, UnsupportedInScript } from './shell-templates.ts';

/** A script makes enough attempts to expect this many hits, within the limits. */
const EXPECTED_HITS = 10;
const MIN_ATTEMPTS = 20;
const MAX_ATTEMPTS = 200;
/** Starting a process takes about this many ms, so one curl sends both racers unless they are further apart. */
const MIN_OFFSET_MS = 5;
const MIN_PAUSE_MS = 100;
const MAX_SHOWN_WORDS = 8;

/** Returns undefined if a request needs what the script cannot do, such as a signature. */
export function curlScript(plan: Plan, proof: RaceProof, secrets: Secrets): string | undefined {
  const { client } = plan.system.described ?? plan.system.extension ?? {};
  if ((proof.kind !== 'pair' && proof.kind !== 'reads') || client?.aws !== undefined) return undefined;
  try {
    return new CurlScript(plan, proof, secrets).text();
  } catch (error) {
    if (error instanceof UnsupportedInScript) return undefined;
    throw error;
  }
}

const seconds = (ms: number): string => String(Number((ms / 1000).toFixed(3)));

class CurlScript {
  readonly #system: NonNullable<Plan['system']['described'] | Plan['system']['extension']>;
  readonly #proof: RaceProof;
  readonly #requests: readonly ListedRequest[];
  readonly #firstRacer: number;
  readonly #skipped: ReadonlySet<number>;
  readonly #templates: ShellTemplates;
  readonly #sleep: readonly string[];

  constructor(plan: Plan, proof: RaceProof, secrets: Secrets) {
    const list = new RequestList(plan);
    const steps = proof.steps!;
    const requests = steps.map((step) => list.requestOf(step));
    this.#system = (plan.system.described ?? plan.system.extension)!;
    this.#proof = proof;
    this.#requests = requests.slice(0, proof.rows.at(-1)!.step + 1);
    this.#firstRacer = proof.rows[0]!.step;
    this.#skipped = new Set([...steps.keys()].filter((step) => steps[step]!.isBaseline));
    const taken = requests.flatMap(({ take = {} }) => Object.entries(take));
    this.#templates = new ShellTemplates(
      taken.map(([name]) => name),
      taken.filter(([, selector]) => isLocation(selector)).map(([name]) => name),
      secrets,
    );
    this.#sleep = proof.pause < MIN_PAUSE_MS ? [] : [`sleep ${seconds(proof.pause)}`];
  }

  text(): string {
    const { at, tls, client } = this.#system;
    const steps = this.#requests.flatMap((_, step) => {
      if (step === this.#firstRacer) return this.#raceLines();
      return step === this.#firstRacer + 1 || this.#skipped.has(step) ? [] : this.#stepLines(step);
    });
    const [address = 'localhost'] = Object.values(at ?? {});
    const url = `${tls ? 'https' : 'http'}://${address}${/:\d+$/.test(address) ? '' : `:${client!.http}`}`;
    const isParallel =
      Math.abs('offset' in this.#proof.timing ? this.#proof.timing.offset : Infinity) < MIN_OFFSET_MS;
    const needed = EXPECTED_HITS * Math.ceil(this.#proof.trials / this.#proof.hits);
    const attempts = Math.min(MAX_ATTEMPTS, Math.max(MIN_ATTEMPTS, needed));

    return `${[
      '#!/bin/sh',
      `# Sends two requests one after the other, and then ${attempts} times at once. Each line shows one outcome.`,
      `# It needs curl${[...steps, ...this.#templates.functions].some((line) => line.includes('jq ')) ? ' and jq' : ''}, and its data stays on the server.`,
      '# Usage: sh SCRIPT [URL [URL OF A SECOND NODE]]',
      ...[...this.#templates.required].map(([name, about]) => `: "\${${name}:?set it to ${about}}"`),
      `url=\${1:-${quote(url)}}`,
      'url2=${2:-$url}',
      'tmp=$(mktemp -d) && trap \'rm -rf "$tmp"\' EXIT',
      ...this.#templates.functions,
      '',
      'trial() {',
      "  fresh=zq$(od -An -N8 -tx1 /dev/urandom | tr -d ' \\n' | cut -c1-8 | tr 0-9a-f bcdfghjklmnpqrst)",
      ...(isParallel ? ['  [ "$1" = together ] && how=\'--parallel --parallel-immediate\' || how='] : []),
      '  printf \'%-9s\' "$1"',
      ...steps.map((line) => `  ${line}`),
      '  echo',
      '}',
      '',
      "trial 'in turn'",
      `for _ in $(seq ${attempts}); do trial together; done`,
    ].join('\n')}\n`;
  }

  #raceLines(): readonly string[] {
    const { timing, rows } = this.#proof;
    const [a, b] = ['A', 'B'].map((label, racer) =>
      this.#argumentsOf(this.#firstRacer + racer, racer ? '$url2' : '$url', ` ${label} %{http_code}`),
    ) as [string, string];
    const offset = 'offset' in timing ? timing.offset : undefined;
    const [first, second] = ('order' in timing ? timing.order[0] === 1 : offset! < 0) ? [b, a] : [a, b];

    const sending =
      offset === undefined
        ? [
            `curl ${first}`,
            `[ "$1" = together ] || sleep ${seconds(Math.max(this.#proof.pause, MIN_PAUSE_MS))}`,
            `curl ${second}`,
          ]
        : Math.abs(offset) < MIN_OFFSET_MS
          ? [`curl --no-progress-meter $how ${first} \\`, `  --next ${second}`]
          : [
              `curl ${first} &`,
              `if [ "$1" = together ]; then sleep ${seconds(Math.abs(offset))}; else wait; fi`,
              `curl ${second}`,
              'wait',
            ];
    const racers = [this.#firstRacer + 1, this.#firstRacer];
    const differing = rows
      .filter(({ label }) => label !== '')
      .flatMap(({ step }) => this.#differenceLines(step));
    return [...sending, ...racers.flatMap((step) => this.#takeLines(step)), ...differing, ...this.#sleep];
  }

  #stepLines(step: number): readonly string[] {
    const request = this.#requests[step]!;
    const isShown = this.#proof.rows.some((row) => row.step === step && row.differs);
    return [
      `curl ${this.#argumentsOf(step, '$url', isShown ? ` ${request.do.split(' ', 1)[0]} %{http_code}` : undefined)}`,
      ...this.#takeLines(step),
      ...this.#differenceLines(step),
      ...(isReadRequest(request) ? [] : this.#sleep),
    ];
  }

  #argumentsOf(step: number, url: string, status: string | undefined): string {
    const { do: line, to, body, json, form, headers, take = {} } = this.#requests[step]!;
    const [, method = '', port, target = ''] = /^(\w+) (:\d+)?(.*)$/.exec(line)!;
    if ((port ?? to) !== undefined) throw new UnsupportedInScript();

    const templates = this.#templates;
    const all = Object.entries({ ...this.#system.client?.headers, ...headers });
    const isType = ([name]: readonly string[]): boolean => name!.toLowerCase() === 'content-type';
    const hasType = all.some(isType);
    // curl writes the type of a multipart form itself, with its boundary.
    const hasParts = form !== undefined && isMultipart(all.findLast(isType)?.[1]);
    const given = hasParts ? all.filter((header) => !isType(header)) : all;
    const usesHeaders = Object.values(take).some(needsHeaders);
    return [
      `-sg${given.some(([name]) => /^accept-encoding$/i.test(name)) ? ' --compressed' : ''} -o "$tmp/${step}"`,
      ...(usesHeaders ? [`-D "$tmp/${step}.headers"`] : []),
      ...(status === undefined ? [] : [`-w ${quote(status)}`]),
      ...(method === 'GET' && (body ?? json ?? form) === undefined
        ? []
        : [method === 'HEAD' ? '-I' : `-X ${method}`]),
      `"${url}"${templates.target(target)}`,
      ...this.#loginArguments(),
      ...given.map(([name, value]) => `-H ${templates.field(name, value, `${name}: `)}`),
      ...(hasType || (json ?? body) === undefined
        ? []
        : [`-H ${quote(`content-type:${json === undefined ? '' : ' application/json'}`)}`]),
      ...(json === undefined ? [] : [`--data-raw ${templates.json(json as Json)}`]),
      ...(body === undefined ? [] : [`--data-raw ${templates.text(body)}`]),
      ...Object.entries(form ?? {}).flatMap(([name, values]) =>
        [values].flat().map((value) => this.#formArgument(name, String(value), hasParts)),
      ),
    ].join(' ');
  }

  #formArgument(name: string, value: string, isPart: boolean): string {
    if (findPlaceholders(name).length > 0 || (isPart && name.includes('='))) throw new UnsupportedInScript();
    return isPart
      ? `--form-string ${this.#templates.field(name, value, `${name}=`)}`
      : `--data-urlencode ${this.#templates.field(name, value, `${encodeURIComponent(name)}=`)}`;
  }

  #loginArguments(): readonly string[] {
    const { login } = this.#system;
    const variable = (name: string): string =>
      this.#templates.require(`login_${name}`, `the ${name} of the login`);
    if (login === undefined) return [];
    if (login.token === undefined) return [`-u ${variable('user')}:${variable('password')}`];
    return [
      `-H ${quote(login.header === undefined ? 'authorization: Bearer ' : `${login.header}: `)}${variable('token')}`,
    ];
  }

  /** A variable holds the value as JSON. */
  #takeLines(step: number): readonly string[] {
    const { do: line, headers, take = {} } = this.#requests[step]!;
    const templates = this.#templates;
    const sent = Object.entries({ ...this.#system.client?.headers, ...headers }).flatMap(([name, value]) =>
      name.toLowerCase() === 'cookie' ? findPlaceholders(value) : [],
    );

    return Object.entries(take).map(([name, selector]) => {
      const earlier = sent.includes(name) ? templates.text(`{${name}}`) : "''";
      const command = takeCommand(selector, `$tmp/${step}`, earlier, templates.functions);
      const base = isLocation(selector) ? `base_${name}=${templates.target(line.replace(/^\w+ /, ''))} ` : '';
      // If a racer fails, the other's value stays.
      return step === this.#firstRacer
        ? `value=$(${command} 2>/dev/null) && [ "\${value:-null}" != null ] && ${base}v_${name}=$value`
        : `${base}v_${name}=$(${command} 2>/dev/null)`;
    });
  }

  /** Prints the part of a reply that has differed. */
  #differenceLines(step: number): readonly string[] {
    const [difference] = this.#proof.rows.find((row) => row.step === step)?.differences ?? [];
    if (difference === undefined) return [];

    const words = [difference.actual, difference.expected]
      .flatMap((text) => (/^(has|lacks) /.test(text) ? text.split(' ').slice(1) : []))
      .filter((word) => /^[\p{L}\p{N}.,]+$/u.test(word));
    if (difference.path === 'text' && words.length > 0) {
      const patterns = [...new Set(words)].map((word) => `-e ${quote(word)}`).join(' ');
      return [`printf ' %s' $(grep -oFw ${patterns} "$tmp/${step}" | head -${MAX_SHOWN_WORDS})`];
    }

    const path = /^json((?:\.[^.[\]*(),]+|\[\])*)$/.exec(difference.path)?.[1];
    if (path === undefined || isSecretName(path)) return [`printf ' %s bytes' $(wc -c <"$tmp/${step}")`];
    const steps = path.match(/[^.[\]]+/g) ?? [];
    const values = steps.map(
      (name) => `(if type == "array" then .[] else . end) | .[${JSON.stringify(name)}]?`,
    );
    const filter = `[${[...values, 'if type == "array" then "\\(length) item(s)" else tostring end'].join(' | ')}] | " " + join(",")`;
    return [`jq -j ${quote(filter)} "$tmp/${step}" 2>/dev/null`];
  }
}
