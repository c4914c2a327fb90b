/** The adapter for the HTTP API of a SeaweedFS filer. A key is a file, and a set is a directory of files. */
import type { Invocation } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import type { Attempt } from '../kit/attempt.ts';
import type { Adapter } from '../kit/client.ts';
import { HttpSender, statusText, type HttpRequest, type HttpResponse } from '../kit/http.ts';
import type { Outcome } from '../kit/outcome.ts';
import { decodeElement, decodeValue, newClientName, storeOperation } from '../kit/store.ts';

export const FILER_PORT = 8888;
/** Entries per page of a directory listing. */
const PAGE = 1000;

interface Listing {
  readonly Entries: readonly { readonly FullPath: string }[] | null;
  readonly LastFileName: string;
  readonly ShouldDisplayLoadMore: boolean;
}

/** Encodes any text as a file name. */
const nameOf = (text: string): string => `x${Buffer.from(text).toString('hex')}`;
const textOf = (path: string): string =>
  Buffer.from(path.slice(path.lastIndexOf('/x') + 2), 'hex').toString();

export class FilerAdapter implements Adapter {
  readonly routing = 'any-node';
  readonly #env: ProgramEnv;
  readonly #query: string;
  readonly #name = newClientName();
  readonly #http = new HttpSender();

  constructor(env: ProgramEnv, { fsync }: { readonly fsync: boolean }) {
    this.#env = env;
    this.#query = fsync ? '?fsync=true' : '';
  }

  async invoke(invocation: Invocation, attempt: Attempt): Promise<Outcome> {
    const operation = storeOperation(invocation, this.#name);
    const path = `/faultline/${nameOf(operation.key)}`;
    const write = async (request: HttpRequest, expected: readonly number[]): Promise<Outcome> => {
      await this.#send(request, expected, attempt);
      return { kind: 'ok' };
    };
    switch (operation.name) {
      case 'get': {
        const { status, body } = await this.#send({ method: 'GET', path }, [200, 404], attempt);
        return { kind: 'ok', value: status === 404 ? operation.absent : decodeValue(body) };
      }
      case 'put':
        return write({ method: 'PUT', path: path + this.#query, body: operation.text }, [201]);
      case 'delete':
        return write({ method: 'DELETE', path }, [204]);
      case 'set-add':
        return write(
          { method: 'PUT', path: `${path}/${nameOf(operation.text)}${this.#query}`, body: operation.text },
          [201],
        );
      case 'set-read':
        return { kind: 'ok', value: (await this.#list(path, attempt)).map(decodeElement) };
      default:
        throw new Error(`SeaweedFS has no operation ${operation.name}`);
    }
  }

  close(): void {
    this.#http.close();
  }

  async #list(directory: string, attempt: Attempt): Promise<readonly string[]> {
    const elements: string[] = [];
    for (let last = ''; ;) {
      const path = `${directory}/?limit=${PAGE}&lastFileName=${last}`;
      const response = await this.#send(
        { method: 'GET', path, headers: { accept: 'application/json' } },
        [200, 404],
        attempt,
      );
      if (response.status === 404) return elements;
      const { Entries, LastFileName, ShouldDisplayLoadMore } = JSON.parse(response.body) as Listing;
      elements.push(...(Entries ?? []).map(({ FullPath }) => textOf(FullPath)));
      if (!ShouldDisplayLoadMore || !Entries?.length) return elements;
      last = LastFileName;
    }
  }

  /** Rejects if the status is not expected. The filer documents no error that rules out an effect. */
  async #send(request: HttpRequest, expected: readonly number[], attempt: Attempt): Promise<HttpResponse> {
    const response = await this.#http.send(this.#env.reach(attempt.node!, FILER_PORT), request, attempt);
    if (expected.includes(response.status)) return response;
    throw new Error(statusText(response));
  }
}
