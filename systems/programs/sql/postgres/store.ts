/** PostgreSQL's statements for operations outside transactions. */
import type { StoreStatements } from '../operations.ts';

export const STORE_SCHEMA = [
  'create table kv (k text primary key, v text)',
  'create table elements (k text, v text, primary key (k, v))',
  'create table sums (k text primary key, v bigint)',
  'create table locks (k text primary key, v text)',
  'create table queue (id bigserial primary key, k text, v text)',
  'create sequence ids',
];

const ADD_ON_CONFLICT = 'on conflict (k) do update set v = sums.v + excluded.v';

export const STORE_STATEMENTS: StoreStatements = {
  get: 'select v from kv where k = $1',
  put: 'insert into kv values ($1, $2) on conflict (k) do update set v = excluded.v',
  cas: 'update kv set v = $3 where k = $1 and v = $2',
  create: 'insert into kv values ($1, $2) on conflict do nothing',
  append: 'insert into kv values ($1, $2) on conflict (k) do update set v = kv.v || excluded.v',
  delete: 'delete from kv where k = $1',
  add: 'insert into elements values ($1, $2)',
  read: 'select v from elements where k = $1',
  enqueue: 'insert into queue(k, v) values ($1, $2)',
  dequeue: `delete from queue where id =
    (select id from queue where k = $1 order by id for update skip locked limit 1) returning v`,
  acquire: `insert into locks values ($1, $2) on conflict do nothing returning nextval('ids') as v`,
  release: 'delete from locks where k = $1 and v = $2',
  generate: `select nextval('ids') as v`,
  count: `insert into sums values ($1, $2) ${ADD_ON_CONFLICT}`,
  sum: 'select v from sums where k = $1',
  transfer: `insert into sums values ($1, $2), ($3, $4) ${ADD_ON_CONFLICT}`,
  accounts: 'select k, v from sums',
};
