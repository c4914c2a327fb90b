/** Whether a printer includes the details that `--verbose` asks for. */
export interface VerboseOptions {
  readonly verbose?: boolean | undefined;
}
