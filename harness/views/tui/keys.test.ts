import type { Key } from 'ink';
import { expect, test } from 'vitest';
import { keyNames } from './keys.ts';

const NO_KEY: Key = {
  upArrow: false,
  downArrow: false,
  leftArrow: false,
  rightArrow: false,
  pageDown: false,
  pageUp: false,
  home: false,
  end: false,
  return: false,
  escape: false,
  ctrl: false,
  shift: false,
  tab: false,
  backspace: false,
  delete: false,
  meta: false,
  super: false,
  hyper: false,
  capsLock: false,
  numLock: false,
};

test.each<readonly [string, string, Partial<Key>, readonly string[]]>([
  ['a character', 'p', {}, ['p']],
  ['an arrow', '', { upArrow: true }, ['up']],
  ['Shift-Tab', '', { tab: true, shift: true }, ['shift-tab']],
  ['ctrl-c', 'c', { ctrl: true }, ['ctrl-c']],
  ['two buffered keys', '2\r', {}, ['2', 'return']],
  ['a key and ctrl-c', 'p\x03', {}, ['p', 'ctrl-c']],
  ['pasted text is ignored', 'every word of it', {}, []],
])('terminal input is decoded into key names: %s', (_, input, key, names) =>
  expect(keyNames(input, { ...NO_KEY, ...key })).toEqual(names),
);
