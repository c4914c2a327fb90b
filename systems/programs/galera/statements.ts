/** SQL statements for MariaDB. */
import type { Texts } from '../sql/operations.ts';
import type { TransactionTexts } from '../sql/transaction.ts';

/** Tables, created once and replicated to all nodes. */
export const TABLES = [
  'kv(k varchar(64) primary key, v longtext)',
  'elements(k varchar(64), v varchar(64), primary key (k, v))',
  'sums(k varchar(64) primary key, v bigint)',
  'locks(k varchar(64) primary key, v varchar(64))',
  'queue(id bigint auto_increment primary key, k varchar(64), v varchar(64), index (k, id))',
  'ids(v bigint auto_increment primary key)',
  'lists(k varchar(64) primary key, v longtext)',
  'registers(k varchar(64) primary key, v bigint)',
].map((table) => `create table if not exists ${table}`);

const ADD = 'on duplicate key update v = v + values(v)';

export const TEXTS: Texts = {
  get: 'select v from kv where k = $1',
  put: 'insert into kv values ($1, $2) on duplicate key update v = values(v)',
  cas: 'update kv set v = $3 where k = $1 and v = $2',
  create: 'insert ignore into kv values ($1, $2)',
  append: 'insert into kv values ($1, $2) on duplicate key update v = concat(v, values(v))',
  delete: 'delete from kv where k = $1',
  add: 'insert into elements values ($1, $2)',
  read: 'select v from elements where k = $1',
  enqueue: 'insert into queue(k, v) values ($1, $2)',
  dequeue: 'delete from queue where k = $1 order by id limit 1 returning v',
  acquire: 'insert ignore into locks values ($1, $2)',
  release: 'delete from locks where k = $1 and v = $2',
  generate: 'insert into ids values () returning v',
  count: `insert into sums values ($1, $2) ${ADD}`,
  sum: 'select v from sums where k = $1',
  transfer: `insert into sums values ($1, $2), ($3, $4) ${ADD}`,
  accounts: 'select k, v from sums',
};

/** A list is stored as its elements joined by commas. */
export const TRANSACTION_TEXTS: TransactionTexts = {
  append: `insert into lists values ($1, $2) on duplicate key update v = concat(v, ',', values(v))`,
  write: 'insert into registers values ($1, $2) on duplicate key update v = values(v)',
  readList: 'select v from lists where k = $1',
  readRegister: 'select v from registers where k = $1',
};

/** Converts `$n` placeholders to the driver's positional `?`, and orders the values to match. */
export function withPlaces<Value>(
  text: string,
  values: readonly Value[],
): { readonly text: string; readonly values: readonly Value[] } {
  const places = [...text.matchAll(/\$(\d)/g)].map(([, number]) => values[Number(number) - 1]!);
  return { text: text.replaceAll(/\$\d/g, '?'), values: places };
}
