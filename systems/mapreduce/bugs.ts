/**
 * The seeded bugs of mapreduce, modeled on real failures of such systems. Each is off unless a plan enables it. Search
 * for a bug's name to find the code that it changes.
 */
import { chosenBugs } from '../kit/chosen-bugs.ts';

export const bugs = {
  'late-commit-accepted':
    'a straggler’s reduce output is published although another attempt has already committed',
  'non-atomic-output': 'reduce tasks write directly to the output file, which all attempts of the task share',
  'lost-map-output-not-rerun': 'a lost map output is treated as empty, and the map is not rerun',
  'duplicate-completion-counted':
    'a duplicate completion report is counted twice, so reduce tasks start too early',
  'unstable-partitioner': 'each worker process salts the partitioning hash differently',
  'partial-file-read': 'a reduce task treats a partially read intermediate file as complete',
} as const;

export type Bug = keyof typeof bugs;
export type Bugs = ReadonlySet<Bug>;

export function bugsNamed(names: readonly string[]): Bugs {
  return chosenBugs('mapreduce', bugs, names);
}
