/** The entry point of the worker thread of `supervised.ts`. */
import { serve } from './serve.ts';

serve();
