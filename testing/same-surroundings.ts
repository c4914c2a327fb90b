/**
 * What the program prints depends on whether it runs under CI, and how. The tests expect what a person's shell
 * gives; one that means CI says so itself.
 */
delete process.env['CI'];
delete process.env['FORCE_COLOR'];
delete process.env['GITHUB_ACTIONS'];
delete process.env['GITHUB_STEP_SUMMARY'];
