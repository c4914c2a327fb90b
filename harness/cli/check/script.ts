/** The exports of the precompiled script of `faultline check`; see `build/check-script.js`. */
import { runGuarded } from '../guard.ts';
import { main } from '../program.ts';

export { serve } from './serve.ts';

export function start(): void {
  runGuarded(main);
}
