/**
 * An event that happened during the history, such as a fault, a restart or a leader change. Annotations are displayed
 * with the result and do not affect the verdict.
 */
export interface Annotation {
  /** The timeline row to display the annotation on: a process of the history, or any other name. */
  readonly process: number | string;
  /** Start and end use the same clock as operations. Without `end`, the annotation marks an instant. */
  readonly start: number;
  readonly end?: number;
  readonly description: string;
}

/** Thrown for an invalid annotation. */
export class MalformedAnnotation extends Error {
  /** Index of the annotation in the list. */
  readonly index: number;

  constructor(index: number, message: string) {
    super(`annotation ${index} ${message}`);
    this.name = 'MalformedAnnotation';
    this.index = index;
  }
}

/** Throws `MalformedAnnotation` unless each annotation has finite, ordered times and a description. */
export function validateAnnotations(annotations: readonly Annotation[]): void {
  annotations.forEach(({ start, end, description }, index) => {
    if (!Number.isFinite(start)) throw new MalformedAnnotation(index, `starts at ${start}`);
    if (end !== undefined && !(Number.isFinite(end) && end >= start))
      throw new MalformedAnnotation(index, `starts at ${start} and ends at ${end}`);
    if (description === '') throw new MalformedAnnotation(index, 'has no description');
  });
}
