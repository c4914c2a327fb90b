/** Loads the MySQL driver `mysql2` from the user's project. It is not bundled with this package. */
import type { Socket } from 'node:net';
import type { Row } from '../sql/operations.ts';
import { fromProject } from '../wire/project-module.ts';

/** The subset of the driver's connection API that the client uses. */
export interface MysqlConnection {
  /** Sends one statement without retries. The second element of the result describes the columns. */
  query(text: string, values?: readonly unknown[]): Promise<readonly [MysqlAnswer, unknown]>;
  /** Closes the connection immediately. Pending statements get no response. */
  destroy(): void;
  on(event: 'error', listen: () => void): void;
}
/** The rows returned, or the number of rows affected. */
export type MysqlAnswer = readonly Row[] | { readonly affectedRows: number };

interface Mysql {
  createConnection(options: {
    readonly stream: () => Socket;
    readonly user: string;
    readonly database: string;
    readonly connectTimeout: number;
  }): Promise<MysqlConnection>;
}

/** Returns the driver. Throws an error with installation instructions if it is missing. */
export function mysql(): Mysql {
  return fromProject('mysql2', 'Galera', (require) => require('mysql2/promise')) as Mysql;
}
