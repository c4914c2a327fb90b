export const MAX_SEEDS_IN_FLIGHT = 128;
