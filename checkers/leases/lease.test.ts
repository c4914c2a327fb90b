import { expect, test } from 'vitest';
import type { Op } from '../../history/op.ts';
import { createRandom } from '../../nemesis/random.ts';
import { caseCount } from '../../testing/same-draws.ts';
import type { BreachDetails } from '../breaches.ts';
import { LeaseChecker, type LeaseOptions } from './lease.ts';

/** The time to live in seconds. Operations begin and end at whole seconds. */
const TTL_SECONDS = 4;

interface Call {
  readonly holder: number;
  readonly f: 'acquire' | 'renew' | 'release' | 'revoke';
  readonly from: number;
  readonly endTime: number;
  readonly type: 'ok' | 'fail' | 'info';
  readonly token?: number;
}

function check(calls: readonly Call[], extra: readonly Partial<Op>[] = [], options: LeaseOptions = {}) {
  const ops = calls.flatMap(({ holder, f, from, endTime, type, token }, process) => {
    const op = { process, f, key: 'k1', value: { holder: `h${holder}`, ttl: TTL_SECONDS * 1000 } };
    return [
      { ...op, type: 'invoke', time: from * 1e9 },
      { ...op, type, time: endTime * 1e9 + 1, ...(f === 'acquire' && { value: token ?? null }) },
    ];
  });
  const checker = new LeaseChecker(options);
  for (const [index, op] of [...extra, ...ops.sort((a, b) => a.time - b.time)].entries())
    checker.push({ time: 0, ...op, index } as Op);
  return checker.finish();
}

/** Tries every order of the calls on a correct server. Each call takes effect as early as it can. */
function isPossible(left: readonly Call[], now = 0, lock = { holder: -1, expires: 0, token: -1 }): boolean {
  if (left.every(({ type }) => type !== 'ok')) return true;
  return left.some((call) => {
    const { holder, f, from, endTime, type, token = lock.token } = call;
    const time = Math.max(now, from, f === 'acquire' ? lock.expires : 0);
    if (type === 'fail' || (type === 'ok' && time > endTime)) return false;
    const next = (state: typeof lock): boolean =>
      isPossible(
        left.filter((one) => one !== call),
        time,
        state,
      );
    // A lease that was revoked cannot get the lock any more.
    if (f === 'revoke' && left.some((one) => one.holder === holder && one.f === 'acquire')) return false;
    if (f === 'acquire')
      return (
        (call.token === undefined || token > lock.token) &&
        next({ holder, expires: time + TTL_SECONDS, token })
      );
    // A server may expire a lease late, and may acknowledge the release of one that is gone.
    if (f === 'renew') return lock.holder === holder && next({ ...lock, expires: time + TTL_SECONDS });
    return next(lock.holder === holder ? { ...lock, holder: -1, expires: 0 } : lock);
  });
}

/**
 * Generates the calls of three lock holders, each with some of an acquire, a renewal and a release, at random times.
 */
function randomCalls(seed: number, longest: number, hasTokens: boolean): readonly Call[] {
  const { int } = createRandom(seed);
  return [0, 1, 2].flatMap((holder) => {
    let time = 5 * holder + int(5);
    const functions = (['acquire', 'renew', 'release'] as const).filter(
      (f) => f === 'acquire' || int(2) === 0,
    );
    const revoked = time + int(4);
    const revokes: Call[] =
      int(4) === 0 ? [{ holder, f: 'revoke', from: revoked, endTime: revoked, type: 'ok' }] : [];
    const holderCalls = functions.map((f): Call => {
      const from = time;
      const endTime = time + int(longest + 1);
      time = endTime + 1 + int(2);
      const type = f === 'acquire' || longest === 0 ? 'ok' : ((['fail', 'info'] as const)[int(8)] ?? 'ok');
      const token = f === 'acquire' && hasTokens && { token: int(8) === 0 ? int(3) : holder };
      return { holder, f, from, endTime, type, ...token };
    });
    // The renewal of a revoked lease is judged only if the lock has changed hands.
    return longest === 0 ? holderCalls : [...holderCalls, ...revokes];
  });
}

test.for([true, false])(
  'a lease history that a correct server can produce is valid (fencing tokens: %s)',
  { tags: ['drawn'] },
  (hasTokens) => {
    const verdicts = new Set<string>();
    for (let seed = 1; seed <= caseCount(10_000); seed++) {
      const calls = randomCalls(seed, 5, hasTokens);
      const { verdict, summary } = check(calls);
      verdicts.add(verdict);
      if (verdict !== 'valid') expect(isPossible(calls), `${summary}\n${JSON.stringify(calls)}`).toBe(false);
    }
    expect(verdicts).toEqual(new Set(['valid', 'invalid']));
  },
);

