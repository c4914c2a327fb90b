/** Sends the requests that a plan describes to a node: an HTTP request, a command or a line of text. */
import { connect } from 'node:net';
import type { NodeId } from '../../../systems/contract.ts';
import type { Address, ProgramEnv, RunOn } from '../../../systems/program.ts';
import { sendOnce, statusText } from '../../../systems/programs/kit/http.ts';
import { errorText } from '../../../systems/programs/kit/outcome.ts';
import { openSocket } from '../../../systems/programs/wire/socket.ts';
import { elideMiddle } from '../../../platform/text/text.ts';
import { expandCommand, expandWords, type TemplateFields } from './node-templates.ts';
import type { Probe } from './fields/probe-fields.ts';

/** Probe timeout in ms, generous for slow machines. */
const PROBE_TIMEOUT_MS = 3000;
/** A text response has no defined end, so it counts as complete after this many ms of silence. */
const RESPONSE_IDLE_TIMEOUT_MS = 100;
const MAX_TEXT_LENGTH = 1024 * 1024;

/** The node that a probe asks. */
export interface ProbeTarget {
  readonly node: NodeId;
  readonly env: ProgramEnv;
  readonly runOn: RunOn;
  readonly templates: TemplateFields;
  /** Timeout of an HTTP or text request, in ms. */
  readonly timeout?: number;
}

/** Returns the node's response. Rejects with the reason if the request fails or the response does not match. */
export async function probeAndMatch(probe: Probe, probeTarget: ProbeTarget): Promise<string> {
  const answer = await sendProbe(probe, probeTarget, probe.match);
  if (probe.match === undefined || compileProbePattern(probe.match).test(answer)) return answer;
  throw new Error(
    `${probeTarget.node} answered ${elideMiddle(JSON.stringify(answer))}, which does not match /${probe.match}/`,
  );
}

/** Compiles a probe's pattern so that `^` and `$` match at every line of a response. */
export function compileProbePattern(match: string): RegExp {
  return new RegExp(match, 'm');
}

/** Returns the node's response. A text response is read at least until it matches `awaited`. */
export async function sendProbe(probe: Probe, probeTarget: ProbeTarget, awaited?: string): Promise<string> {
  const { http, body, command, send } = probe;
  const { node, env, runOn, templates, timeout = PROBE_TIMEOUT_MS } = probeTarget;
  const description = env.describe?.(node);
  const filled = (text: string): string =>
    description ? expandWords(description, [text], templates)[0]! : text;
  if (command !== undefined)
    return runOn(node, description ? expandCommand(description, command, templates) : { argv: command });
  try {
    if (send !== undefined) {
      const line = send === '' || send.endsWith('\n') ? send : `${send}\n`;
      return await sendAndRead(
        env.reach(node, probe.port ?? 0),
        filled(line),
        compileProbePattern(awaited ?? ''),
        timeout,
      );
    }
    const [, method = '', port = '', path = ''] = /^(\w+) :(\d+)(.*)$/.exec(http ?? '') ?? [];
    const content = body === undefined ? {} : { body: filled(body), headers: headersFor(body) };
    const response = await sendOnce(
      env.reach(node, Number(port)),
      { method, path: filled(path), ...content },
      timeout,
    );
    if (response.status >= 200 && response.status < 300) return response.body;
    throw new Error(statusText(response));
  } catch (error) {
    throw new Error(`${http ?? JSON.stringify(send)} on ${node}: ${errorText(error)}`, { cause: error });
  }
}

function headersFor(body: string): { readonly [name: string]: string } {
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
    const socket = connect({ ...address, timeout: PROBE_TIMEOUT_MS }, () => {
      socket.destroy();
      resolve();
    });
    socket.once('error', reject);
    socket.once('timeout', () =>
      socket.destroy(new Error(`connect to ${address.host}:${address.port} timed out`)),
    );
  });
}
