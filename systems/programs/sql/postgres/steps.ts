/** The ways to read and write a row in PostgreSQL. */
import { form, type Form } from '../catalogue.ts';

const SELECT_VALUE = 'select val from lists{table}';
const SELECT_BY_ID = `${SELECT_VALUE} where id = {key}`;
const SELECT_BY_SECONDARY_KEY = `${SELECT_VALUE} where sk = {key}`;

const indexSchema = (
  name: string,
  definition: string,
  table = 'lists',
): { readonly schema: readonly string[] } => ({
  schema: [`create index if not exists ${table}{table}_${name} on ${table}{table} ${definition}`],
});
const SECONDARY_INDEX = indexSchema('sk', '(sk)');
const NEEDS_PRIMARY = { needsPrimary: true };

export const READ_FORMS = [
  form('primary-key', SELECT_BY_ID),
  form('secondary-key', SELECT_BY_SECONDARY_KEY, SECONDARY_INDEX),
  form('scan', `${SELECT_VALUE} where id + 0 = {key}`),
  form('key-range', `${SELECT_VALUE} where id > {key} - 1 and id < {key} + 1`),
  form('backward-scan', `${SELECT_VALUE} where sk between {key} and {key} order by sk desc`, SECONDARY_INDEX),
  form('key-array', `${SELECT_VALUE} where id = any (array[{key}, 2000000000])`),
  form('either-key', `${SELECT_VALUE} where id = {key} or sk = {key}`, SECONDARY_INDEX),
  form(
    'row-address',
    `${SELECT_VALUE} where id = {key} and ctid = (select ctid from lists{table} where id = {key})`,
  ),
  form('join', 'select b.val from lists{table} a join lists{table} b on b.id = a.sk where a.id = {key}'),
  form('semi-join', `${SELECT_VALUE} where id in (select sk from lists{table} where sk = {key})`),
  form(
    'row-comparison',
    `${SELECT_VALUE} where (sk, id) >= ({key}, {key}) and (sk, id) <= ({key}, {key})`,
    indexSchema('pair', '(sk, id)'),
  ),
  form(
    'second-column',
    `${SELECT_VALUE} where sk + 4 = {key} + 4`,
    indexSchema('second', '((id % 2), (sk + 4))'),
  ),
  form('aggregate', `select string_agg(val, ',') from lists{table} where sk = {key}`),
  form('sample', `${SELECT_VALUE} tablesample bernoulli (100) where id = {key}`),
  form('cursor', [`declare c cursor for ${SELECT_BY_ID}`, 'fetch all from c', 'close c']),
  form('prepared', 'execute read{table}({key})', {
    session: [`prepare read{table}(int) as ${SELECT_VALUE} where sk = $1`],
  }),
  form('function', 'select read{table}({key})', {
    schema: [
      `create function read{table}(k int) returns setof text language plpgsql as 'begin return query ${SELECT_VALUE} where id = k; end'`,
    ],
  }),
  form(
    'index-only',
    `${SELECT_VALUE} where sk + 1 = {key} + 1 and sk = {key}`,
    indexSchema('covering', '(sk, val)'),
  ),
  form('included-column', SELECT_BY_SECONDARY_KEY, indexSchema('including', '(sk) include (val)')),
  form(
    'partial-index',
    `${SELECT_BY_SECONDARY_KEY} and val is not null`,
    indexSchema('partial', '(sk) where val is not null'),
  ),
  form(
    'hash-index',
    `${SELECT_VALUE} where sk + 2 = {key} + 2`,
    indexSchema('hash', 'using hash ((sk + 2))'),
  ),
  form(
    'gin-index',
    `${SELECT_VALUE} where array[sk] @> array[{key}]`,
    indexSchema('gin', 'using gin ((array[sk]))'),
  ),
  form(
    'gin-direct-index',
    `${SELECT_VALUE} where array[id] @> array[{key}]`,
    indexSchema('gin_direct', 'using gin ((array[id])) with (fastupdate = off)'),
  ),
  form(
    'gist-index',
    `${SELECT_VALUE} where point(sk, 0) ~= point({key}, 0)`,
    indexSchema('gist', 'using gist (point(sk, 0))'),
  ),
  form(
    'spgist-index',
    `${SELECT_VALUE} where point(0, sk) ~= point(0, {key})`,
    indexSchema('spgist', 'using spgist (point(0, sk))'),
  ),
  form(
    'brin-index',
    `${SELECT_VALUE} where sk + 3 = {key} + 3`,
    indexSchema('brin', 'using brin ((sk + 3)) with (pages_per_range = 1)'),
  ),
  form('for-update', `${SELECT_BY_ID} for update`, NEEDS_PRIMARY),
  form('for-no-key-update', `${SELECT_BY_SECONDARY_KEY} for no key update`, {
    ...SECONDARY_INDEX,
    ...NEEDS_PRIMARY,
  }),
  form('for-share', `${SELECT_BY_ID} for share`, NEEDS_PRIMARY),
  form('for-key-share', `${SELECT_BY_ID} for key share`, NEEDS_PRIMARY),
  form('nowait', `${SELECT_BY_ID} for share nowait`, NEEDS_PRIMARY),
  form(
    'released-lock',
    ['savepoint r', `${SELECT_BY_ID} for share`, 'rollback to savepoint r'],
    NEEDS_PRIMARY,
  ),
  form(
    'lock-after-undone-write',
    [
      `${SELECT_BY_ID} for update`,
      'savepoint r',
      `update lists{table} set val = '-1' where id = {key}`,
      'rollback to savepoint r',
      `${SELECT_BY_ID} for update`,
    ],
    NEEDS_PRIMARY,
  ),
  form(
    'locked-join',
    'select b.val from lists{table} a join lists{table} b on b.id = a.sk where a.id = {key} for update of b',
    NEEDS_PRIMARY,
  ),
  form(
    'first-row',
    `select val from (select * from lists{table} where sk >= {key} order by sk limit 1) s where sk = {key}`,
    SECONDARY_INDEX,
  ),
  // `count(*)` can be answered from an index alone. Joining on it turns a wrong count into a missing or repeated row.
  form(
    'counted',
    `${SELECT_VALUE}, generate_series(1, (select count(*) from lists{table} where sk = {key})) where id = {key}`,
    SECONDARY_INDEX,
  ),
  form('read-in-savepoint', ['savepoint r', SELECT_BY_ID, 'release savepoint r']),
];

