/** TCP settings under which no real-time timer or estimate decides when bytes arrive. */
import type { Tuning } from '../netns/wiring.ts';

/** Fixed, because the kernel would size buffers by the measured round-trip time. */
const BUFFER = '4096 4194304 4194304';

export const TUNING: Tuning = {
  settings: {
    'ipv4/tcp_rmem': BUFFER,
    'ipv4/tcp_wmem': BUFFER,
    'ipv4/tcp_moderate_rcvbuf': '0',
    'ipv4/tcp_autocorking': '0',
    'ipv4/tcp_slow_start_after_idle': '0',
    'ipv4/tcp_no_metrics_save': '1',
    'ipv4/tcp_congestion_control': 'reno',
    'ipv4/icmp_ratemask': '0',
    // A link-local address becomes usable only after a real-time check for duplicates.
    'ipv6/conf/default/addr_gen_mode': '1',
  },
  routeOptions: 'quickack 1 initcwnd 4000 initrwnd 4000',
};
