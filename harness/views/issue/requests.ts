/** The commands that send the requests of a plan: curl for HTTP, and the database's own client for SQL and Redis. */
import type { Call, PreparationStep } from '../../../systems/programs/kit/transcript.ts';
import { Database } from '../../../systems/programs/sql/database.ts';
import type { Connection } from '../../../systems/programs/sql/dialect.ts';
import { DatabaseSetup } from '../../../systems/programs/sql/set-up.ts';
import { isSqlSystem } from '../../../systems/programs/sql/system.ts';
import type { Invocation, SystemTraits } from '../../../systems/contract.ts';
import type { ProgramSystem } from '../../../systems/program.ts';
import type { Plan } from '../../plan/index.ts';
import { planTopology } from '../../plan/node-names.ts';
import { portResolver } from '../../plan/system/client-ports.ts';
import { placeholdersOf } from '../../plan/system/clients/http-client.ts';
import { fieldsOfKind, type NodeFields } from '../../plan/system/extended-node.ts';
import { httpRequestsByOperation } from '../../plan/system/fields/fields.ts';
import type { NodeStep } from '../../plan/system/fields/probe-fields.ts';
import type { RequestContent } from '../../plan/system/fields/request-fields.ts';
import { expandCommand, templateVarsFor } from '../../plan/system/node-templates.ts';
import type { TemplateVars } from '../../plan/system/template-vars.ts';
import { curlArguments } from '../../run/plan/races/curl-arguments.ts';
import { takeCommand } from '../../run/plan/races/shell-selectors.ts';
import { quote, UnsupportedInScript, type ShellTemplates } from '../../run/plan/races/shell-templates.ts';
import { builtInWorkloadOf } from './built-in-client.ts';
import { callLines, CURL } from './calls.ts';
import type { Cluster } from './cluster.ts';
import type { Operation } from './course.ts';

export const CURL_OPTIONS = `options=(-sSg -m 20 -w ' [HTTP %{http_code}]\\n')`;
/** The script sends a statement without awaiting its answer, because the statement may wait for another session's lock. */
export const SEND = `send() { echo "-- $1"; echo "$2;" >&"\${!1}"; sleep 0.3; }`;
const REPLY = '$work/reply';

interface Request extends RequestContent {
  readonly take?: { readonly [name: string]: string } | undefined;
}

export const retried = (command: string): string =>
  `for _ in {1..120}; do ${command} && break; sleep 0.5; done`;

/** Each method may throw `UnsupportedInScript`. Without a `cluster`, the variable of a node's name has its address. */
export class Requests {
  readonly #plan: Plan;
  readonly #system: SystemTraits;
  readonly #fields: NodeFields | undefined;
  readonly #cluster: Cluster | undefined;
  readonly #templates: ShellTemplates;

  constructor(plan: Plan, system: SystemTraits, cluster: Cluster | undefined, templates: ShellTemplates) {
    this.#plan = plan;
    this.#system = system;
    this.#fields = plan.system.described ?? plan.system.extension;
    this.#cluster = cluster;
    this.#templates = templates;
  }

