/** The ways to read and write a row in MySQL and MariaDB. */
import { form, type Form } from '../catalogue.ts';

const FROM = 'select val from lists{table}';
const BY_ID = `${FROM} where id = {key}`;
const BY_SK = `${FROM} where sk = {key}`;

const SECONDARY = { schema: ['create index by_sk on lists{table} (sk)'] };
const LOCKS = { needsPrimary: true };

export const READS = [
  form('primary-key', BY_ID),
  form('secondary-key', BY_SK, SECONDARY),
  form('scan', `${FROM} where id + 0 = {key}`),
  form('key-range', `${FROM} where id > {key} - 1 and id < {key} + 1`),
  form('backward-scan', `${FROM} where sk > {key} - 1 and sk < {key} + 1 order by sk desc`, SECONDARY),
  form('key-list', `${FROM} where id in ({key}, 2000000000)`),
  form('either-key', `${FROM} where id = {key} or sk = {key}`, SECONDARY),
  form('join', 'select b.val from lists{table} a join lists{table} b on b.id = a.sk where a.id = {key}'),
  form('subquery', `${FROM} where id in (select id from lists{table} where sk = {key})`, SECONDARY),
  form('prepared', ['set @k = {key}', 'execute read{table} using @k'], {
    session: [`prepare read{table} from '${FROM} where id = ?'`],
  }),
  form('for-update', `${BY_ID} for update`, LOCKS),
  form('for-share', `${BY_SK} lock in share mode`, { ...SECONDARY, ...LOCKS }),
  form('nowait', `${BY_ID} for update nowait`, LOCKS),
  form('read-in-savepoint', ['savepoint r', BY_ID, 'release savepoint r']),
];

/** `next` is the SQL for the new value of `val`. */
export function writes(next: string): readonly Form[] {
  const row = `into lists{table} (id, sk, val) values ({key}, {key}, '{value}')`;
  const insert = `insert ${row}`;
  const upsert = `${insert} on duplicate key update val = ${next}`;
  const set = `update lists{table} set val = ${next}`;
  const update = `${set} where id = {key}`;
  return [
    form('upsert', upsert),
    form('insert-or-update', [`insert ignore ${row}`, update]),
    form('update-or-insert', [update, insert]),
    form('savepoint-insert', [update, { savepoint: insert }, update]),
    form('insert-first', [{ savepoint: insert }, update]),
    form(
      'insert-select',
      `insert into lists{table} (id, sk, val) select {key}, {key}, '{value}' on duplicate key update val = ${next}`,
    ),
    form('update-by-secondary-key', [`${set} where sk = {key}`, upsert], SECONDARY),
    form('update-by-scan', [`${set} where id + 0 = {key}`, upsert]),
    form('update-join', [
      `update lists{table} join (select {key} as k) s on id = s.k set val = ${next}`,
      upsert,
    ]),
    form('update-indexed-column', `${upsert}, writes = writes + 1`, {
      schema: ['create index by_writes on lists{table} (writes)'],
    }),
    form('lock-then-update', [{ always: `${BY_ID} for update` }, update, upsert]),
    form('upgrade-lock', [{ always: `${BY_ID} lock in share mode` }, update, upsert]),
    // At read uncommitted, other transactions may read the rolled-back value, or miss the row between its deletion and
    // its insertion.
    form(
      'undone-write',
      [
        { always: 'savepoint w' },
        { always: `update lists{table} set val = '-1' where id = {key}` },
        { always: 'rollback to savepoint w' },
        upsert,
      ],
      { from: 'read committed' },
    ),
    // Only gap locks keep another transaction from inserting the row between the read and the replacement.
    form(
      'replace',
      [
        { always: 'set @v = null' },
        { always: `select ${next} into @v from lists{table} where id = {key} for update` },
        `replace into lists{table} (id, sk, val) values ({key}, {key}, coalesce(@v, '{value}'))`,
      ],
      { from: 'repeatable read' },
    ),
  ];
}

const MEMBER = 'into members{table} (grp, id)';
const GROUP = 'select id from members{table} where grp = {key}';
const BY_GROUP = { schema: ['create index by_group on members{table} (grp, id)'] };

export const INSERTS = [
  form('insert', `insert ${MEMBER} values ({key}, {value})`),
  form('replace-row', `replace ${MEMBER} values ({key}, {value})`),
  form('insert-in-savepoint', { savepoint: `insert ignore ${MEMBER} values ({key}, {value})` }),
  form('move-into-group', [
    { always: `insert ${MEMBER} values ({key} + 1000000000, {value})` },
    'update members{table} set grp = {key} where grp = {key} + 1000000000 and id = {value}',
  ]),
];

export const SELECTS = [
  form('select-by-index', GROUP, BY_GROUP),
  form('select-by-scan', 'select id from members{table} where grp + 0 = {key}'),
  form('select-for-share', `${GROUP} lock in share mode`, { ...BY_GROUP, ...LOCKS }),
];

export const RANGES = [
  form('range-by-index', `${GROUP} and id between {low} and {high}`, BY_GROUP),
  form('range-backward', `${GROUP} and id >= {low} and id <= {high} order by id desc`, BY_GROUP),
];
