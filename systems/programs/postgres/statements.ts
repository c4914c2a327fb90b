/** SQL statements for PostgreSQL. */
import type { Texts } from '../sql/operations.ts';
import type { TransactionTexts } from '../sql/transaction.ts';

/** Tables, created once on the first primary and replicated to the standbys. */
export const TABLES = `
create table if not exists kv(k text primary key, v text);
create table if not exists elements(k text, v text, primary key (k, v));
create table if not exists sums(k text primary key, v bigint);
create table if not exists locks(k text primary key, v text);
create table if not exists queue(id bigserial primary key, k text, v text);
create table if not exists lists(k text primary key, v int[]);
create table if not exists registers(k text primary key, v int);
create sequence if not exists ids;
`;

const ADD = 'on conflict (k) do update set v = sums.v + excluded.v';

export const TEXTS: Texts = {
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
  count: `insert into sums values ($1, $2) ${ADD}`,
  sum: 'select v from sums where k = $1',
  transfer: `insert into sums values ($1, $2), ($3, $4) ${ADD}`,
  accounts: 'select k, v from sums',
};

export const TRANSACTION_TEXTS: TransactionTexts = {
  append:
    'insert into lists values ($1, array[$2::int]) on conflict (k) do update set v = lists.v || excluded.v',
  write: 'insert into registers values ($1, $2::int) on conflict (k) do update set v = excluded.v',
  readList: 'select v from lists where k = $1',
  readRegister: 'select v from registers where k = $1',
};
