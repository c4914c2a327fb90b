import type { Processor } from './architecture.ts';
import { arm64Processor } from './arm64/processor.ts';
import { x86_64Processor } from './x86-64/processor.ts';

export const processor: Processor = process.arch === 'arm64' ? arm64Processor : x86_64Processor;
