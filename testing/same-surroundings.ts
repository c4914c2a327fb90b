/**
 * Removes the CI environment variables, which change the program's output. Tests expect the output of an ordinary
 * shell; a test of CI behavior sets the variables itself.
 */
delete process.env['CI'];
delete process.env['FORCE_COLOR'];
delete process.env['GITHUB_ACTIONS'];
delete process.env['GITHUB_STEP_SUMMARY'];
