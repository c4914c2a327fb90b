/**
 * Maintenance that must not change what transactions see. TRUNCATE and the forms of ALTER TABLE that rewrite a table are
 * left out, because they are not MVCC-safe ("Caveats" in the manual's chapter on concurrency control).
 */
import { defineForm } from '../catalogue.ts';

const alterStatements = (...changes: readonly string[]): string[] =>
  changes.map((change) => `alter table lists{table} ${change}`);

const callPerIndexSql = (method: string, call: string): string =>
  `select ${call}(c.oid) from pg_class c join pg_am a on a.oid = c.relam where a.amname = '${method}' and c.relkind = 'i'`;

/**
 * Compares each B-tree with its table or TOAST table, if the server has the extension amcheck. Only corruption is an error, because
 * other actions may drop an index meanwhile. A concurrent build ends with this check, before the next build can repair it.
 */
const CHECK_INDEXES = `do $$ declare i oid; begin
begin create extension if not exists amcheck; exception when others then return; end;
for i in select indexrelid from pg_index, pg_class t where indisvalid and t.relname ~ '^(lists|members)' and indrelid in (t.oid, t.reltoastrelid) loop
begin perform bt_index_check(i, true); exception when data_corrupted or index_corrupted then raise; when others then end;
end loop; end $$`.replaceAll('\n', ' ');

export const MAINTENANCE_FORMS = [
  defineForm('vacuum', ['vacuum lists{table}', 'vacuum members{table}']),
  defineForm('vacuum-freeze', ['vacuum freeze lists{table}', 'vacuum freeze members{table}']),
  defineForm('vacuum-full', ['vacuum full lists{table}', 'vacuum full members{table}']),
  defineForm('vacuum-heap-only', 'vacuum (index_cleanup off) lists{table}'),
  defineForm('vacuum-all-pages', 'vacuum (disable_page_skipping, analyze) lists{table}'),
  defineForm('vacuum-catalogs', [
    'vacuum full pg_class',
    'vacuum freeze pg_attribute',
    'vacuum freeze pg_database',
  ]),
  defineForm('cluster', 'cluster lists{table} using lists{table}_pkey'),
  defineForm('analyze', ['analyze lists{table}', 'analyze members{table}']),
  defineForm('checkpoint', 'checkpoint'),
  defineForm('switch-wal', 'select pg_switch_wal()'),
  defineForm('reindex', ['reindex table lists{table}', 'reindex table members{table}']),
  defineForm('reindex-concurrently', [
    'reindex table concurrently lists{table}',
    'reindex table concurrently members{table}',
    CHECK_INDEXES,
  ]),
  defineForm('create-index', [
    'drop index if exists lists{table}_sk',
    'create index lists{table}_sk on lists{table} (sk)',
  ]),
  defineForm('create-index-concurrently', [
    'drop index concurrently if exists lists{table}_sk',
    'create index concurrently lists{table}_sk on lists{table} (sk)',
    CHECK_INDEXES,
  ]),
  // Until this index exists, changes of `val` are heap-only updates, which the build must notice.
  defineForm('index-changing-column', [
    'drop index concurrently if exists lists{table}_val',
    'create index concurrently lists{table}_val on lists{table} (val)',
    CHECK_INDEXES,
    'drop index concurrently lists{table}_val',
  ]),
  defineForm('create-unique-index-concurrently', [
    'drop index concurrently if exists members{table}_unique',
    'create unique index concurrently members{table}_unique on members{table} (id, grp)',
    CHECK_INDEXES,
  ]),
  defineForm('check-indexes', CHECK_INDEXES),
  defineForm('add-column', alterStatements('drop column if exists extra', 'add column extra int')),
  defineForm(
    'validate-constraint',
    alterStatements(
      'drop constraint if exists same_keys',
      'add constraint same_keys check (sk <= id) not valid',
      'validate constraint same_keys',
    ),
  ),
  defineForm('replica-identity', alterStatements('replica identity full', 'replica identity default')),
  defineForm('set-fillfactor', alterStatements('set (fillfactor = 50)', 'reset (fillfactor)')),
  defineForm('clean-gin', callPerIndexSql('gin', 'gin_clean_pending_list')),
  defineForm('summarize-brin', callPerIndexSql('brin', 'brin_summarize_new_values')),
  defineForm(
    'terminate-session',
    `select pg_terminate_backend(pid) from (select pid from pg_stat_activity where xact_start is not null and usename = user and pid <> pg_backend_pid() limit 1) s`,
  ),
];
