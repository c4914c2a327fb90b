/**
 * Converts Ink's input events to key names: a character stands for itself, and special keys have names such as `up`.
 */
import type { Key } from 'ink';

export type KeyName = string;

/**
 * The maximum number of characters in one input event that count as typing. Longer input is a paste or a mouse report.
 */
const MAX_TYPED_CHARS = 4;

/** Returns the names of the keys in one input event. Fast typing can deliver several keys at once. */
export function keyNames(input: string, key: Key): readonly KeyName[] {
  const special = specialKeyName(input, key);
  if (special !== undefined) return [special];
  const typed = [...input];
  if (typed.length > MAX_TYPED_CHARS) return [];
  return typed.map((char) => CONTROL_KEYS[char] ?? char);
}

/** Control keys that arrive as raw characters when they are batched with other input. */
const CONTROL_KEYS: Readonly<Record<string, KeyName>> = {
  '\r': 'return',
  '\n': 'return',
  '\t': 'tab',
  '\x03': 'ctrl-c',
  '\x1b': 'escape',
};

function specialKeyName(input: string, key: Key): KeyName | undefined {
  if (key.upArrow) return 'up';
  if (key.downArrow) return 'down';
  if (key.leftArrow) return 'left';
  if (key.rightArrow) return 'right';
  if (key.pageUp) return 'pageup';
  if (key.pageDown) return 'pagedown';
  if (key.home) return 'home';
  if (key.end) return 'end';
  if (key.return) return 'return';
  if (key.escape) return 'escape';
  if (key.tab) return key.shift ? 'shift-tab' : 'tab';
  if (key.backspace || key.delete) return 'backspace';
  if (key.ctrl) return `ctrl-${input}`;
  return undefined;
}
