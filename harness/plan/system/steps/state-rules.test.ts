import { expect, test } from 'vitest';
import { readsOnlyEmptyTables } from './state-rules.ts';

test.each([
  ['select id from Orders except select id from shipments', true],
  ['select id from orders join products using (id)', false],
  ['select 1 where false', false],
])('whether "%s" reads only empty tables: %s', async (rule, isEmpty) => {
  const rowsOf = async (sql: string): Promise<readonly string[]> => {
    if (sql.includes('information_schema'))
      return ['orders', 'shipments', 'products'].map((name) => `name=public.${name}`);
    return sql.includes('public.products') ? ['one=1'] : [];
  };

  expect(await readsOnlyEmptyTables(rule, rowsOf)).toBe(isEmpty);
});
