import { expect, test } from 'vitest';
import { workerInstructions } from './connection.ts';

test.each(['redis://queue:6379', 'rediss://queue:6380/2'])(
  'the printed worker command keeps the scheme and database of the queue URL %s',
  (url) => expect(workerInstructions(url)).toBe(`faultline worker --queue ${url}`),
);

test.each(['redis://:secret@queue', 'redis://ci:secret@queue', 'redis://queue?password=secret'])(
  'the password of the queue URL %s is not printed',
  (url) => {
    expect(workerInstructions(url)).toContain('FAULTLINE_QUEUE');
    expect(workerInstructions(url)).not.toContain('secret');
  },
);
