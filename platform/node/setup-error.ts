/** A setup error: something that the user specified cannot be used, so the run did not start. */
export class SetupError extends Error {
  override readonly name = 'SetupError';
}
