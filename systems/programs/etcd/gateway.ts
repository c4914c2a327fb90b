/** Requests to one member's JSON gateway, with authentication. Each request is sent once. */
import type { Json, NodeId } from '../../contract.ts';
import type { Address, ProgramEnv } from '../../program.ts';
import type { Attempt } from '../kit/attempt.ts';
import { sendOnce, type HttpRequest, type HttpResponse, type RequestSender } from '../kit/http.ts';
import { decodeElement } from '../kit/store.ts';
import { PlainHttpSender } from '../kit/plain-http.ts';
import { definePerRunState } from '../kit/run-state.ts';
import { sendRequestVariant } from './forms.ts';
import { fieldOf, gatewayPath, type Request } from './requests.ts';

export const CLIENT_PORT = 2379;
export const USER = 'faultline';
/** The password of both users. The cluster is reachable only from within the run. */
const PASSWORD = 'test';
/** Timeout of an administrative request, in ms. */
const ADMIN_TIMEOUT_MS = 10_000;

export const INVALID_TOKEN = 'etcdserver: invalid auth token';
/** The errors for a missing, forgotten or outdated token. */
const NEEDS_LOGIN = /user name is empty|invalid auth token|revision (of auth store|in header) is old/;

/**
 * The authentication token for each member. All clients share the tokens, because authenticating is slow.
 */
export const tokenByMember = definePerRunState(() => new Map<NodeId, string>());
/** The same for root, if the run has enabled authentication. */
const rootTokens = definePerRunState(() => new Map<NodeId, string>());

const authState = definePerRunState(() => ({ isEnabled: false }));

export function httpRequest(
  env: ProgramEnv,
  node: NodeId,
  { path, body }: Request,
  token?: string,
): HttpRequest {
  const headers = {
    'content-type': 'application/json',
    ...(token !== undefined && { authorization: token }),
  };
  return { method: 'POST', path: gatewayPath(env, node, path), body: JSON.stringify(body), headers };
}

/** Returns the body of a successful response, or throws the server's error. */
function unwrapResponse({ status, body }: HttpResponse): Json {
  const json = decodeElement(body);
  // A streaming call wraps each message in a `result` field.
  const result = fieldOf(json, 'result') ?? json;
  if (status === 200 && fieldOf(result, 'header') !== null) return result;
  const error = fieldOf(json, 'error');
  const message = fieldOf(json, 'message') ?? fieldOf(error, 'message') ?? error;
  throw new Error(typeof message === 'string' ? message : `unexpected response with status ${status}`);
}

const loginRequest = (name: string, password = PASSWORD): Request => ({
  path: '/v3/auth/authenticate',
  body: { name, password },
});

/** Omits the plan's credentials, because the gateway takes a token instead of a password. */
export function addressOf(env: ProgramEnv, node: NodeId): Address {
  const { login: _, ...address } = env.reach(node, CLIENT_PORT);
  return address;
}

/** Returns the request that logs in with the plan's `system.login`, if there is one. */
function configuredLoginRequest(env: ProgramEnv, node: NodeId): Request | undefined {
  const planLogin = env.reach(node, CLIENT_PORT).login;
  return planLogin && loginRequest(planLogin.user ?? 'root', planLogin.password ?? '');
}

/**
 * Sends a request that only reads, on a connection of its own: with the plan's login if there is one, and else as root
 * if the member demands a user. Logging in needs a quorum, so tokens are kept, and none is fetched without need.
 */
export async function sendAsObserver(
  env: ProgramEnv,
  node: NodeId,
  request: Request,
  timeout: number,
): Promise<HttpResponse> {
  const send = (one: Request, token?: string): Promise<HttpResponse> =>
    sendOnce(addressOf(env, node), httpRequest(env, node, one, token), timeout, new PlainHttpSender());
  const planLogin = configuredLoginRequest(env, node);
  const tokens = planLogin === undefined ? rootTokens() : tokenByMember();
  if (planLogin === undefined || tokens.has(node)) {
    const response = await send(request, tokens.get(node));
    if (!NEEDS_LOGIN.test(response.body) || (planLogin === undefined && !authState().isEnabled))
      return response;
    tokens.delete(node);
  }
  tokens.set(node, parseToken(await send(planLogin ?? loginRequest('root'))));
  return send(request, tokens.get(node));
}

function parseToken(response: HttpResponse): string {
  return String(fieldOf(unwrapResponse(response), 'token'));
}