  /** Returns the words before a client's command, and the host that it connects to. */
  route(node: string): { readonly prefix: string; readonly host: string } {
    const cluster = this.#cluster;
    if (cluster === undefined)
      return { prefix: '', host: this.#templates.require(`${node}_host`, `the host of ${node}`) };
    const isLocal = cluster.topology.clientNodes.length === 1 && cluster.mayListenLocally(node);
    return isLocal ? { prefix: `on ${node} `, host: 'localhost' } : { prefix: '', host: node };
  }

  /** A failed comparison ends the operation, as it did in the run. Of several pages, the first is read. */
  operation({ invocation, completion }: Operation, node: string): readonly string[] {
    const sent =
      builtInWorkloadOf(this.#plan)?.toClient(invocation as Invocation) ?? (invocation as Invocation);
    const steps = httpRequestsByOperation(this.#fields?.client ?? {}).get(sent.f);
    if (steps === undefined || steps.some(({ to }) => to !== undefined)) throw new UnsupportedInScript();

    const comparison =
      completion?.type === 'fail' ? steps.findIndex(({ compare }) => compare !== undefined) : -1;
    const known = {
      next: '',
      requestId: `id-${invocation.index}`,
      ...placeholdersOf(sent),
    };
    return (comparison < 0 ? steps : steps.slice(0, comparison + 1)).flatMap((step) =>
      this.clientRequest(step, node, known),
    );
  }

  clientRequest(
    request: Request & { readonly do: string },
    node: string,
    known: TemplateVars = {},
  ): readonly string[] {
    const { headers, aws } = this.#fields?.client ?? {};
    const content = { ...request, aws, headers: { ...headers, ...request.headers } };
    return [this.#curl(request.do, content, node, known), ...this.#takeLines(request)];
  }

  /** A step of `prepare` or an action, or a probe. Its placeholders describe `subject`. */
  step(step: NodeStep, subject: string, node: string, isRetried: boolean): readonly string[] {
    const { http, command, send, port, ok, match, body = '' } = step;
    const cluster = this.#cluster;
    if (cluster === undefined) throw new UnsupportedInScript();

    const fields = fieldsOfKind(this.#fields!, cluster.describe(node).kind);
    const known = templateVarsFor(cluster.describe(subject), fields);
    const type: Record<string, string> = /^\s*(\[|\{\s*["}])/.test(body)
      ? { 'content-type': 'application/json' }
      : {};
    const line =
      http !== undefined
        ? this.#curl(http, { ...step, headers: { ...type, ...step.headers } }, node, known)
        : command !== undefined
          ? cluster.commandLine(node, expandCommand(cluster.describe(subject), command, fields)) +
            (step.take ? ` | tee "${REPLY}"` : '')
          : this.#textLine(node, port!, send, known);
    const check =
      match !== undefined
        ? ` | grep -P ${this.#templates.literal(match)}`
        : http === undefined
          ? ''
          : ok === undefined
            ? ' --fail 2>/dev/null'
            : ` | grep -E ${quote(`HTTP (${[ok].flat().join('|')})]`)}`;
    return [isRetried ? retried(line + check) : line, ...this.#takeLines(step)];
  }

  calls(calls: readonly Call[], node: string): readonly string[] {
    return this.#callLines(calls, node, this.route(node).host);
  }

  preparation({ node, call, until }: Exclude<PreparationStep, { task: string }>): string {
    const line =
      'argv' in call
        ? this.#cluster!.commandLine(node, call)
        : this.#callLines([call], node, node).join('; ');
    const check = until !== undefined ? ` | grep -qzP ${quote(until)}` : 'method' in call ? ' --fail' : '';
    return `${retried(line + check)} >/dev/null 2>&1`;
  }

  portCheck(node: string, port: number): string {
    return this.#textLine(node, port, undefined, {});
  }

  /** Sends the statements on one connection, and prints each with its result. */
  sql(statements: readonly string[], node: string): string {
    return `${this.#sqlClient(node, true)} <<<${this.#templates.literal(statements.map((text) => `\n  ${text};`).join(''))}`;
  }

  /** Opens a connection that stays open, and to which `SEND` passes statements by its `name`. */
  openSession(name: string, node: string): string {
    return `exec {${name}}> >(${this.#sqlClient(node, true)})`;
  }

  /** Does what the SQL client does on each new connection, for which it records no statements. */
  rollBackPrepared(node: string): readonly string[] {
    if (!isSqlSystem(this.#system)) return [];
    const { list, rollback } = this.#system.sql.client.dialect.catalogue.prepared;
    return [
      '# The clients roll back what a restart has left prepared, because none of them awaits its commit.',
      `for txn in $(${this.#sqlClient(node, false)} <<<${quote(list)} | awk '{ print $NF }'); do`,
      `  ${this.#sqlClient(node, true)} <<<"${rollback.replace('{txn}', () => '$txn')}"`,
      'done',
    ];
  }

  /** Unless it `echoes`, it prints only the rows. */
  #sqlClient(node: string, echoes: boolean): string {
    if (!isSqlSystem(this.#system)) throw new UnsupportedInScript();
    const { dialect, settingsOf } = this.#system.sql.client;
    const { port, user, database, password } = settingsOf(this.#plan.system.options).login;
    const templates = this.#templates;
    const { prefix, host } = this.route(node);
    const [name, schema] = [user, database].map((text) => templates.literal(text));
    const isMysql = dialect.name === 'mysql';
    const login = password
      ? `env ${isMysql ? 'MYSQL_PWD' : 'PGPASSWORD'}=${templates.credential('password', password)} `
      : '';
    const client = isMysql
      ? `mysql --no-defaults --protocol=tcp ${echoes ? '-fnvv' : '-N'} -h ${host} -P ${port} -u ${name} ${schema}`
      : `psql ${echoes ? '-Xe' : '-XAt'} -h ${host} -p ${port} -U ${name} ${schema}`;
    return `${prefix}${login}${client}`;
  }

  /** Returns the statements that create the tables of the SQL client, if the system has one. */
  async schema(): Promise<readonly string[]> {
    if (!isSqlSystem(this.#system)) return [];
    const { dialect, settingsOf } = this.#system.sql.client;
    const { settings, catalogue } = new Database(dialect, settingsOf(this.#plan.system.options));
    const acceptingAll = { query: async () => ({ rows: [] }) } as unknown as Connection;
    return (await new DatabaseSetup(dialect, settings, catalogue, '', (work) => work(acceptingAll)).run())
      .schema;
  }

  #curl(line: string, content: Request, node: string, known: TemplateVars): string {
    const templates = this.#templates;
    templates.known = known;
    const { client, login, tls } = this.#fields!;
    const [, method = '', port = client?.http, path = ''] = /^(\S+) (?::(\d+))?(.*)/.exec(line)!;
    const { prefix, host } = this.route(node);
    const url = `${tls ? 'https' : 'http'}://${host}:${port}${templates.target(path)}`.replace(
      /'([\w./-]*)'$/,
      '$1',
    );
    const output = content.take === undefined ? [] : [`-o "${REPLY}" -D "${REPLY}.headers"`];
    return [prefix + CURL, ...output, ...curlArguments({ ...content, method, url, login }, templates)].join(
      ' ',
    );
  }

  #callLines(calls: readonly Call[], node: string, host: string): readonly string[] {
    const portOf = portResolver(
      this.#system as ProgramSystem,
      this.#fields?.client,
      planTopology(this.#plan).kinds,
    );
    return callLines(
      calls.map((call) => ({ ...call, port: portOf(node, call.port) })),
      host,
      this.#templates,
    );
  }

  #textLine(node: string, port: number, text: string | undefined, known: TemplateVars): string {
    this.#templates.known = known;
    const { prefix, host } = this.route(node);
    const socket = `/dev/tcp/${host}/${port}`;
    return text === undefined
      ? `${prefix}bash -c ': <${socket}' 2>/dev/null`
      : `${prefix}bash -c 'exec 3<>${socket} && echo "$0" >&3 && timeout 1 cat <&3' ${this.#templates.text(text)}`;
  }

  #takeLines({ take = {} }: Request): readonly string[] {
    return Object.entries(take).map(
      ([name, selector]) =>
        `v_${name}=$(${takeCommand(selector, REPLY, "''", this.#templates.functions)} 2>/dev/null)`,
    );
  }
}
