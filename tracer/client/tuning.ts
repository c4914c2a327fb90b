/** TCP settings under which no real-time timer or estimate decides when bytes arrive. */
import type { TcpTuning } from '../../platform/sandbox/setup-script.ts';

/** Fixed, because the kernel would size buffers by the measured round-trip time. */
const SOCKET_BUFFER_SIZES = '4096 4194304 4194304';

export const TCP_TUNING: TcpTuning = {
  settings: {
    'ipv4/tcp_rmem': SOCKET_BUFFER_SIZES,
    'ipv4/tcp_wmem': SOCKET_BUFFER_SIZES,
    'ipv4/tcp_moderate_rcvbuf': '0',
    'ipv4/tcp_autocorking': '0',
    'ipv4/tcp_slow_start_after_idle': '0',
    'ipv4/tcp_no_metrics_save': '1',
    'ipv4/tcp_congestion_control': 'reno',
    'ipv4/icmp_ratemask': '0',
    // The kernel adds a device's IPv6 addresses and routes in real time. Only the loopback device keeps IPv6.
    'ipv6/conf/default/disable_ipv6': '1',
    'ipv6/conf/eth0/disable_ipv6': '1',
  },
  routeOptions: 'quickack 1 initcwnd 4000 initrwnd 4000',
};