export class Gateway {
  readonly #env: ProgramEnv;
  readonly #hasAuth: boolean;
  readonly #requestForms: readonly string[];
  readonly #http: RequestSender;

  constructor(
    env: ProgramEnv,
    hasAuth: boolean,
    forms: readonly string[],
    http: RequestSender = new PlainHttpSender(),
  ) {
    this.#env = env;
    this.#http = http;
    this.#requestForms = forms;
    this.#hasAuth = hasAuth || configuredLoginRequest(env, env.nodes[0]!) !== undefined;
  }

  /** `canTakeEffect` is false for a request that only reads. */
  async post(request: Request, attempt: Attempt, canTakeEffect: boolean): Promise<Json> {
    const token = this.#hasAuth ? await this.token(attempt) : undefined;
    const send = (one: Request): Promise<Json> => this.#send(one, attempt, canTakeEffect, token);
    try {
      return await sendRequestVariant(this.drawForm(), request, send, () => this.#env.random('form'));
    } catch (error) {
      // A member forgets its tokens when it restarts.
      if (error instanceof Error && /auth/.test(error.message)) tokenByMember().delete(attempt.node!);
      throw error;
    }
  }

  /** Like `post`, for a change that needs root in current releases. The plan's own login is never replaced. */
  async postAsRoot(request: Request, attempt: Attempt): Promise<Json> {
    if (!authState().isEnabled) return this.post(request, attempt, true);
    const token = fieldOf(await this.#send(loginRequest('root'), attempt, false), 'token');
    return this.#send(request, attempt, true, String(token));
  }

  drawForm(): string {
    const forms = this.#requestForms;
    return forms[forms.length === 1 ? 0 : Math.floor(this.#env.random('form') * forms.length)]!;
  }

  /** Returns the token for the attempt's member, or undefined without authentication. */
  async token(attempt: Attempt): Promise<string | undefined> {
    const node = attempt.node!;
    if (this.#hasAuth && !tokenByMember().has(node))
      tokenByMember().set(
        node,
        String(
          fieldOf(
            await this.#send(configuredLoginRequest(this.#env, node) ?? loginRequest(USER), attempt, false),
            'token',
          ),
        ),
      );
    return tokenByMember().get(node);
  }

  close(): void {
    this.#http.close();
  }

  async #send(request: Request, attempt: Attempt, canTakeEffect: boolean, token?: string): Promise<Json> {
    const env = this.#env;
    const node = attempt.node!;
    const message = httpRequest(env, node, request, token);
    return unwrapResponse(await this.#http.send(addressOf(env, node), message, attempt, canTakeEffect));
  }
}

/** Sends a request as root, and returns the raw response. */
export async function sendAsRoot(env: ProgramEnv, node: NodeId, request: Request): Promise<HttpResponse> {
  const send = (one: Request, token?: string): Promise<HttpResponse> =>
    sendOnce(env.reach(node, CLIENT_PORT), httpRequest(env, node, one, token), ADMIN_TIMEOUT_MS);
  if (!authState().isEnabled) return send(request);
  return send(request, parseToken(await send(loginRequest('root'))));
}

export async function sendAdminRequest(env: ProgramEnv, node: NodeId, request: Request): Promise<Json> {
  const response = await sendAsRoot(env, node, request);
  // Some maintenance calls respond with `{}`, without the usual `header` field.
  return response.status === 200 && response.body.trim() === '{}' ? {} : unwrapResponse(response);
}

/** Creates root and a user who may read and write every key, and enables authentication. */
export async function enableAuth(env: ProgramEnv): Promise<void> {
  const perm = { permType: 'READWRITE', key: 'AA==', range_end: 'AA==' };
  const steps: readonly (readonly [string, Json])[] = [
    ...['root', USER].flatMap((name) => [
      // Without `options`, 3.4.3 and earlier releases of 3.4 create a user who cannot log in.
      ['user/add', { name, password: PASSWORD, options: { no_password: false } }] as const,
      ['role/add', { name }] as const,
      ['user/grant', { user: name, role: name }] as const,
    ]),
    ['role/grant', { name: USER, perm }],
    ['enable', {}],
  ];
  for (const [call, body] of steps)
    await sendAdminRequest(env, env.nodes[0]!, { path: `/v3/auth/${call}`, body });
  authState().isEnabled = true;
}

export const hasAuth = (): boolean => authState().isEnabled;
