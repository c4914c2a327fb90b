/** The tables, settings, transaction control and maintenance of MySQL and MariaDB with InnoDB, from their manuals. */
import { defineForm, type Catalogue, type Form } from '../catalogue.ts';
import { INSERT_FORMS, RANGE_FORMS, READ_FORMS, SELECT_FORMS, writeForms } from './steps.ts';
import { STORE_STATEMENTS, STORE_SCHEMA } from './store.ts';

/** `lists` holds a list or a register in `val`; `sk` repeats `id`. `members` holds the rows that predicates select. */
function defineTableVariant(name: string, suffix = '', columns = ''): Form {
  return defineForm(name, [
    `create table lists{table} (id int primary key, sk int not null, val longtext, writes int not null default 0${columns})${suffix}`,
    'create table members{table} (grp int not null, id int not null, primary key (id, grp))',
  ]);
}

const alterStatements = (...changes: readonly string[]): string[] =>
  changes.map((change) => `alter table lists{table} ${change}`);
const defineOptimizerVariant = (name: string, flags: string): Form =>
  defineForm(name, `set session optimizer_switch = '${flags}'`);
const XA_START = { begin: [`xa start '{txn}'`], needsPrimary: true };
const XA_END = `xa end '{txn}'`;

export const statementCatalogue: Catalogue = {
  schema: STORE_SCHEMA,
  session: ['set session transaction isolation level {isolation}'],
  maintenanceSession: ['set session lock_wait_timeout = 2'],
  store: STORE_STATEMENTS,
  prepared: { list: 'xa recover', rollback: `xa rollback '{txn}'` },
  scripts: {
    reset: ['drop database if exists faultline_script', 'create database faultline_script'],
    enter: 'use faultline_script',
    // InnoDB refreshes its table of transactions only if the table has not been read for 100 ms.
    pollInterval: 120,
  },
  forms: {
    table: [
      defineTableVariant('plain-table'),
      defineTableVariant('redundant-rows', ' row_format = redundant'),
      defineTableVariant('compact-rows', ' row_format = compact'),
      defineTableVariant('compressed-rows', ' row_format = compressed key_block_size = 2'),
      defineTableVariant('hash-partitions', ' partition by key (id) partitions 3'),
      defineTableVariant('wide-rows', '', `, pad char(255) not null default 'x'`),
      defineTableVariant('virtual-column', '', ', size int as (length(val)) virtual, index (size)'),
    ],
    setting: [
      defineForm('default-settings', []),
      defineOptimizerVariant('no-condition-pushdown', 'index_condition_pushdown=off'),
      defineOptimizerVariant('multi-range-reads', 'mrr=on,mrr_cost_based=off'),
      defineOptimizerVariant('no-index-merge', 'index_merge=off'),
      defineOptimizerVariant('no-semijoin', 'semijoin=off'),
      defineForm('lock-timeout', 'set session innodb_lock_wait_timeout = 1'),
      defineForm('minimal-row-images', 'set session binlog_row_image = minimal'),
    ],
    maintenance: [
      defineForm('optimize', ['optimize table lists{table}', 'optimize table members{table}']),
      defineForm('analyze', ['analyze table lists{table}', 'analyze table members{table}']),
      defineForm('check-table', 'check table lists{table}'),
      defineForm('rebuild-online', alterStatements('force, algorithm = inplace, lock = none')),
      defineForm('rebuild-by-copy', alterStatements('force, algorithm = copy')),
      defineForm(
        'add-column',
        alterStatements('add column extra{txn} int default 7', 'drop column extra{txn}'),
      ),
      defineForm(
        'create-index',
        alterStatements('add index extra{txn} (sk, writes)', 'drop index extra{txn}'),
      ),
      defineForm('flush-tables', 'flush tables'),
      defineForm('flush-logs', 'flush logs'),
      defineForm('read-lock', ['flush tables lists{table} with read lock', 'unlock tables']),
      defineForm('flush-pages', [
        'set global innodb_max_dirty_pages_pct = 0',
        'do sleep(0.2)',
        'set global innodb_max_dirty_pages_pct = default',
      ]),
    ],
    begin: [
      defineForm('begin', 'begin'),
      defineForm('read-only', 'start transaction read only', { only: 'reads' }),
      defineForm('early-snapshot', 'start transaction with consistent snapshot'),
      defineForm('subtransaction', ['start transaction read write', 'savepoint whole'], {
        needsPrimary: true,
      }),
    ],
    commit: [
      defineForm('commit', 'commit'),
      defineForm('two-phase', [XA_END, `xa prepare '{txn}'`, `xa commit '{txn}'`], XA_START),
      defineForm('one-phase', [XA_END, `xa commit '{txn}' one phase`], XA_START),
      defineForm('autocommit', [], { begin: [], only: 'single' }),
      defineForm('rollback', 'rollback', { aborts: true, weight: 0.1 }),
    ],
    r: READ_FORMS,
    append: writeForms(`concat(val, ',{value}')`),
    w: writeForms(`'{value}'`),
    insert: INSERT_FORMS,
    select: SELECT_FORMS,
    range: RANGE_FORMS,
  },
};
