/** The errors of system calls that can end a correct program. */
export const MACHINE_ERRORS = ['EADDRINUSE', 'ENOSPC', 'ENOSYS'] as const;
/** In the run folder of a plan. Lists for each node those of `MACHINE_ERRORS` with which a call has failed. */
export const MACHINE_ERRORS_FILE = 'failed-calls.json';
