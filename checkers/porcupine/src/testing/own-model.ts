import { ILLEGAL, type Model } from '../index.ts';

/**
 * An example of a custom model: `warmer` and `colder` change a temperature by one degree, and `look` returns the
 * temperature.
 */
export const thermostat: Model<number, 'warmer' | 'colder' | 'look', number> = {
  name: 'thermostat',
  init: () => 20,
  step(state, input, output) {
    if (input === 'warmer') return state + 1;
    if (input === 'colder') return state - 1;
    return output === undefined || output === state ? state : ILLEGAL;
  },
};
