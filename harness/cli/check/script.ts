/** The exports of the precompiled script of `faultline check`; see `build/check-script.js`. */
import { guarded } from '../guard.ts';
import { main } from '../program.ts';

export { serve } from './serve.ts';

export function start(): void {
  guarded(main);
}
