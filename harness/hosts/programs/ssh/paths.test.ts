import { expect, test } from 'vitest';
import { createPathTranslator } from './paths.ts';

const translatePath = createPathTranslator({
  remoteFolder: '/R',
  localFolder: '/my app/out/nodes/n1',
  planFolder: '/my app',
  uploads: ['/my app/server', '/my app/conf', '/build/a+b'],
});

test.each([
  ['/my app/server', '/R/upload/my app/server'],
  ['--config=/my app/conf/a.json', '--config=/R/upload/my app/conf/a.json'],
  ['-I/my app/conf/', '-I/R/upload/my app/conf/'],
  ['file:///build/a+b:/my app/conf', 'file:///R/upload/build/a+b:/R/upload/my app/conf'],
  ['/my app/../build/a+b', '/R/upload/build/a+b'],
  ['cd "/my app"; run', 'cd "/R/upload/my app"; run'],
  ['/my app/out/nodes/n1/data', '/R/data'],
])('the local path %s is translated to %s on the SSH machine', (text, expected) => {
  expect(translatePath(text)).toBe(expected);
  expect(translatePath(expected)).toBe(expected);
});

test.each(['/my app/server2', '/my app/installed', '/opt/my app/server', 'http://host/build/a+b'])(
  'the path %s is not translated to a remote path, because it was not uploaded',
  (text) => expect(translatePath(text)).toBe(text),
);
