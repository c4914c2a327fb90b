/** PostgreSQL's tables, settings and transaction control, from the manual's reference of SQL commands. */
import { defineForm, type Catalogue, type Form } from '../catalogue.ts';
import { MAINTENANCE_FORMS } from './maintenance.ts';
import { INSERT_FORMS, RANGE_FORMS, READ_FORMS, SELECT_FORMS, writeForms } from './steps.ts';
import { STORE_STATEMENTS, STORE_SCHEMA } from './store.ts';

/** `lists` holds a list or a register in `val`; `sk` repeats `id`. `members` holds the rows that predicates select. */
function defineTableVariant(
  name: string,
  { columns = '', suffix = '', then = [] as readonly string[] } = {},
): Form {
  return defineForm(name, [
    `create table lists{table} (id int primary key, sk int not null, val text, writes int not null default 0${columns})${suffix}`,
    ...then,
    'create table members{table} (grp int not null, id int not null)',
  ]);
}

const createPartitionSql = (name: string, bound: string): string =>
  `create table lists{table}_${name} partition of lists{table} ${bound}`;

const TABLE_FORMS = [
  defineTableVariant('plain-table'),
  defineTableVariant('sparse-pages', { suffix: ' with (fillfactor = 10)' }),
  defineTableVariant('eager-autovacuum', {
    suffix:
      ' with (autovacuum_vacuum_threshold = 1, autovacuum_vacuum_scale_factor = 0, autovacuum_freeze_min_age = 0)',
  }),
  // Unused rows give the indexes several levels, and make scans, index builds and vacuums long enough to overlap writes.
  defineTableVariant('large-table', {
    then: [
      `insert into lists{table} (id, sk, val) select n, n, '-1' from generate_series(500000001, 500020000) n`,
      // Pages then count as full after a few updates, which makes the server prune them often.
      'alter table lists{table} set (fillfactor = 10)',
      'analyze lists{table}',
    ],
  }),
  defineTableVariant('hash-partitions', {
    suffix: ' partition by hash (id)',
    then: [0, 1, 2].map((part) =>
      createPartitionSql(`p${part}`, `for values with (modulus 3, remainder ${part})`),
    ),
  }),
  defineTableVariant('range-partitions', {
    suffix: ' partition by range (id)',
    then: [createPartitionSql('low', 'for values from (0) to (50)'), createPartitionSql('rest', 'default')],
  }),
  // An attached partition may order its columns differently, so the server must convert each row.
  defineTableVariant('attached-partition', {
    suffix: ' partition by list (id)',
    then: [
      'create table lists{table}_all (writes int not null default 0, val text, sk int not null, id int not null)',
      'alter table lists{table} attach partition lists{table}_all default',
    ],
  }),
  // Pad each row beyond the TOAST threshold, so that the server stores even short values out of line.
  defineTableVariant('toasted-values', {
    columns: `, pad text default repeat('x', 2100)`,
    then: ['alter table lists{table} alter pad set storage plain, alter val set storage external'],
  }),
  defineTableVariant('row-trigger', {
    then: [
      `create or replace function unchanged() returns trigger language plpgsql as 'begin return new; end'`,
      'create trigger unchanged before insert or update on lists{table} for each row execute procedure unchanged()',
    ],
  }),
  defineTableVariant('after-trigger', {
    then: [
      `create or replace function ignored() returns trigger language plpgsql as 'begin return null; end'`,
      'create constraint trigger ignored after insert or update or delete on lists{table} deferrable initially deferred for each row execute procedure ignored()',
    ],
  }),
  defineTableVariant('generated-column', { columns: ', size int generated always as (length(val)) stored' }),
  // Checks of a foreign key take shared row locks, which creates multixacts.
  defineTableVariant('foreign-key', {
    columns: ', owner int default 0 references owners deferrable initially deferred',
  }),
];

const defineSettingVariant = (name: string, ...assignments: readonly string[]): Form =>
  defineForm(
    name,
    assignments.map((assignment) => `set ${assignment}`),
  );

const PREFER_PARALLEL_PLANS = [
  'parallel_setup_cost = 0',
  'parallel_tuple_cost = 0',
  'min_parallel_table_scan_size = 0',
];

