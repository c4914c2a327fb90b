import type { Processor } from './architecture.ts';
import { x86_64Processor } from './x86-64/processor.ts';

export const processor: Processor = x86_64Processor;