test.for([true, false])(
  'a lease history of instantaneous operations is valid only if a correct server can produce it (fencing tokens: %s)',
  { tags: ['drawn'] },
  (hasTokens) => {
    for (let seed = 1; seed <= caseCount(10_000); seed++) {
      const calls = randomCalls(seed, 0, hasTokens);
      if (check(calls).verdict === 'valid') expect(isPossible(calls), JSON.stringify(calls)).toBe(true);
    }
  },
);

const call = (holder: number, f: Call['f'], at: number, token?: number): Call => ({
  holder,
  f,
  from: at,
  endTime: at,
  type: 'ok',
  ...(token !== undefined && { token }),
});

test.each<[string, Call[]]>([
  [
    'two holders: h2 got k1 by 6.000 s (op 4), but the earlier lease of h1 lasted at least until 6.960 s (op 2)',
    [call(1, 'renew', 3), call(2, 'acquire', 6, 8)],
  ],
  [
    'stale renewal: h2 got k1 by 6.000 s (op 2), but h1 then renewed its earlier lease (op 4)',
    [call(2, 'acquire', 6, 8), call(1, 'renew', 7)],
  ],
  [
    'stale renewal: h2 got k1 by 3.000 s (op 4), but h1 then renewed its earlier lease (op 6)',
    [call(1, 'revoke', 2), call(2, 'acquire', 3, 8), call(1, 'renew', 4)],
  ],
  [
    'lock without a lease: h2 got k1 by 9.000 s (op 2), but the lease of h2 had been revoked by 3.000 s (op 3), and the earlier lease of h1 lasted at least until 4.960 s (op 0)',
    [{ ...call(2, 'acquire', 2, 8), endTime: 9 }, call(2, 'revoke', 3)],
  ],
  [
    'two holders: h3 got k1 by 7.000 s (op 3), but the lease of h2, which has a lower token, lasted at least until 9.960 s (op 2)',
    [{ ...call(2, 'acquire', 6, 8), endTime: 8 }, call(3, 'acquire', 7, 9)],
  ],
  ['duplicate token: op 0 and op 2 both got token 7', [call(2, 'acquire', 6, 7)]],
  ['token went back: op 2 got token 3, although op 0 had already got 7', [call(2, 'acquire', 6, 3)]],
])(
  'the lease check reports one violation for overlapping holders or a non-increasing fencing token: %s',
  (summary, calls) => {
    const result = check([call(1, 'acquire', 1, 7), ...calls]);
    expect(result.summary).toBe(summary);
    expect((result.details as BreachDetails).breaches.count).toBe(1);
  },
);

test('a lease that changes holder early during a clock fault is valid, with a warning', () => {
  const calls = [call(1, 'acquire', 1, 7), call(2, 'acquire', 2, 8)];
  expect(check(calls).verdict).toBe('invalid');
  const clock: Partial<Op> = { process: 'nemesis-0', type: 'invoke', f: 'clock.start' };
  expect(check(calls, [clock])).toMatchObject({
    verdict: 'valid',
    warnings: [expect.stringContaining('clock')],
  });
});

test('renewing a lease that has another holder is invalid even during a clock fault', () => {
  const calls = [call(1, 'acquire', 1, 7), call(2, 'acquire', 2, 8), call(1, 'renew', 3)];
  const clock: Partial<Op> = { process: 'nemesis-0', type: 'invoke', f: 'clock.start' };
  expect(check(calls, [clock]).summary).toMatch(/^stale renewal/);
});

test('a lease counts as revoked only if the revocation may have taken effect', () => {
  const verdict = (type: Call['type']) =>
    check([call(1, 'acquire', 1, 7), { ...call(1, 'revoke', 2), type }, call(2, 'acquire', 3, 8)]).verdict;
  expect([verdict('ok'), verdict('info'), verdict('fail')]).toEqual(['valid', 'valid', 'invalid']);
});

test.each([
  [undefined, 7, /^1 handover, none before the previous lease could have ended$/],
  [
    'none',
    7,
    /^lost update: h1 read the resource after op 0 and wrote it back at op 6, which undid the write of h2/,
  ],
  ['token', 7, /the guard refused 1 late write$/],
  ['token', undefined, /needs tokens/],
] as const)(
  "the lease check reports an expired holder's write as a lost update only with the guard `none` (guard: %s, token: %s)",
  (guard, token, summary) => {
    const calls = [
      call(1, 'acquire', 1, token),
      call(2, 'acquire', 6, 8),
      call(2, 'release', 7),
      call(1, 'release', 8),
    ];
    expect(check(calls, [], { guard }).summary).toMatch(summary);
  },
);
