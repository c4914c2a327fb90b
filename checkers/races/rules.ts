/** The differences from an order that a correct service may show. Each rule can also hide a bug, so a pass says what it forgave. */
import type { Step } from './trials.ts';

/** Statuses that ask the client to try again. */
const RETRY_STATUSES = [408, 409, 412, 423, 425, 429];

/** The reply of a racer, when it differs from that in an order. */
export interface RacerReply {
  readonly step: Step;
  readonly status: number | 'no reply';
  /** Whether the order contains this racer, so that its effect is required. */
  readonly isInOrder: boolean;
  /** The statuses that this racer gets in any order. */
  readonly usualStatuses: ReadonlySet<number | string>;
  /** For a status below 400 that `refused` lists: returns whether the reply differs from every success of this racer. */
  readonly isRefusal: () => boolean;
  /** Whether the same request comes first in the order, and gets this status there. */
  readonly repeatsFirst: boolean;
  readonly wasStruck: boolean;
  /** Whether every server error is treated like 503. */
  readonly forgivesErrors: boolean | undefined;
}

interface Rule {
  /** What a pass says that the rule has forgiven. */
  readonly text: string;
  readonly remedy?: string;
  /** Set if nearly every service needs the rule. */
  readonly isRoutine?: true;
  /** Absent for the rules that concern contents, repeated reads or bursts. */
  forgives?(reply: RacerReply): boolean;
}

export const isRefusal = (status: number | string): boolean => Number(status) >= 400;

const RULES = {
  'list order': { text: 'the items of a list were in another order', isRoutine: true },
  'racing body': {
    text: 'a racing write returned the state after the other write, or other values or words that a read also returns',
    remedy: 'if such a value must be exact, name it with a selector in `ok`',
    isRoutine: true,
  },
  refusal: {
    text: 'a request was refused without effect, although no order refuses it there',
    forgives: ({ step, status, isInOrder, usualStatuses, ...reply }) =>
      !isInOrder &&
      status !== 'no reply' &&
      // GraphQL and HTML forms refuse with the status of a success, so the body must tell them apart.
      ((step.refused?.includes(status) === true && (isRefusal(status) || reply.isRefusal())) ||
        RETRY_STATUSES.includes(status) ||
        (isRefusal(status) && usualStatuses.has(status))),
  },
  pending: {
    text: 'a request got 202, which no order gives, and then took effect',
    forgives: ({ status, isInOrder, usualStatuses }) =>
      isInOrder && status === 202 && !usualStatuses.has(202),
  },
  'same reply': {
    text: 'two equal reads or DELETE requests got replies that sequence gives, but not both in one order',
    forgives: ({ step, status, repeatsFirst }) =>
      step.do.startsWith('DELETE ') && Number(status) < 300 && repeatsFirst,
  },
  interrupted: {
    text: 'a request that got 503, or that a fault had interrupted, happened wholly or not at all',
    forgives: ({ step, status, wasStruck, isInOrder, forgivesErrors }) => {
      const isListed = step.refused?.includes(Number(status)) === true;
      if (wasStruck) return status === 'no reply' || (isRefusal(status) && !(isInOrder && isListed));
      return !isListed && (status === 503 || (forgivesErrors === true && Number(status) >= 500));
    },
  },
  'in progress': { text: 'a read that raced with a write showed that write in progress' },
  'refused copies': {
    text: 'some copies of a burst seem to have been refused, unlike in turn, so its reads were not compared',
  },
  overload: { text: 'some copies of a burst got no reply' },
  duration: {
    text: 'a number that is named like a duration, or follows the clock, had a value that no order gives',
    remedy: 'if it is no measured duration, name it with a selector in `ok`',
  },
  gap: {
    text: 'a number that is named like an ID grew by more than in any order, as a sequence does after a rollback',
    remedy: 'if it is a total, name it with a selector in `ok`',
  },
  rare: {
    text: 'shared data, a combination of random choices or a token of the clock differed, but too rarely to blame concurrency',
    remedy: 'if that must not happen, add a request that reads the result from data with `{fresh}`',
  },
  'two values': {
    text: 'a request and its duplicate returned two generated values where every order has one, as two logins may',
    remedy: 'if that means that something was created twice, name the value with a selector in `ok`',
  },
  late: { text: 'a read differed from every order at first, and agreed when it was repeated' },
} as const satisfies { readonly [name: string]: Rule };

export type RuleName = keyof typeof RULES;

export const RULE_NAMES = Object.keys(RULES) as readonly RuleName[];

export const ruleOf = (name: RuleName): Rule => RULES[name];

export const ruleForgiving = (reply: RacerReply): RuleName | undefined =>
  RULE_NAMES.findLast((name) => ruleOf(name).forgives?.(reply));

/** For a copy of a burst or a user: no order says whether it has had an effect, so either may be the case. */
export const ruleForgivingEither = (
  reply: Omit<RacerReply, 'isInOrder' | 'wasStruck'>,
): RuleName | undefined =>
  ruleForgiving({ ...reply, wasStruck: false, isInOrder: false }) ??
  ruleForgiving({ ...reply, wasStruck: false, isInOrder: true });
