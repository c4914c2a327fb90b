/** `mysql2`, a driver of MySQL's protocol: no part of this package, so it is taken from the user's project. */
import type { Socket } from 'node:net';
import type { Row } from '../sql/operations.ts';
import { fromProject } from '../wire/project-module.ts';

/** What we use of it. */
export interface MysqlConnection {
  /** Sends one statement, once. The answer's second part says what its columns are. */
  query(text: string, values?: readonly unknown[]): Promise<readonly [MysqlAnswer, unknown]>;
  /** Ends it at once; what is under way is not answered any more. */
  destroy(): void;
  on(event: 'error', listen: () => void): void;
}
/** Rows, or how many there were that a statement was for. */
export type MysqlAnswer = readonly Row[] | { readonly affectedRows: number };

interface Mysql {
  createConnection(options: {
    readonly stream: () => Socket;
    readonly user: string;
    readonly database: string;
    readonly connectTimeout: number;
  }): Promise<MysqlConnection>;
}

/** Throws with what to do where it is not there. */
export function mysql(): Mysql {
  return fromProject('mysql2', 'Galera', (require) => require('mysql2/promise')) as Mysql;
}
