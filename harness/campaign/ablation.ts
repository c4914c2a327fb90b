/** Returns whether a benchmark has left out the scenario or mechanism with this name, to measure what it gains. */
export const isLeftOut = (name: string): boolean =>
  process.env['FAULTLINE_SEARCH_WITHOUT']?.split(',').includes(name) === true;
