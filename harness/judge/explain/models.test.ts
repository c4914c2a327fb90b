import { expect, test } from 'vitest';
import { models } from 'porcupine-ts';
import { explainHistory, historyOf } from './testing/explained.ts';

/** For each model and kind of violation, the smallest history that shows the violation. */
const HISTORIES: { readonly [model: string]: { readonly [pattern: string]: string } } = {
  register: {
    'both values after two writes that overlapped': `0 write 6; 1 write 7; 0 ok; 1 ok; 2 read; 2 ok 7; 2 read; 2 ok 6`,
    'two values at once': `0 write 60; 1 read; 2 write 65; 1 ok 60; 3 read; 2 ok; 0 ok; 4 read; 3 ok 65; 4 ok 60`,
    'a value that comes back while another is written': `0 write 1; 0 ok; 0 write 2; 1 read; 1 ok 2; 2 read; 2 ok 1; 0 ok`,
    'an initial value': `0 read; 0 ok 0; 0 write 9; 0 ok`,
    'a text for a number': `0 write 5; 0 ok; 0 read; 0 ok "5"`,
    'a timeout reported as fail': `0 write 1; 0 ok; 1 write 2; 1 fail timeout; 2 read; 2 ok 2`,
    'a refusal that shows': `1 write 2; 1 fail no-leader; 2 read; 2 ok 2`,
    'an object that was replaced': `0 write {"a":1,"b":2}; 0 ok; 0 write {"a":2}; 0 ok; 0 read; 0 ok {"b":2,"a":1}`,
    'a sentence with a repeated word': `0 write "no no no"; 0 ok; 0 write "yes"; 0 ok; 0 read; 0 ok "no no no"`,
    'a write that is read as nothing': `0 write 1; 0 ok; 0 read; 0 ok null`,
    'two updates of one value': `0 write 1; 0 ok; 1 cas [1,2]; 2 cas [1,3]; 1 ok; 2 ok`,
    'a compare-and-set that should have succeeded': `0 write 1; 0 ok; 1 cas [1,2]; 1 fail mismatch`,
  },
  'cas-register': { 'a stale compare-and-set': `0 write 1; 0 ok; 0 write 2; 0 ok; 1 cas [1,3]; 1 ok` },
  'versioned-register': {
    'an old version': `0 write [null,1]; 0 ok [1,1]; 0 write [null,1]; 0 ok [2,1]; 1 read; 1 ok [1,1]`,
    'a version that is made twice': `0 write [null,1]; 1 write [null,2]; 0 ok [1,1]; 1 ok [1,2]`,
    'a version that is skipped': `0 write [null,1]; 0 ok [2,1]`,
  },
  kv: {
    'a stale read': `0 put @pen {"stock":8}; 0 ok; 0 put @pen {"stock":7}; 0 ok; 1 get @pen; 1 ok {"stock":8}`,
    'an append that is missing': `0 put @x "a"; 0 ok; 0 append @x "b"; 0 ok; 1 get @x; 1 ok "a"`,
    'an append that counts twice': `0 append @x "a"; 0 ok; 1 get @x; 1 ok "aa"`,
    'a deleted value': `0 put @x 1; 0 ok; 0 delete @x; 0 ok; 1 get @x; 1 ok 1`,
    "another key's value": `0 put @y 1; 0 ok; 1 get @x; 1 ok 1`,
  },
  'string-append': {
    'a text that nothing spells': `0 append "ab"; 0 ok; 0 read; 0 ok "abc"`,
    'a wrong order': `0 append "a"; 0 ok; 0 append "b"; 0 ok; 0 read; 0 ok "ba"`,
    'a piece that is cut short': `0 append "abc"; 0 ok; 0 read; 0 ok "ab"`,
    'a piece read twice whose second append failed': `0 append "a"; 0 ok; 0 append "a"; 0 fail full; 0 read; 0 ok "aa"`,
    'two orders': `0 append "a"; 1 append "b"; 0 ok; 1 ok; 0 read; 0 ok "ab"; 0 read; 0 ok "ba"`,
  },
  'multi-register': {
    'a stale read': `0 write {"x":1}; 0 ok; 0 write {"x":2}; 0 ok; 0 read ["x"]; 0 ok {"x":1}`,
    'half of a transaction': `0 txn [["w","x",1],["w","y",1]]; 1 txn [["r","x",null],["r","y",null]]; 1 ok [["r","x",1],["r","y",null]]; 0 ok`,
    'a lost update': `0 write {"x":1}; 0 ok; 0 txn [["r","x",null],["w","x",2]]; 1 txn [["r","x",null],["w","x",3]]; 0 ok [["r","x",1],["w","x",2]]; 1 ok [["r","x",1],["w","x",3]]`,
    'a value that its writer replaced': `0 txn [["w","x",1],["w","x",2]]; 0 ok; 1 read ["x"]; 1 ok {"x":1}`,
    'an own write that is not seen': `0 txn [["w","x",1],["r","x",null]]; 0 ok [["w","x",1],["r","x",2]]`,
  },
  log: {
    'an offset given twice': `0 append "a"; 0 ok 0; 0 append "b"; 0 ok 0`,
    'a gap': `0 append "a"; 0 ok 0; 0 append "b"; 0 ok 2`,
    'a lost entry': `0 append "a"; 0 ok 0; 0 append "b"; 0 ok 1; 0 read; 0 ok ["a"]`,
    'an entry of nowhere': `0 append "a"; 0 ok; 0 read; 0 ok ["a","z"]`,
    'entries the wrong way round': `0 append "a"; 0 ok; 0 append "b"; 0 ok; 0 read; 0 ok ["b","a"]`,
  },
  set: {
    'a lost element': `0 add 1; 0 ok; 0 add 2; 0 ok; 1 read; 1 ok [1]`,
    'an element of nowhere': `0 add 1; 0 ok; 1 read; 1 ok [1,3]`,
    'an element whose only add came later and failed': `1 read; 1 ok [1]; 0 add 1; 0 fail full`,
    'a removed element': `0 add 1; 0 ok; 0 remove 1; 0 ok; 1 read; 1 ok [1]`,
    'an element that went away': `0 add 1; 1 read; 1 ok [1]; 1 read; 1 ok []; 0 ok`,
    'an element named twice': `0 add 1; 0 ok; 1 read; 1 ok [1,1]`,
    'two that were seen alone': `0 add 1; 1 add 2; 2 read; 2 ok [1]; 2 read; 2 ok [2]; 0 ok; 1 ok`,
    'an add that finds an absent element': `0 add 1; 0 ok true; 0 remove 1; 0 ok true; 1 add 1; 1 ok false`,
    'an element that is not found': `0 add 1; 0 ok; 1 contains 1; 1 ok false`,
  },
  'atomic-counter': {
    'a lost increment': `0 inc; 0 ok 1; 0 inc; 0 ok 2; 1 read; 1 ok 1`,
    'one result for two increments': `0 inc; 0 ok 1; 1 inc; 2 inc; 3 inc; 1 ok 3; 2 ok 3; 3 ok 2`,
    'a result that went back after timeouts': `0 inc; 0 ok 1; 1 inc; 1 info; 2 inc; 2 info; 0 inc; 0 ok 4; 0 inc; 0 ok 3`,
  },
  counter: {
    'a lost increment': `0 inc; 0 ok; 0 inc; 0 ok; 1 read; 1 ok 1`,
    'too much': `0 inc; 0 ok; 1 inc; 2 read; 2 ok 3; 1 ok`,
    'another beginning': `0 read; 0 ok 5`,
    'a way back': `0 add 2; 1 read; 1 ok 2; 1 read; 1 ok 0; 0 ok`,
  },
  'unique-ids': { 'an id given twice': `0 generate; 0 ok 7; 1 generate; 1 ok 7` },
  'fifo-queue': {
    'an element that comes out twice': `0 enqueue 1; 0 ok; 1 dequeue; 1 ok 1; 2 dequeue; 2 ok 1`,
    'a wrong order': `0 enqueue 1; 0 ok; 0 enqueue 2; 0 ok; 1 dequeue; 1 ok 2`,
    'a repeated value that is overtaken': `0 enqueue 1; 0 ok; 0 enqueue 1; 0 ok; 0 enqueue 2; 0 ok; 1 dequeue; 1 ok 1; 1 dequeue; 1 ok 2`,
    'a repeated value that is left': `0 enqueue 1; 0 ok; 0 enqueue 1; 0 ok; 1 dequeue; 1 ok 1; 1 dequeue; 1 ok null`,
    'an early element whose first enqueue failed': `1 dequeue; 1 ok 1; 0 enqueue 1; 0 fail full; 0 enqueue 1; 0 ok`,
    'a queue that is not empty': `0 enqueue 1; 0 ok; 1 dequeue; 1 ok null`,
    'an element of nowhere': `0 enqueue 1; 0 ok; 1 dequeue; 1 ok 4`,
  },
  'unordered-queue': {
    'an element that comes out twice': `0 enqueue 1; 0 ok; 1 dequeue; 2 dequeue; 1 ok 1; 2 ok 1`,
  },
  'priority-queue': { 'a greater one first': `0 enqueue 1; 0 ok; 0 enqueue 2; 0 ok; 1 dequeue; 1 ok 2` },
  stack: {
    'a peek below the top': `0 push 1; 0 ok; 0 push 2; 0 ok; 1 peek; 1 ok 1`,
    'not the newest': `0 push 1; 0 ok; 0 push 2; 0 ok; 1 pop; 1 ok 1`,
    'a stack that is not empty': `0 push 1; 0 ok; 1 pop; 1 ok null`,
  },
  mutex: {
    'a lock given twice': `0 acquire; 0 ok; 0 release; 0 ok; 0 acquire; 0 ok; 1 acquire; 1 ok`,
    'a lock released twice': `0 acquire; 0 ok; 0 release; 0 ok; 1 release; 1 ok`,
  },
  'owned-mutex': {
    'a lock given twice': `0 acquire; 0 ok; 1 acquire; 1 ok`,
    "another's lock released": `0 acquire; 0 ok; 1 release; 1 ok`,
  },
  'reentrant-mutex': {
    'a lock given to two': `0 acquire; 0 ok; 0 acquire; 0 ok; 0 release; 0 ok; 1 acquire; 1 ok`,
  },
  'fenced-mutex': { 'a token that went back': `0 acquire; 0 ok 5; 0 release; 0 ok; 1 acquire; 1 ok 3` },
  semaphore: {
    'one permit too many': `0 acquire; 0 ok; 1 acquire; 1 ok`,
    'more back than were out': `0 acquire; 0 ok; 0 release; 0 ok; 0 release; 0 ok`,
  },
};

test('every built-in model has an explanation of its violations', () => {
  expect(Object.keys(HISTORIES).sort()).toEqual(Object.keys(models).sort());
});

test.each(
  Object.entries(HISTORIES).flatMap(([model, histories]) =>
    Object.entries(histories).map(([pattern, history]) => [model, pattern, history] as const),
  ),
)('a violation of the model %s is explained: %s', async (model, _, history) => {
  const found = await explainHistory(model, historyOf(history.split('; ')));
  expect(found?.pattern).not.toBe('no order explains it');
  expect([found!.pattern, ...found!.sentences].join('\n')).toMatchSnapshot();
});
