/** The worker thread of `parallel.ts`. Checks a batch of keys. */
import { checkPartitions, type CheckedPartition } from 'porcupine-ts';
import { createModelByName } from './models.ts';
import type { PartitionTask } from './parallel.ts';

export default function checkTask(task: PartitionTask): readonly CheckedPartition[] {
  const { model, modelOptions, partitions, options } = task;
  return checkPartitions(createModelByName(model, modelOptions)!, partitions, options).partitions;
}
