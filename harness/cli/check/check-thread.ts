/** The entry point of the worker thread of `supervised.ts`. */
import { precompiled } from '../../precompiled.ts';
import type * as CheckScript from './script.ts';

const { serve } = precompiled<typeof CheckScript>('check')?.exports ?? (await import('./serve.ts'));
serve();
