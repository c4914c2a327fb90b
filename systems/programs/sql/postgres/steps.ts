/** The ways to read and write a row in PostgreSQL. */
import { defineForm, type Form } from '../catalogue.ts';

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
  defineForm('primary-key', SELECT_BY_ID),
  defineForm('secondary-key', SELECT_BY_SECONDARY_KEY, SECONDARY_INDEX),
  defineForm('scan', `${SELECT_VALUE} where id + 0 = {key}`),
  defineForm('key-range', `${SELECT_VALUE} where id > {key} - 1 and id < {key} + 1`),
  defineForm(
    'backward-scan',
    `${SELECT_VALUE} where sk between {key} and {key} order by sk desc`,
    SECONDARY_INDEX,
  ),
  defineForm('key-array', `${SELECT_VALUE} where id = any (array[{key}, 2000000000])`),
  defineForm('either-key', `${SELECT_VALUE} where id = {key} or sk = {key}`, SECONDARY_INDEX),
  defineForm(
    'row-address',
    `${SELECT_VALUE} where id = {key} and ctid = (select ctid from lists{table} where id = {key})`,
  ),
  defineForm(
    'join',
    'select b.val from lists{table} a join lists{table} b on b.id = a.sk where a.id = {key}',
  ),
  defineForm('semi-join', `${SELECT_VALUE} where id in (select sk from lists{table} where sk = {key})`),
  defineForm(
    'row-comparison',
    `${SELECT_VALUE} where (sk, id) >= ({key}, {key}) and (sk, id) <= ({key}, {key})`,
    indexSchema('pair', '(sk, id)'),
  ),
  defineForm(
    'second-column',
    `${SELECT_VALUE} where sk + 4 = {key} + 4`,
    indexSchema('second', '((id % 2), (sk + 4))'),
  ),
  defineForm('aggregate', `select string_agg(val, ',') from lists{table} where sk = {key}`),
  defineForm('sample', `${SELECT_VALUE} tablesample bernoulli (100) where id = {key}`),
  defineForm('cursor', [`declare c cursor for ${SELECT_BY_ID}`, 'fetch all from c', 'close c']),
  defineForm('prepared', 'execute read{table}({key})', {
    session: [`prepare read{table}(int) as ${SELECT_VALUE} where sk = $1`],
  }),
  defineForm('function', 'select read{table}({key})', {
    schema: [
      `create function read{table}(k int) returns setof text language plpgsql as 'begin return query ${SELECT_VALUE} where id = k; end'`,
    ],
  }),
  defineForm(
    'index-only',
    `${SELECT_VALUE} where sk + 1 = {key} + 1 and sk = {key}`,
    indexSchema('covering', '(sk, val)'),
  ),
  defineForm('included-column', SELECT_BY_SECONDARY_KEY, indexSchema('including', '(sk) include (val)')),
  defineForm(
    'partial-index',
    `${SELECT_BY_SECONDARY_KEY} and val is not null`,
    indexSchema('partial', '(sk) where val is not null'),
  ),
  defineForm(
    'hash-index',
    `${SELECT_VALUE} where sk + 2 = {key} + 2`,
    indexSchema('hash', 'using hash ((sk + 2))'),
  ),
  defineForm(
    'gin-index',
    `${SELECT_VALUE} where array[sk] @> array[{key}]`,
    indexSchema('gin', 'using gin ((array[sk]))'),
  ),
  defineForm(
    'gin-direct-index',
    `${SELECT_VALUE} where array[id] @> array[{key}]`,
    indexSchema('gin_direct', 'using gin ((array[id])) with (fastupdate = off)'),
  ),
  defineForm(
    'gist-index',
    `${SELECT_VALUE} where point(sk, 0) ~= point({key}, 0)`,
    indexSchema('gist', 'using gist (point(sk, 0))'),
  ),
  defineForm(
    'spgist-index',
    `${SELECT_VALUE} where point(0, sk) ~= point(0, {key})`,
    indexSchema('spgist', 'using spgist (point(0, sk))'),
  ),
  defineForm(
    'brin-index',
    `${SELECT_VALUE} where sk + 3 = {key} + 3`,
    indexSchema('brin', 'using brin ((sk + 3)) with (pages_per_range = 1)'),
  ),
  defineForm('for-update', `${SELECT_BY_ID} for update`, NEEDS_PRIMARY),
  defineForm('for-no-key-update', `${SELECT_BY_SECONDARY_KEY} for no key update`, {
    ...SECONDARY_INDEX,
    ...NEEDS_PRIMARY,
  }),
  defineForm('for-share', `${SELECT_BY_ID} for share`, NEEDS_PRIMARY),
  defineForm('for-key-share', `${SELECT_BY_ID} for key share`, NEEDS_PRIMARY),
  defineForm('nowait', `${SELECT_BY_ID} for share nowait`, NEEDS_PRIMARY),
  defineForm(
    'released-lock',
    ['savepoint r', `${SELECT_BY_ID} for share`, 'rollback to savepoint r'],
    NEEDS_PRIMARY,
  ),
  defineForm(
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
  defineForm(
    'locked-join',
    'select b.val from lists{table} a join lists{table} b on b.id = a.sk where a.id = {key} for update of b',
    NEEDS_PRIMARY,
  ),
  defineForm(
    'first-row',
    `select val from (select * from lists{table} where sk >= {key} order by sk limit 1) s where sk = {key}`,
    SECONDARY_INDEX,
  ),
  // `count(*)` can be answered from an index alone. Joining on it turns a wrong count into a missing or repeated row.
  defineForm(
    'counted',
    `${SELECT_VALUE}, generate_series(1, (select count(*) from lists{table} where sk = {key})) where id = {key}`,
    SECONDARY_INDEX,
  ),
  defineForm('read-in-savepoint', ['savepoint r', SELECT_BY_ID, 'release savepoint r']),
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
    defineForm('upsert', upsert),
    defineForm('upsert-returning', `${upsert} where t.sk = excluded.sk returning id`),
    defineForm('insert-or-update', [`${insert} on conflict do nothing`, update]),
    defineForm('update-or-insert', [update, insert]),
    defineForm('savepoint-insert', [update, { savepoint: insert }, update]),
    defineForm('insert-first', [{ savepoint: insert }, update]),
    defineForm('update-by-secondary-key', [updateBySk, upsert], SECONDARY_INDEX),
    defineForm('update-by-scan', [`update lists{table} t ${set} where id + 0 = {key}`, upsert]),
    defineForm('update-from', [
      `update lists{table} t ${set} from (values ({key})) s (k) where t.id = s.k`,
      upsert,
    ]),
    defineForm('update-subquery', [
      `update lists{table} t ${set} where id in (select id from lists{table} where sk = {key} for update)`,
      upsert,
    ]),
    defineForm('update-self-join', [
      `update lists{table} t ${set} from lists{table} s where s.sk = {key} and t.id = s.id`,
      upsert,
    ]),
    defineForm('update-if-same-address', unlessChanged('ctid')),
    defineForm('update-if-same-version', unlessChanged('xmin')),
    defineForm('update-if-same-value', unlessChanged('val')),
    defineForm(
      'update-indexed-column',
      `${upsert}, writes = t.writes + 1`,
      indexSchema('writes', '(writes)'),
    ),
    defineForm('lock-then-update', [{ always: `${SELECT_BY_ID} for update` }, update, upsert]),
    defineForm('upgrade-lock', [{ always: `${SELECT_BY_ID} for key share` }, update, upsert]),
    defineForm('writable-cte', [`with u as (${update} returning id) select id from u`, upsert]),
    defineForm(
      'merge',
      `merge into lists{table} t using (values ({key})) s (k) on t.id = s.k when matched then update ${set} when not matched then insert (id, sk, val) values (k, k, '{value}')`,
    ),
    defineForm('merge-matched', [
      `merge into lists{table} t using (values ({key})) s (k) on t.sk = s.k when matched and t.val is not null then update ${set} when not matched then do nothing`,
      upsert,
    ]),
    defineForm('merge-from-table', [
      `merge into lists{table} t using (select id as k from lists{table} where sk = {key}) s on t.id = s.k when matched and t.val is null then delete when matched then update ${set}`,
      upsert,
    ]),
    defineForm('prepared-write', `execute ${verb}{table}({key}, '{value}')`, {
      session: [
        `prepare ${verb}{table}(int, text) as ${insertClause} values ($1, $1, $2) on conflict (id) do update set val = ${prefix('t.val')}$2`,
      ],
    }),
    defineForm('update-at-cursor', [`select 1 where ${verb}_at_cursor{table}({key}, '{value}')`, upsert], {
      schema: [
        `create function ${verb}_at_cursor{table}(k int, v text) returns boolean language plpgsql as $$ declare c cursor for select from lists{table} where id + 0 = k for update; begin for r in c loop update lists{table} set val = ${prefix('val')}v where current of c; return true; end loop; return false; end $$`,
      ],
    }),
    defineForm('updatable-view', [`update view{table} t ${set} where id = {key}`, upsert], {
      schema: ['create or replace view view{table} as select id, val from lists{table}'],
    }),
    defineForm('exception-block', `select ${verb}{table}({key}, '{value}')`, {
      schema: [
        `create function ${verb}{table}(k int, v text) returns void language plpgsql as $$ begin insert into lists{table} (id, sk, val) values (k, k, v); exception when unique_violation then update lists{table} set val = ${prefix('val')}v where id = k; if not found then raise serialization_failure; end if; end $$`,
      ],
    }),
    defineForm('undone-write', [
      { always: 'savepoint w' },
      { always: `${insertClause} values ({key}, {key}, '-1') on conflict (id) do update set val = '-1'` },
      { always: 'rollback to savepoint w' },
      upsert,
    ]),
    defineForm(
      'delete-and-insert',
      [
        `with old as (delete from lists{table} where id = {key} returning val) ${insertClause} select {key}, {key}, ${next('old.val')} from old`,
        insert,
      ],
      movesRow,
    ),
    defineForm(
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
  defineForm('insert', `${INSERT_MEMBER} values ({key}, {value})`),
  defineForm('insert-select', `${INSERT_MEMBER} select {key}, {value}`),
  defineForm('insert-in-savepoint', {
    savepoint: `${INSERT_MEMBER} values ({key}, {value}) on conflict do nothing`,
  }),
  defineForm('copy', `copy members{table} (grp, id) from program 'echo {key},{value}' (format csv)`, {
    weight: 0.3,
  }),
  defineForm('move-into-group', [
    { always: `${INSERT_MEMBER} values ({key} + 1000000000, {value})` },
    'update members{table} set grp = {key} where grp = {key} + 1000000000 and id = {value}',
  ]),
];

export const SELECT_FORMS = [
  defineForm('select-by-index', SELECT_GROUP, GROUP_INDEX),
  defineForm('select-by-scan', 'select id from members{table} where grp + 0 = {key}'),
  defineForm('select-for-share', `${SELECT_GROUP} for share`, { ...GROUP_INDEX, ...NEEDS_PRIMARY }),
  defineForm(
    'select-by-hash',
    'select id from members{table} where grp + 2 = {key} + 2',
    indexSchema('hash', 'using hash ((grp + 2))', 'members'),
  ),
  defineForm(
    'select-by-gin',
    'select id from members{table} where array[grp] @> array[{key}]',
    indexSchema('gin', 'using gin ((array[grp]))', 'members'),
  ),
  defineForm(
    'select-by-brin',
    'select id from members{table} where grp + 3 = {key} + 3',
    indexSchema('brin', 'using brin ((grp + 3)) with (pages_per_range = 1)', 'members'),
  ),
];

export const RANGE_FORMS = [
  defineForm('range-by-index', `${SELECT_GROUP} and id between {low} and {high}`, GROUP_INDEX),
  defineForm(
    'range-backward',
    `${SELECT_GROUP} and id >= {low} and id <= {high} order by id desc`,
    GROUP_INDEX,
  ),
  defineForm(
    'range-by-gist',
    'select id from members{table} where point(grp, id) <@ box(point({key}, {low}), point({key}, {high}))',
    indexSchema('gist', 'using gist (point(grp, id))', 'members'),
  ),
];
