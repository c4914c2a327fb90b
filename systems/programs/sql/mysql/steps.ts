/** The ways to read and write a row in MySQL and MariaDB. */
import { defineForm, type Form } from '../catalogue.ts';

const SELECT_VALUE = 'select val from lists{table}';
const SELECT_BY_ID = `${SELECT_VALUE} where id = {key}`;
const SELECT_BY_SECONDARY_KEY = `${SELECT_VALUE} where sk = {key}`;

const SECONDARY_INDEX = { schema: ['create index by_sk on lists{table} (sk)'] };
const NEEDS_PRIMARY = { needsPrimary: true };

export const READ_FORMS = [
  defineForm('primary-key', SELECT_BY_ID),
  defineForm('secondary-key', SELECT_BY_SECONDARY_KEY, SECONDARY_INDEX),
  defineForm('scan', `${SELECT_VALUE} where id + 0 = {key}`),
  defineForm('key-range', `${SELECT_VALUE} where id > {key} - 1 and id < {key} + 1`),
  defineForm(
    'backward-scan',
    `${SELECT_VALUE} where sk > {key} - 1 and sk < {key} + 1 order by sk desc`,
    SECONDARY_INDEX,
  ),
  defineForm('key-list', `${SELECT_VALUE} where id in ({key}, 2000000000)`),
  defineForm('either-key', `${SELECT_VALUE} where id = {key} or sk = {key}`, SECONDARY_INDEX),
  defineForm(
    'join',
    'select b.val from lists{table} a join lists{table} b on b.id = a.sk where a.id = {key}',
  ),
  defineForm(
    'subquery',
    `${SELECT_VALUE} where id in (select id from lists{table} where sk = {key})`,
    SECONDARY_INDEX,
  ),
  defineForm('prepared', ['set @k = {key}', 'execute read{table} using @k'], {
    session: [`prepare read{table} from '${SELECT_VALUE} where id = ?'`],
  }),
  defineForm('for-update', `${SELECT_BY_ID} for update`, NEEDS_PRIMARY),
  defineForm('for-share', `${SELECT_BY_SECONDARY_KEY} lock in share mode`, {
    ...SECONDARY_INDEX,
    ...NEEDS_PRIMARY,
  }),
  defineForm('nowait', `${SELECT_BY_ID} for update nowait`, NEEDS_PRIMARY),
  defineForm('read-in-savepoint', ['savepoint r', SELECT_BY_ID, 'release savepoint r']),
];

/** `next` is the SQL for the new value of `val`. */
export function writeForms(next: string): readonly Form[] {
  const row = `into lists{table} (id, sk, val) values ({key}, {key}, '{value}')`;
  const insert = `insert ${row}`;
  const upsert = `${insert} on duplicate key update val = ${next}`;
  const set = `update lists{table} set val = ${next}`;
  const update = `${set} where id = {key}`;
  return [
    defineForm('upsert', upsert),
    defineForm('insert-or-update', [`insert ignore ${row}`, update]),
    defineForm('update-or-insert', [update, insert]),
    defineForm('savepoint-insert', [update, { savepoint: insert }, update]),
    defineForm('insert-first', [{ savepoint: insert }, update]),
    defineForm(
      'insert-select',
      `insert into lists{table} (id, sk, val) select {key}, {key}, '{value}' on duplicate key update val = ${next}`,
    ),
    defineForm('update-by-secondary-key', [`${set} where sk = {key}`, upsert], SECONDARY_INDEX),
    defineForm('update-by-scan', [`${set} where id + 0 = {key}`, upsert]),
    defineForm('update-join', [
      `update lists{table} join (select {key} as k) s on id = s.k set val = ${next}`,
      upsert,
    ]),
    defineForm('update-indexed-column', `${upsert}, writes = writes + 1`, {
      schema: ['create index by_writes on lists{table} (writes)'],
    }),
    defineForm('lock-then-update', [{ always: `${SELECT_BY_ID} for update` }, update, upsert]),
    defineForm('upgrade-lock', [{ always: `${SELECT_BY_ID} lock in share mode` }, update, upsert]),
    // At read uncommitted, other transactions may read the rolled-back value, or miss the row between its deletion and
    // its insertion.
    defineForm(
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
    defineForm(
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
  defineForm('insert', `insert ${INTO_MEMBERS_CLAUSE} values ({key}, {value})`),
  defineForm('replace-row', `replace ${INTO_MEMBERS_CLAUSE} values ({key}, {value})`),
  defineForm('insert-in-savepoint', {
    savepoint: `insert ignore ${INTO_MEMBERS_CLAUSE} values ({key}, {value})`,
  }),
  defineForm('move-into-group', [
    { always: `insert ${INTO_MEMBERS_CLAUSE} values ({key} + 1000000000, {value})` },
    'update members{table} set grp = {key} where grp = {key} + 1000000000 and id = {value}',
  ]),
];

export const SELECT_FORMS = [
  defineForm('select-by-index', SELECT_GROUP, GROUP_INDEX),
  defineForm('select-by-scan', 'select id from members{table} where grp + 0 = {key}'),
  defineForm('select-for-share', `${SELECT_GROUP} lock in share mode`, { ...GROUP_INDEX, ...NEEDS_PRIMARY }),
];

export const RANGE_FORMS = [
  defineForm('range-by-index', `${SELECT_GROUP} and id between {low} and {high}`, GROUP_INDEX),
  defineForm(
    'range-backward',
    `${SELECT_GROUP} and id >= {low} and id <= {high} order by id desc`,
    GROUP_INDEX,
  ),
];
