/** `pg`, the driver of PostgreSQL: no part of this package, so it is taken from the user's project. */
import type { Row } from '../sql/operations.ts';
import { fromProject } from '../wire/project-module.ts';

/** What we use of it. */
export interface PgClient {
  connect(): Promise<void>;
  query(
    text: string,
    values?: readonly unknown[],
  ): Promise<{ readonly rows: readonly Row[]; readonly rowCount: number | null }>;
  end(): Promise<void>;
  on(
    event: 'error' | 'end' | 'notice',
    listen: (said: { readonly code?: string; readonly message?: string }) => void,
  ): void;
  readonly processID: number;
  readonly connection: { readonly stream: { destroy(): void } };
}

interface Pg {
  readonly Client: new (options: { readonly [option: string]: unknown }) => PgClient;
}

/** Throws with what to do where it is not there. */
export function pg(): Pg {
  return fromProject('pg', 'PostgreSQL', (require) => require('pg')) as Pg;
}