/** `prefix(old)` is the SQL that precedes the new value: a concatenation for an append, nothing for a register. */
export function writeForms(verb: string, prefix: (old: string) => string): readonly Form[] {
  const next = (old: string): string => `${prefix(old)}'{value}'`;
  const insertClause = 'insert into lists{table} as t (id, sk, val)';
  const insert = `${insertClause} values ({key}, {key}, '{value}')`;
  const set = `set val = ${next('t.val')}`;
  const upsert = `${insert} on conflict (id) do update ${set}`;
  const update = `update lists{table} t ${set} where id = {key}`;
  const updateBySk = `update lists{table} t ${set} where sk = {key}`;
  /** An optimistic update: it writes a value that it computed from its snapshot, provided that `column` is unchanged. */
  const unlessChanged = (column: string): readonly string[] => [
    `with seen as (select ${column} as version, val from lists{table} where id = {key}) update lists{table} set val = ${next('(select val from seen)')} where id + 0 = {key} and ${column} = (select version from seen)`,
    upsert,
  ];
  // At read committed, a statement that waited for a row skips it if the row was deleted or its key changed.
  const movesRow = { from: 'repeatable read' };
  return [
    form('upsert', upsert),
    form('upsert-returning', `${upsert} where t.sk = excluded.sk returning id`),
    form('insert-or-update', [`${insert} on conflict do nothing`, update]),
    form('update-or-insert', [update, insert]),
    form('savepoint-insert', [update, { savepoint: insert }, update]),
    form('insert-first', [{ savepoint: insert }, update]),
    form('update-by-secondary-key', [updateBySk, upsert], SECONDARY_INDEX),
    form('update-by-scan', [`update lists{table} t ${set} where id + 0 = {key}`, upsert]),
    form('update-from', [
      `update lists{table} t ${set} from (values ({key})) s (k) where t.id = s.k`,
      upsert,
    ]),
    form('update-subquery', [
      `update lists{table} t ${set} where id in (select id from lists{table} where sk = {key} for update)`,
      upsert,
    ]),
    form('update-self-join', [
      `update lists{table} t ${set} from lists{table} s where s.sk = {key} and t.id = s.id`,
      upsert,
    ]),
    form('update-if-same-address', unlessChanged('ctid')),
    form('update-if-same-version', unlessChanged('xmin')),
    form('update-if-same-value', unlessChanged('val')),
    form('update-indexed-column', `${upsert}, writes = t.writes + 1`, indexSchema('writes', '(writes)')),
    form('lock-then-update', [{ always: `${SELECT_BY_ID} for update` }, update, upsert]),
    form('upgrade-lock', [{ always: `${SELECT_BY_ID} for key share` }, update, upsert]),
    form('writable-cte', [`with u as (${update} returning id) select id from u`, upsert]),
    form(
      'merge',
      `merge into lists{table} t using (values ({key})) s (k) on t.id = s.k when matched then update ${set} when not matched then insert (id, sk, val) values (k, k, '{value}')`,
    ),
    form('merge-matched', [
      `merge into lists{table} t using (values ({key})) s (k) on t.sk = s.k when matched and t.val is not null then update ${set} when not matched then do nothing`,
      upsert,
    ]),
    form('merge-from-table', [
      `merge into lists{table} t using (select id as k from lists{table} where sk = {key}) s on t.id = s.k when matched and t.val is null then delete when matched then update ${set}`,
      upsert,
    ]),
    form('prepared-write', `execute ${verb}{table}({key}, '{value}')`, {
      session: [
        `prepare ${verb}{table}(int, text) as ${insertClause} values ($1, $1, $2) on conflict (id) do update set val = ${prefix('t.val')}$2`,
      ],
    }),
    form('update-at-cursor', [`select 1 where ${verb}_at_cursor{table}({key}, '{value}')`, upsert], {
      schema: [
        `create function ${verb}_at_cursor{table}(k int, v text) returns boolean language plpgsql as $$ declare c cursor for select from lists{table} where id + 0 = k for update; begin for r in c loop update lists{table} set val = ${prefix('val')}v where current of c; return true; end loop; return false; end $$`,
      ],
    }),
    form('updatable-view', [`update view{table} t ${set} where id = {key}`, upsert], {
      schema: ['create or replace view view{table} as select id, val from lists{table}'],
    }),
    form('exception-block', `select ${verb}{table}({key}, '{value}')`, {
      schema: [
        `create function ${verb}{table}(k int, v text) returns void language plpgsql as $$ begin insert into lists{table} (id, sk, val) values (k, k, v); exception when unique_violation then update lists{table} set val = ${prefix('val')}v where id = k; if not found then raise serialization_failure; end if; end $$`,
      ],
    }),
    form('undone-write', [
      { always: 'savepoint w' },
      { always: `${insertClause} values ({key}, {key}, '-1') on conflict (id) do update set val = '-1'` },
      { always: 'rollback to savepoint w' },
      upsert,
    ]),
    form(
      'delete-and-insert',
      [
        `with old as (delete from lists{table} where id = {key} returning val) ${insertClause} select {key}, {key}, ${next('old.val')} from old`,
        insert,
      ],
      movesRow,
    ),
    form(
      'change-key',
      [
        { always: 'update lists{table} set id = id + 1000000000 where id = {key}' },
        `update lists{table} t ${set}, id = {key} where id = {key} + 1000000000`,
        insert,
      ],
      movesRow,
    ),
  ];
}