/** The planner ignores indexes on small tables, so settings that are not about scans also discourage sequential ones. */
const PREFER_INDEXES = 'enable_seqscan = off';

const SETTING_FORMS = [
  defineForm('default-settings', []),
  defineSettingVariant('no-seq-scans', PREFER_INDEXES),
  defineSettingVariant('bitmap-scans', PREFER_INDEXES, 'enable_indexscan = off'),
  defineSettingVariant('index-scans', PREFER_INDEXES, 'enable_bitmapscan = off'),
  defineSettingVariant('seq-scans', 'enable_indexscan = off', 'enable_bitmapscan = off'),
  defineSettingVariant('no-nested-loops', 'enable_nestloop = off'),
  defineSettingVariant('merge-joins', 'enable_nestloop = off', 'enable_hashjoin = off'),
  defineSettingVariant('no-pruning', PREFER_INDEXES, 'enable_partition_pruning = off'),
  defineSettingVariant('parallel-scans', ...PREFER_PARALLEL_PLANS, 'min_parallel_index_scan_size = 0'),
  defineSettingVariant('generic-plans', PREFER_INDEXES, 'plan_cache_mode = force_generic_plan'),
  defineSettingVariant('little-memory', PREFER_INDEXES, `work_mem = '64kB'`),
  defineSettingVariant('group-commit', PREFER_INDEXES, 'commit_delay = 2000', 'commit_siblings = 1'),
  defineSettingVariant('lock-timeout', PREFER_INDEXES, `lock_timeout = '30ms'`),
  defineSettingVariant('wal-compression', 'wal_compression = on'),
];

const BEGIN_SQL = 'begin isolation level {isolation}';

export const statementCatalogue: Catalogue = {
  schema: [...STORE_SCHEMA, 'create table owners (id int primary key)', 'insert into owners values (0)'],
  session: [],
  maintenanceSession: [`set lock_timeout = '2s'`],
  store: STORE_STATEMENTS,
  prepared: { list: 'select gid from pg_prepared_xacts', rollback: `rollback prepared '{txn}'` },
  scripts: {
    reset: ['drop schema if exists faultline_script cascade', 'create schema faultline_script'],
    enter: 'set search_path = faultline_script',
    pollInterval: 10,
  },
  forms: {
    table: TABLE_FORMS,
    setting: SETTING_FORMS,
    maintenance: MAINTENANCE_FORMS,
    begin: [
      defineForm('begin', BEGIN_SQL),
      defineForm('read-only', `${BEGIN_SQL} read only`, { only: 'reads' }),
      defineForm('deferrable', `${BEGIN_SQL} read only deferrable`, { only: 'reads' }),
      defineForm('early-snapshot', [BEGIN_SQL, 'select 1']),
      defineForm('early-xid', [BEGIN_SQL, 'select txid_current()'], { needsPrimary: true }),
      defineForm('subtransaction', [BEGIN_SQL, 'savepoint whole']),
      // A session caches 64 subtransaction IDs. With more, other sessions must look them up in pg_subtrans.
      defineForm(
        'many-subtransactions',
        [
          BEGIN_SQL,
          'do $$ begin for i in 1..70 loop begin insert into scratch values (i); exception when division_by_zero then end; end loop; end $$',
        ],
        { schema: ['create table if not exists scratch (n int)'], needsPrimary: true, weight: 0.2 },
      ),
    ],
    commit: [
      defineForm('commit', 'commit'),
      defineForm('two-phase', [`prepare transaction '{txn}'`, `commit prepared '{txn}'`], {
        needsPrimary: true,
      }),
      defineForm('autocommit', [], { begin: [], only: 'single' }),
      defineForm('rollback', 'rollback', { aborts: true, weight: 0.1 }),
      defineForm('two-phase-rollback', [`prepare transaction '{txn}'`, `rollback prepared '{txn}'`], {
        aborts: true,
        needsPrimary: true,
        weight: 0.1,
      }),
    ],
    r: READ_FORMS,
    append: writeForms('append', (old) => `${old} || ',' || `),
    w: writeForms('write', () => ''),
    insert: INSERT_FORMS,
    select: SELECT_FORMS,
    range: RANGE_FORMS,
  },
};
