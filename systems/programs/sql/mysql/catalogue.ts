/** The tables, settings, transaction control and maintenance of MySQL and MariaDB with InnoDB, from their manuals. */
import { form, type Catalogue, type Form } from '../catalogue.ts';
import { INSERT_FORMS, RANGE_FORMS, READ_FORMS, SELECT_FORMS, writeForms } from './steps.ts';
import { STORE_STATEMENTS, STORE_SCHEMA } from './store.ts';

/** `lists` holds a list or a register in `val`; `sk` repeats `id`. `members` holds the rows that predicates select. */
function tableForm(name: string, suffix = '', columns = ''): Form {
  return form(name, [
    `create table lists{table} (id int primary key, sk int not null, val longtext, writes int not null default 0${columns})${suffix}`,
    'create table members{table} (grp int not null, id int not null, primary key (id, grp))',
  ]);
}

const alterStatements = (...changes: readonly string[]): string[] =>
  changes.map((change) => `alter table lists{table} ${change}`);
const optimizerForm = (name: string, flags: string): Form =>
  form(name, `set session optimizer_switch = '${flags}'`);
const XA_START = { begin: [`xa start '{txn}'`], needsPrimary: true };
const XA_END = `xa end '{txn}'`;

export const catalogue: Catalogue = {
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
      tableForm('plain-table'),
      tableForm('redundant-rows', ' row_format = redundant'),
      tableForm('compact-rows', ' row_format = compact'),
      tableForm('compressed-rows', ' row_format = compressed key_block_size = 2'),
      tableForm('hash-partitions', ' partition by key (id) partitions 3'),
      tableForm('wide-rows', '', `, pad char(255) not null default 'x'`),
      tableForm('virtual-column', '', ', size int as (length(val)) virtual, index (size)'),
    ],
    setting: [
      form('default-settings', []),
      optimizerForm('no-condition-pushdown', 'index_condition_pushdown=off'),
      optimizerForm('multi-range-reads', 'mrr=on,mrr_cost_based=off'),
      optimizerForm('no-index-merge', 'index_merge=off'),
      optimizerForm('no-semijoin', 'semijoin=off'),
      form('lock-timeout', 'set session innodb_lock_wait_timeout = 1'),
      form('minimal-row-images', 'set session binlog_row_image = minimal'),
    ],
    maintenance: [
      form('optimize', ['optimize table lists{table}', 'optimize table members{table}']),
      form('analyze', ['analyze table lists{table}', 'analyze table members{table}']),
      form('check-table', 'check table lists{table}'),
      form('rebuild-online', alterStatements('force, algorithm = inplace, lock = none')),
      form('rebuild-by-copy', alterStatements('force, algorithm = copy')),
      form('add-column', alterStatements('add column extra{txn} int default 7', 'drop column extra{txn}')),
      form('create-index', alterStatements('add index extra{txn} (sk, writes)', 'drop index extra{txn}')),
      form('flush-tables', 'flush tables'),
      form('flush-logs', 'flush logs'),
      form('read-lock', ['flush tables lists{table} with read lock', 'unlock tables']),
      form('flush-pages', [
        'set global innodb_max_dirty_pages_pct = 0',
        'do sleep(0.2)',
        'set global innodb_max_dirty_pages_pct = default',
      ]),
    ],
    begin: [
      form('begin', 'begin'),
      form('read-only', 'start transaction read only', { only: 'reads' }),
      form('early-snapshot', 'start transaction with consistent snapshot'),
      form('subtransaction', ['start transaction read write', 'savepoint whole'], { needsPrimary: true }),
    ],
    commit: [
      form('commit', 'commit'),
      form('two-phase', [XA_END, `xa prepare '{txn}'`, `xa commit '{txn}'`], XA_START),
      form('one-phase', [XA_END, `xa commit '{txn}' one phase`], XA_START),
      form('autocommit', [], { begin: [], only: 'single' }),
      form('rollback', 'rollback', { aborts: true, weight: 0.1 }),
    ],
    r: READ_FORMS,
    append: writeForms(`concat(val, ',{value}')`),
    w: writeForms(`'{value}'`),
    insert: INSERT_FORMS,
    select: SELECT_FORMS,
    range: RANGE_FORMS,
  },
};
