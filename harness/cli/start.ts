/** Import the program inside the error handler, so that load failures are reported too. */
import { runGuarded } from './guard.ts';

runGuarded(async () => (await import('./program.ts')).main());
