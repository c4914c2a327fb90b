/** The requests and responses of the HTTP clients. */
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from 'node:http';

export interface HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly body?: string | undefined;
  readonly headers?: OutgoingHttpHeaders | undefined;
}

export interface HttpResponse {
  readonly status: number;
  readonly body: string;
  /** The body before it was decoded as UTF-8. */
  readonly bytes?: Buffer;
  /** By lowercase name. */
  readonly headers?: IncomingHttpHeaders;
}
