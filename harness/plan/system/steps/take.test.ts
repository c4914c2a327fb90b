import { expect, test } from 'vitest';
import type { TemplateVars } from '../template-vars.ts';
import { buildRequest, expandTarget } from './request.ts';
import { takeValues } from './take.ts';

const ADDRESS = { host: 'n1', port: 80 };
const DATE = 'Tue, 01 Jan 2002 12:00:00 GMT';

const requestOf = (content: object, vars: TemplateVars = {}, path = '/') =>
  buildRequest(ADDRESS, { method: 'POST', path }, content, vars);

test.for<[string, string[], string]>([
  ['rotated', ['a=9'], 'a=9; b=2'],
  ['untouched', [], 'a=1; b=2'],
  ['with a comma', ['c=x,y=z; Path=/'], 'a=1; b=2; c=x,y=z'],
  ['joined to another', ['c=3; Path=/,d=4, e=5'], 'a=1; b=2; c=3; d=4; e=5'],
  ['joined after a date', ['c=3; Expires=Wed, 02 Jan 2002 12:00:00 GMT, d=4'], 'a=1; b=2; c=3; d=4'],
  ['deleted by its age', ['a=; Max-Age=0', 'c=3; max-age=-1'], 'b=2'],
  ['deleted by its date', ['a=gone; Expires=Thu, 01-Jan-70 00:00:01 GMT'], 'b=2'],
  ['live by the clock of the server', ['a=9; Expires=Tue, 01 Jan 2002 13:00:00 GMT'], 'a=9; b=2'],
  ['with an age and a past date', ['a=9; Max-Age=60; Expires=Thu, 01 Jan 1970 00:00:00 GMT'], 'a=9; b=2'],
  ['deleted and set again', ['a=; Max-Age=0', 'a=9'], 'a=9; b=2'],
  ['set and deleted again', ['a=9', 'a=; Max-Age=0'], 'b=2'],
  ['deleted only for another path', ['a=9; Path=/', 'a=; Path=/old; Max-Age=0'], 'a=9; b=2'],
  ['with escapes and quotes', ['a="%41"; Secure'], 'a="%41"; b=2'],
])('a cookie that is %s', ([, lines, expected]) => {
  const vars = { jar: 'a=1; b=2' };
  const request = requestOf({ headers: { Cookie: '{jar}; own=1' } }, vars);
  const answer = { body: '', headers: { 'set-cookie': lines, date: DATE }, request };
  expect(takeValues({ jar: 'cookies' }, answer, vars)).toEqual({ jar: expected });
});

test('cookies pass neither to another name nor to a login that did not send them', () => {
  const vars = { jar: 'admin=1' };
  const headers = { 'set-cookie': ['sid=2'] };
  const sent = requestOf({ headers: { cookie: '{jar}' } }, vars);
  expect(takeValues({ other: 'cookies' }, { body: '', headers, request: sent }, vars)).toEqual({
    other: 'sid=2',
  });
  expect(takeValues({ jar: 'cookies' }, { body: '', headers, request: requestOf({}) }, vars)).toEqual({
    jar: 'sid=2',
  });
  expect(() => takeValues({ jar: 'cookies' }, { body: '', headers: {} }, {})).toThrow('has no cookies');
  expect(requestOf({ headers: { cookie: '{jar}' } }, { jar: '' }).headers).toEqual({});
});

test.for([
  ['items/7', '/api/v1/items/7'],
  ['api/v1/items/7', '/api/v1/items/7'],
  ['api', '/api/v1/api'],
  ['../7?full', '/api/7?full'],
  ['?page=2#top', '/api/v1/items?page=2'],
  ['/7', '/7'],
  ['//elsewhere/7', '/7'],
  [Buffer.from('/ä').toString('latin1'), '/%C3%A4'],
])('the location %s leads to %s', ([location, expected]) => {
  const earlier = { body: '', headers: { location: 'stale' }, request: requestOf({}, {}, '/old/') };
  const vars = takeValues({ url: 'header.location' }, earlier, {});
  const answer = { body: '', headers: { location }, request: requestOf({}, {}, '/api/v1/items?x=/y') };
  const taken = { ...vars, ...takeValues({ url: 'header.Location' }, answer, vars) };
  expect([expandTarget('{url}', taken), taken['url']]).toEqual([expected, location]);
});

test.for([
  ['text/html', '<a title="v=a&amp;b&#x2B;&eacute;&copy=1;;">', 'a&b+é&copy=1'],
  ['text/html', '<script>"v=a&amp;b;;"</script>', 'a&amp;b'],
  ['text/html', '{"a":"<b>v=a&amp;b;;"}', 'a&amp;b'],
  ['application/xml', '<a>v=a&amp;b;;</a>', 'a&amp;b'],
])('a value in %s %s is taken as %s', ([type, body, expected]) => {
  const answer = { body: body!, headers: { 'content-type': type } };
  expect(takeValues({ v: '/v=(.*);;/' }, answer, {})).toEqual({ v: expected });
});

test('a value that was taken from a page is found in the next one, with or without entities', () => {
  const pageOf = (body: string) => ({ body, headers: { 'content-type': 'text/html' } });
  const vars = takeValues({ band: '/<b>(.*)</' }, pageOf('<b>Tom &amp; Ren&eacute;&#39;s</b>'), {});
  const idIn = (name: string) =>
    takeValues({ id: '/id=(\\d)>{band}</' }, pageOf(`<a id=1>Tom &lt; René's</a><a id=2>${name}</a>`), vars);

  expect([idIn('Tom &amp; Ren&eacute;&#39;s'), idIn("Tom & René's")]).toEqual([{ id: '2' }, { id: '2' }]);
});

test.for(['multipart/form-data', 'Multipart/Form-Data; boundary="of mine"'])(
  'Node.js reads a form of the type %s',
  async (type) => {
    const form = { 'a"b': ['ü\r\n--faultline-form-boundary--', 7], name: '{fresh}' };
    const { body, headers } = requestOf({ form, headers: { 'Content-Type': type } }, { fresh: 'x' });
    const read = await new Response(body, { headers: headers as Record<string, string> }).formData();
    expect([...read]).toEqual([
      ['a"b', form['a"b'][0]],
      ['a"b', '7'],
      ['name', 'x'],
    ]);
  },
);

test('a target is escaped as UTF-8, and only once', () => {
  expect(requestOf({}, {}, '/städte/東/%C3%A4?q=😀|a').path).toBe(
    '/st%C3%A4dte/%E6%9D%B1/%C3%A4?q=%F0%9F%98%80|a',
  );
});
