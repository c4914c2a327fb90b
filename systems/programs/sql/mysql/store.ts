/** The statements of MySQL and MariaDB for operations outside transactions. */
import type { StoreStatements } from '../operations.ts';

export const STORE_SCHEMA = [
  'create table kv (k varchar(64) primary key, v longtext)',
  'create table elements (k varchar(64), v varchar(64), primary key (k, v))',
  'create table sums (k varchar(64) primary key, v bigint)',
  'create table locks (k varchar(64) primary key, v varchar(64))',
  'create table queue (id bigint auto_increment primary key, k varchar(64), v varchar(64), index (k, id))',
  'create table ids (v bigint auto_increment primary key)',
];

/** The operations whose statements need RETURNING, which only MariaDB has. */
export const OPERATIONS_NEEDING_RETURNING = ['enqueue', 'dequeue', 'generate'];

const ADD_ON_CONFLICT = 'on duplicate key update v = v + values(v)';

export const STORE_STATEMENTS: StoreStatements = {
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
  count: `insert into sums values ($1, $2) ${ADD_ON_CONFLICT}`,
  sum: 'select v from sums where k = $1',
  transfer: `insert into sums values ($1, $2), ($3, $4) ${ADD_ON_CONFLICT}`,
  accounts: 'select k, v from sums',
};
