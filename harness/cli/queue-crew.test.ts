import { expect, test } from 'vitest';
import { howToJoin } from './queue-crew.ts';

test.each(['redis://queue:6379', 'rediss://queue:6380/2'])(
  'the command for a worker keeps the scheme and database of %s',
  (url) => expect(howToJoin(url)).toBe(`faultline worker --queue ${url}`),
);

test.each(['redis://:secret@queue', 'redis://ci:secret@queue', 'redis://queue?password=secret'])(
  'the password of %s is not shown',
  (url) => {
    expect(howToJoin(url)).toContain('FAULTLINE_QUEUE');
    expect(howToJoin(url)).not.toContain('secret');
  },
);
