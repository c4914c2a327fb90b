import { expect, test } from 'vitest';
import type { Json } from '../../../../systems/contract.ts';
import { expandJson, expandTemplate } from '../template-vars.ts';
import { isValidSelector, select } from './selector.ts';

const MEMBERS = JSON.stringify({
  members: [
    { name: 'n1', id: '9372538179322589801', urls: ['a', 'b'] },
    { name: 'n2.local', id: '7', urls: ['c'] },
  ],
  none: [],
});

test.each<[string, string, Json | undefined]>([
  ['text | trim', ' a \n', 'a'],
  ['header.ETag', '', '"1"'],
  ['json.members[1].id | plus:1', MEMBERS, 8],
  ['json.members.0.id | plus:1', MEMBERS, '9372538179322589802'],
  ['json.members[name={node}].id | hex', MEMBERS, '8211f1d0f64f3269'],
  ['json.members[name=n2.local].id', MEMBERS, '7'],
  ['json.id | hex', '{"id":9372538179322589801}', '8211f1d0f64f3269'],
  ['json[id=9372538179322589801].name', '[{"id":9372538179322589801,"name":"a"}]', 'a'],
  ['json.members[name=n3].id', MEMBERS, undefined],
  ['json.members.*.name', MEMBERS, ['n1', 'n2.local']],
  ['json.members[*].urls.*', MEMBERS, ['a', 'b', 'c']],
  ['json.members.*.misspelled', MEMBERS, undefined],
  ['json.none.*.name', MEMBERS, []],
  ['json.absent.*.name | unbase64 | or:[]', MEMBERS, []],
  ['json.absent | unbase64 | or:null', MEMBERS, null],
  ['json.* | unbase64', '["YQ==","Yg=="]', ['a', 'b']],
  ['/(a|b)=1/', 'c=1 b=1 a=1', 'b'],
  ['/<K>(.*?)</g | plus:0', '<K>1</K><K>2</K>', [1, 2]],
  ['/^{node} (\\d{2})/', 'n2 11\nn1 22', '22'],
  ['/x/', 'y', undefined],
])('the selector %s reads its part of the response %j', (selector, body, expected) => {
  expect(isValidSelector(selector)).toBe(true);
  expect(select(selector, { body, headers: { etag: '"1"' } }, { node: 'n1' })).toEqual(expected);
});

test.each(['body', 'json..a', 'text | base65', 'text | plus', 'text | trim:1', 'text | or', '/a/i'])(
  'the selector %s is invalid',
  (selector) => expect(isValidSelector(selector)).toBe(false),
);

test('a placeholder applies its filters, and other text in braces stays', () => {
  expect(expandTemplate('{key|base64} {key|other} {a|b} {{key}}', { key: 'k' })).toBe(
    'aw== {key|other} {a|b} {key}',
  );
  expect(expandJson({ a: '{n|plus:1}', b: 'v{n | plus:1}' }, { n: '4' })).toEqual({ a: 5, b: 'v5' });
});
