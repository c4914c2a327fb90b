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
  /** Returns whether some order gives this racer the same status and body. */
  readonly isUsual: () => boolean;
  /** Whether the same request comes first in the order, and gets this status there. */
  readonly repeatsFirst: boolean;
  readonly wasStruck: boolean;
}

interface Rule {
  /** What a pass says that the rule has forgiven. */
  readonly text: string;
  readonly remedy?: string;
  /** Set if nearly every service needs the rule. */
  readonly isRoutine?: true;
  /** Absent for the rules that `outcomes.ts` applies to contents, and `scenario.ts` to repeated reads. */
  forgives?(reply: RacerReply): boolean;
}

const isRefusal = (status: number | string): boolean => Number(status) >= 400;

const RULES = {
  'list order': { text: 'the items of a list were in another order', isRoutine: true },
  'racing body': {
    text: 'a racing write returned other numbers, or other values of fields that a read also returns',
    remedy: 'if such a value must be exact, name it with a selector in `ok`',
    isRoutine: true,
  },
  refusal: {
    text: 'a request was refused without effect, although no order refuses it there',
    forgives: ({ step, status, isInOrder, usualStatuses, isUsual }) =>
      !isInOrder &&
      status !== 'no reply' &&
      // GraphQL and HTML forms refuse with the status of a success, so the body must tell them apart.
      ((step.refused?.includes(status) === true && (isRefusal(status) || !isUsual())) ||
        RETRY_STATUSES.includes(status) ||
        (isRefusal(status) && usualStatuses.has(status))),
  },
  'server error': {
    text: 'a request got a server error, and happened wholly or not at all',
    // If some order refuses the request, the error is usually a unique constraint that has done its work.
    forgives: ({ step, status, usualStatuses }) =>
      Number(status) >= 500 &&
      !step.refused?.includes(Number(status)) &&
      (status === 503 || [...usualStatuses].some(isRefusal)),
  },
  pending: {
    text: 'a request got 202, which no order gives, and then took effect',
    forgives: ({ status, isInOrder, usualStatuses }) =>
      isInOrder && status === 202 && !usualStatuses.has(202),
  },
  'deleted twice': {
    text: 'two equal DELETE requests both succeeded',
    forgives: ({ step, status, repeatsFirst }) =>
      step.do.startsWith('DELETE ') && Number(status) < 300 && repeatsFirst,
  },
  interrupted: {
    text: 'a request that a fault had interrupted happened wholly or not at all',
    isRoutine: true,
    forgives: ({ step, status, wasStruck, isInOrder }) =>
      wasStruck &&
      (status === 'no reply' || (isRefusal(status) && !(isInOrder && step.refused?.includes(status)))),
  },
  late: { text: 'a read differed from every order at first, and agreed when it was repeated' },
} as const satisfies { readonly [name: string]: Rule };

export type RuleName = keyof typeof RULES;

export const RULE_NAMES = Object.keys(RULES) as readonly RuleName[];

export const ruleOf = (name: RuleName): Rule => RULES[name];
