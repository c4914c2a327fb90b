/** The ways to read and write a row in MySQL and MariaDB. */
import { form, type Form } from '../catalogue.ts';

const SELECT_VALUE = 'select val from lists{table}';
const SELECT_BY_ID = `${SELECT_VALUE} where id = {key}`;
const SELECT_BY_SECONDARY_KEY = `${SELECT_VALUE} where sk = {key}`;

const SECONDARY_INDEX = { schema: ['create index by_sk on lists{table} (sk)'] };
const NEEDS_PRIMARY = { needsPrimary: true };

export const READ_FORMS = [
  form('primary-key', SELECT_BY_ID),
  form('secondary-key', SELECT_BY_SECONDARY_KEY, SECONDARY_INDEX),
  form('scan', `${SELECT_VALUE} where id + 0 = {key}`),
  form('key-range', `${SELECT_VALUE} where id > {key} - 1 and id < {key} + 1`),
  form(
    'backward-scan',
    `${SELECT_VALUE} where sk > {key} - 1 and sk < {key} + 1 order by sk desc`,
    SECONDARY_INDEX,
  ),
  form('key-list', `${SELECT_VALUE} where id in ({key}, 2000000000)`),
  form('either-key', `${SELECT_VALUE} where id = {key} or sk = {key}`, SECONDARY_INDEX),
  form('join', 'select b.val from lists{table} a join lists{table} b on b.id = a.sk where a.id = {key}'),
  form(
    'subquery',
    `${SELECT_VALUE} where id in (select id from lists{table} where sk = {key})`,
    SECONDARY_INDEX,
  ),
  form('prepared', ['set @k = {key}', 'execute read{table} using @k'], {
    session: [`prepare read{table} from '${SELECT_VALUE} where id = ?'`],
  }),
  form('for-update', `${SELECT_BY_ID} for update`, NEEDS_PRIMARY),
  form('for-share', `${SELECT_BY_SECONDARY_KEY} lock in share mode`, {
    ...SECONDARY_INDEX,
    ...NEEDS_PRIMARY,
  }),
  form('nowait', `${SELECT_BY_ID} for update nowait`, NEEDS_PRIMARY),
  form('read-in-savepoint', ['savepoint r', SELECT_BY_ID, 'release savepoint r']),
];

/** `next` is the SQL for the new value of `val`. */
export function writeForms(next: string): readonly Form[] {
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
    form('update-by-secondary-key', [`${set} where sk = {key}`, upsert], SECONDARY_INDEX),
    form('update-by-scan', [`${set} where id + 0 = {key}`, upsert]),
    form('update-join', [
      `update lists{table} join (select {key} as k) s on id = s.k set val = ${next}`,
      upsert,
    ]),
    form('update-indexed-column', `${upsert}, writes = writes + 1`, {
      schema: ['create index by_writes on lists{table} (writes)'],
    }),
    form('lock-then-update', [{ always: `${SELECT_BY_ID} for update` }, update, upsert]),
    form('upgrade-lock', [{ always: `${SELECT_BY_ID} lock in share mode` }, update, upsert]),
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

const INTO_MEMBERS_CLAUSE = 'into members{table} (grp, id)';
const SELECT_GROUP = 'select id from members{table} where grp = {key}';
const GROUP_INDEX = { schema: ['create index by_group on members{table} (grp, id)'] };

export const INSERT_FORMS = [
  form('insert', `insert ${INTO_MEMBERS_CLAUSE} values ({key}, {value})`),
  form('replace-row', `replace ${INTO_MEMBERS_CLAUSE} values ({key}, {value})`),
  form('insert-in-savepoint', { savepoint: `insert ignore ${INTO_MEMBERS_CLAUSE} values ({key}, {value})` }),
  form('move-into-group', [
    { always: `insert ${INTO_MEMBERS_CLAUSE} values ({key} + 1000000000, {value})` },
    'update members{table} set grp = {key} where grp = {key} + 1000000000 and id = {value}',
  ]),
];

export const SELECT_FORMS = [
  form('select-by-index', SELECT_GROUP, GROUP_INDEX),
  form('select-by-scan', 'select id from members{table} where grp + 0 = {key}'),
  form('select-for-share', `${SELECT_GROUP} lock in share mode`, { ...GROUP_INDEX, ...NEEDS_PRIMARY }),
];

export const RANGE_FORMS = [
  form('range-by-index', `${SELECT_GROUP} and id between {low} and {high}`, GROUP_INDEX),
  form('range-backward', `${SELECT_GROUP} and id >= {low} and id <= {high} order by id desc`, GROUP_INDEX),
];
