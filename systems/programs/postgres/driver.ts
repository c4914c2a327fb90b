/** Loads the PostgreSQL driver `pg` from the user's project. It is not bundled with this package. */
import type { Row } from '../sql/operations.ts';
import { fromProject } from '../wire/project-module.ts';

/** The subset of the driver's client API that the adapter uses. */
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

/** Returns the driver. Throws an error with installation instructions if it is missing. */
export function pg(): Pg {
  return fromProject('pg', 'PostgreSQL', (require) => require('pg')) as Pg;
}
