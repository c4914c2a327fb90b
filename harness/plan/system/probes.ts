/** Sends the requests that a plan describes to a node: an HTTP request, a command or a line of text. */
import { connect } from 'node:net';
import { stripVTControlCharacters } from 'node:util';
import type { NodeId } from '../../../systems/contract.ts';
import type { Address, ProgramEnv, RunOn } from '../../../systems/program.ts';
import { sendOnce, statusText } from '../../../systems/programs/kit/http.ts';
import { PlainHttpSender } from '../../../systems/programs/kit/plain-http.ts';
import { errorText } from '../../../systems/programs/kit/outcome.ts';
import { openSocket } from '../../../systems/programs/wire/socket.ts';
import { elideMiddle } from '../../../platform/text/text.ts';
import { expandCommand, templateVarsFor, type TemplateFields } from './node-templates.ts';
import type { Probe } from './fields/probe-fields.ts';
import { decodeResponse } from './steps/content-codings.ts';
import { buildRequest } from './steps/request.ts';
import type { Answer } from './steps/selector.ts';
import { expandTemplate } from './template-vars.ts';

/** Probe timeout in ms, generous for slow machines. */
const PROBE_TIMEOUT_MS = 3000;
/** A text response has no defined end, so it counts as complete after this many ms of silence. */
const RESPONSE_IDLE_TIMEOUT_MS = 100;
const MAX_TEXT_LENGTH = 1024 * 1024;

/** The node that a probe asks. */
export interface ProbeTarget {
  readonly node: NodeId;
  /** The node that the placeholders describe. Defaults to `node`. */
  readonly subject?: NodeId;
  readonly env: ProgramEnv;
  readonly runOn: RunOn;
  readonly templates: TemplateFields;
  /** Timeout of an HTTP or text request, in ms. */
  readonly timeout?: number;
}

/** A node answered, but not as the plan requires. `message` has the start of the response, and `fullMessage` all of it. */
export class ResponseError extends Error {
  readonly fullMessage: string;

  constructor(message: string, fullMessage: string) {
    super(message);
    this.fullMessage = fullMessage;
  }
}

/** A form was answered with a redirect that sets a cookie, as a login is, but the plan expects another status. */
export class LoginRedirectError extends ResponseError {}

/** Returns the node's response. Rejects with the reason if the request fails or the response does not match. */
export async function probeAndMatch(probe: Probe, probeTarget: ProbeTarget): Promise<Answer> {
  const answer = await exchange(probe, probeTarget, probe.match);
  if (probe.match === undefined || compileProbePattern(probe.match).test(answer.body)) return answer;
  const describe = (text: string): string =>
    `${probeTarget.node} answered ${text}, which does not match /${probe.match}/`;
  const quoted = JSON.stringify(stripVTControlCharacters(answer.body));
  throw new ResponseError(describe(elideMiddle(quoted)), describe(quoted));
}

/** Compiles a probe's pattern so that `^` and `$` match at every line of a response. */
export function compileProbePattern(match: string): RegExp {
  return new RegExp(match, 'm');
}

/** Returns the node's response. A text response is read at least until it matches `awaited`. */
export async function sendProbe(probe: Probe, probeTarget: ProbeTarget, awaited?: string): Promise<string> {
  return (await exchange(probe, probeTarget, awaited)).body;
}

async function exchange(probe: Probe, probeTarget: ProbeTarget, awaited = ''): Promise<Answer> {
  const { http, command, send, ok } = probe;
  const { node, subject = node, env, runOn, templates, timeout = PROBE_TIMEOUT_MS } = probeTarget;
  const description = env.describe?.(subject);
  if (command !== undefined) {
    const expanded = description ? expandCommand(description, command, templates) : { argv: command };
    return { body: await runOn(node, expanded) };
  }
  const request = `${http ?? JSON.stringify(send)} on ${node}`;
  const rethrow = (error: unknown): never => {
    throw new Error(`${request}: ${errorText(error)}`, { cause: error });
  };
  const vars = templateVarsFor(description, templates);
  if (send !== undefined) {
    const line = expandTemplate(send === '' || send.endsWith('\n') ? send : `${send}\n`, vars);
    const address = env.reach(node, probe.port ?? 0);
    return { body: await sendAndRead(address, line, compileProbePattern(awaited), timeout).catch(rethrow) };
  }
  const [, method = '', port = '', target = ''] = /^(\S+) :(\d+)(.*)$/.exec(http ?? '') ?? [];
  // The plan's own placeholders may hold parts of a URL, such as a list of addresses. A server's text is only data.
  const path = expandTemplate(target, vars, (text, word) =>
    Object.hasOwn(templates.values ?? {}, word) ? encodeURIComponent(text) : text,
  );
  const address = env.reach(node, Number(port));
  const content = { ...probe, headers: { ...defaultHeaders(probe), ...probe.headers } };
  const message = buildRequest(address, { method, path }, content, vars);
  const sent =
    env.statusConnection?.send(address, message, timeout) ??
    sendOnce(address, message, timeout, new PlainHttpSender());
  const response = await sent.then(decodeResponse).catch(rethrow);
  const { status, body, headers = {} } = response;
  if (ok === undefined ? status >= 200 && status < 300 : [ok].flat().includes(status))
    return { ...response, request: message };

  const isRedirect = ok === undefined && status >= 300 && status < 400;
  const isLogin = isRedirect && [302, 303].includes(status) && method === 'POST' && 'set-cookie' in headers;
  const text = isRedirect
    ? `status ${status}; redirects are not followed, so add \`ok: ${status}\` if this one means success`
    : undefined;
  throw new (isLogin ? LoginRedirectError : ResponseError)(
    `${request}: ${text ?? statusText(response)}`,
    `${request}: ${text ?? `status ${status}${body.trim() === '' ? '' : `: ${body}`}`}`,
  );
}

function defaultHeaders({ body = '' }: Probe): { readonly [name: string]: string } {
  return /^\s*(\[|\{\s*["}])/.test(body) ? { 'content-type': 'application/json' } : {};
}

/** Sends `text`, and reads until the server closes the connection, or falls silent once `awaited` has matched. */
function sendAndRead(address: Address, text: string, awaited: RegExp, timeout: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = openSocket(address, () => socket.write(text)).setEncoding('utf8');
    let answer = '';
    let silence: NodeJS.Timeout | undefined;
    const finish = (error?: Error): void => {
      clearTimeout(deadline);
      clearTimeout(silence);
      socket.destroy();
      if (answer !== '') resolve(answer);
      else reject(error ?? new Error('the connection was closed without a response'));
    };
    const deadline = setTimeout(() => finish(new Error(`no response within ${timeout} ms`)), timeout);
    socket.on('data', (chunk: string) => {
      answer += chunk;
      clearTimeout(silence);
      if (answer.length > MAX_TEXT_LENGTH) finish();
      else if (awaited.test(answer)) silence = setTimeout(finish, RESPONSE_IDLE_TIMEOUT_MS);
    });
    socket.on('error', finish).on('end', finish);
  });
}

export function acceptsConnections(address: Address): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect(
      { ...address, host: address.serverHost ?? address.host, timeout: PROBE_TIMEOUT_MS },
      () => {
        socket.destroy();
        resolve();
      },
    );
    socket.once('error', reject);
    socket.once('timeout', () =>
      socket.destroy(new Error(`connect to ${address.host}:${address.port} timed out`)),
    );
  });
}
