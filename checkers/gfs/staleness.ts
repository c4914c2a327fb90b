/**
 * The staleness bound for reads. Clients cache chunk locations, and a replica that has since been dropped still
 * responds (GFS §2.7.1: "this window is limited by the cache entry's timeout"). After the bound, the reader must have
 * asked the master since the write was acknowledged, and the master returns no replica that missed the write.
 */

/** The bound in ns. No system under test caches chunk locations for longer. */
export const MAX_STALENESS_NS = 2e9;
