/** The environments in which nodes can run. The catalogue records which are available on this machine. */
export const HOSTS = ['process', 'sim', 'netns', 'proxies', 'stdio'] as const;
export type HostName = (typeof HOSTS)[number];
