/** Checks a history with a custom model, as a user's test does. Usage: `node accounts.js HISTORY [equal]`. */
import type * as Faultline from '../../harness/assert/index.ts';
import { ACCOUNT_COUNT, applyTransfer } from './objects.ts';

// Users load the bundle, which starts faster than the separate modules.
const faultline = (await import(new URL('../../bundled/index.js', import.meta.url).href)) as typeof Faultline;

type Balances = readonly number[];

const [file, hint] = process.argv.slice(2);
const equal = (a: Balances, b: Balances): boolean => a.every((balance, at) => balance === b[at]);
const model: Faultline.Model<Balances, { f: string; value: number }, { value: Balances }> = {
  name: 'accounts',
  init: () => new Array<number>(ACCOUNT_COUNT).fill(0),
  step(state, { f, value }, output) {
    if (f === 'transfer') return applyTransfer(state, value);
    return output === undefined || equal(state, output.value) ? state : faultline.ILLEGAL;
  },
  ...(hint === 'equal' && { equal, hash: (state) => state.join() }),
};
const { verdict, message } = await faultline.judgeHistory(file!, model);
console.log(message);
process.exitCode = { valid: 0, invalid: 1, unknown: 2 }[verdict];