const INSERT_MEMBER = 'insert into members{table} (grp, id)';
const SELECT_GROUP = 'select id from members{table} where grp = {key}';
const GROUP_INDEX = indexSchema('grp', '(grp, id)', 'members');

export const INSERT_FORMS = [
  form('insert', `${INSERT_MEMBER} values ({key}, {value})`),
  form('insert-select', `${INSERT_MEMBER} select {key}, {value}`),
  form('insert-in-savepoint', {
    savepoint: `${INSERT_MEMBER} values ({key}, {value}) on conflict do nothing`,
  }),
  form('copy', `copy members{table} (grp, id) from program 'echo {key},{value}' (format csv)`, {
    weight: 0.3,
  }),
  form('move-into-group', [
    { always: `${INSERT_MEMBER} values ({key} + 1000000000, {value})` },
    'update members{table} set grp = {key} where grp = {key} + 1000000000 and id = {value}',
  ]),
];

export const SELECT_FORMS = [
  form('select-by-index', SELECT_GROUP, GROUP_INDEX),
  form('select-by-scan', 'select id from members{table} where grp + 0 = {key}'),
  form('select-for-share', `${SELECT_GROUP} for share`, { ...GROUP_INDEX, ...NEEDS_PRIMARY }),
  form(
    'select-by-hash',
    'select id from members{table} where grp + 2 = {key} + 2',
    indexSchema('hash', 'using hash ((grp + 2))', 'members'),
  ),
  form(
    'select-by-gin',
    'select id from members{table} where array[grp] @> array[{key}]',
    indexSchema('gin', 'using gin ((array[grp]))', 'members'),
  ),
  form(
    'select-by-brin',
    'select id from members{table} where grp + 3 = {key} + 3',
    indexSchema('brin', 'using brin ((grp + 3)) with (pages_per_range = 1)', 'members'),
  ),
];

export const RANGE_FORMS = [
  form('range-by-index', `${SELECT_GROUP} and id between {low} and {high}`, GROUP_INDEX),
  form('range-backward', `${SELECT_GROUP} and id >= {low} and id <= {high} order by id desc`, GROUP_INDEX),
  form(
    'range-by-gist',
    'select id from members{table} where point(grp, id) <@ box(point({key}, {low}), point({key}, {high}))',
    indexSchema('gist', 'using gist (point(grp, id))', 'members'),
  ),
];
