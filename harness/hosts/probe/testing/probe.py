"""A node that reports what it experiences, for tests of faults. It shares no code with Faultline.

Usage: probe.py NODE IP DATA REPORTS PEER=HOST,...

Appends one JSON object per observation to REPORTS/NODE.jsonl. `began` and `ended` are readings of the machine's
monotonic clock in ms, which all nodes share and no fault changes.
"""
import errno, json, os, signal, socket, sys, threading, time
from http.server import BaseHTTPRequestHandler
from socketserver import BaseRequestHandler, ThreadingTCPServer

NODE, IP, DATA, REPORTS, PEERS = sys.argv[1:]
HTTP_PORT, PEER_PORT = 8080, 8081
INTERVAL = 0.05
DIAL_INTERVAL = 0.2
DIAL_TIMEOUT = 0.6
FILLER = b"x"
report_file = os.open(f"{REPORTS}/{NODE}.jsonl", os.O_WRONLY | os.O_APPEND | os.O_CREAT)


def now():
    return time.monotonic() * 1000


def report(kind, began=None, **fields):
    ended = now()
    line = json.dumps({"node": NODE, "kind": kind, "began": began or ended, "ended": ended, **fields})
    os.write(report_file, f"{line}\n".encode())


def attempt(kind, action, **fields):
    began = now()
    try:
        action()
        result = "ok"
    except socket.timeout:
        result = "timeout"
    except ConnectionError:
        result = "reset"
    except OSError as error:
        result = errno.errorcode[error.errno]
    report(kind, began, result=result, **fields)


def spawn(action, *args):
    threading.Thread(target=action, args=args, daemon=True).start()


def repeat(action, *args):
    while True:
        action(*args)
        time.sleep(INTERVAL)


def keep_trying(kind, action, peer, host):
    while True:
        attempt(kind, lambda: action(host), peer=peer)
        time.sleep(DIAL_INTERVAL)


def beat():
    began = now()
    report("beat", began, value=time.time() * 1000 - began)


def stamp():
    return f"{NODE} {now()}\n".encode()


def heard(kind, message):
    peer, sent = message.decode().split()
    report(kind, float(sent), peer=peer)


def dial(host):
    """Makes one round trip on a new connection."""
    with socket.create_connection((host, PEER_PORT), DIAL_TIMEOUT) as connection:
        connection.sendall(b"ping\n")
        if not connection.recv(1):
            raise ConnectionResetError


def stream(host):
    """Sends timestamps in one direction until the connection breaks."""
    with socket.create_connection((host, PEER_PORT)) as connection:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        repeat(lambda: connection.sendall(stamp()))


def send_datagrams(host):
    for _ in range(3):
        datagrams.sendto(stamp(), (host, PEER_PORT))


def receive_datagrams():
    while True:
        heard("datagram", datagrams.recv(100))


class Peer(BaseRequestHandler):
    def handle(self):
        try:
            for line in self.request.makefile("rb"):
                if line == b"ping\n":
                    self.request.sendall(b"!")
                elif line.endswith(b"\n"):
                    heard("line", line)
        except ConnectionError:
            pass


class Client(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        _, kind, value = self.path.split("/")
        report(kind, text=value)
        self.reply(200)

    def do_GET(self):
        self.reply(200)

    def reply(self, status):
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


def use_disk():
    attempt("write", lambda: os.write(files["synced"], FILLER))
    attempt("sync", lambda: os.fsync(files["synced"]))
    attempt("unsynced-write", lambda: os.write(files["unsynced"], FILLER))
    began = now()
    stored = b"".join(os.pread(file, 1 << 20, 0) for file in files.values())
    report("read", began, value=sum(bin(byte ^ FILLER[0]).count("1") for byte in stored.replace(FILLER, b"")))


def terminate(*_):
    report("sigterm")
    os._exit(0)


signal.signal(signal.SIGTERM, terminate)
files = {name: os.open(f"{DATA}/{name}", os.O_RDWR | os.O_APPEND | os.O_CREAT) for name in ("synced", "unsynced")}
report("start", sizes={name: os.fstat(file).st_size for name, file in files.items()})
datagrams = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
datagrams.bind((IP, PEER_PORT))
ThreadingTCPServer.allow_reuse_address = True
ThreadingTCPServer.request_queue_size = 128
spawn(ThreadingTCPServer((IP, PEER_PORT), Peer).serve_forever)
spawn(ThreadingTCPServer((IP, HTTP_PORT), Client).serve_forever)
spawn(receive_datagrams)
spawn(repeat, use_disk)
for peer, host in (pair.split("=") for pair in PEERS.split(",")):
    spawn(keep_trying, "dial", dial, peer, host)
    spawn(keep_trying, "stream", stream, peer, host)
    spawn(repeat, send_datagrams, host)
repeat(beat)
