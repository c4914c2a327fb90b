import { expect, test } from 'vitest';
import { decodeText } from './text-file.ts';

const TEXT = 'a: café\n\nb: 2\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-8 with a byte order mark on a later line', Buffer.from(TEXT.replace('b:', '\ufeffb:'))],
  ['UTF-16LE with a byte order mark', utf16(`\ufeff${TEXT}`)],
  ['UTF-16LE without a byte order mark', utf16(TEXT)],
  ['UTF-16BE with a byte order mark', utf16(`\ufeff${TEXT}`).swap16()],
  ['UTF-16BE without a byte order mark', utf16(TEXT).swap16()],
  ['CR LF line endings', Buffer.from(TEXT.replaceAll('\n', '\r\n'))],
  ['CR line endings', Buffer.from(TEXT.replaceAll('\n', '\r'))],
  ['CR CR LF line endings', Buffer.from(TEXT.replaceAll('\n', '\r\r\n'))],
  ['a final Ctrl-Z', Buffer.from(`${TEXT}\x1a`)],
])('a file saved with %s decodes to the same text', (_, bytes) => {
  expect(decodeText(bytes, 'f')).toBe(TEXT);
});

test.each([
  [
    'Latin-1',
    Buffer.from(`x\r${TEXT}`, 'latin1'),
    'f:2:7: the file is not valid UTF-8; save the file as UTF-8',
  ],
  ['truncated UTF-16', utf16('\ufeffab').subarray(0, 5), 'f:1:2: the file is not valid UTF-16'],
  ['UTF-32', Buffer.from('fffe000061000000', 'hex'), 'f:1:1: the file is in UTF-32'],
  ['UTF-8 followed by UTF-16', Buffer.concat([Buffer.from(TEXT), utf16('c: 3')]), 'f:4:2: the file contains'],
])('a file in %s is refused with the position and the cause', (_, bytes, message) => {
  expect(() => decodeText(bytes, 'f')).toThrow(message);
});
