import type { Command } from './commands.ts';

export interface PodProbe {
  /** `echo` sends 16 KiB over TCP and expects it back, which fails on a path with a wrong MTU. `dns` expects an address for `name`. */
  readonly kind: 'echo' | 'dns';
  readonly address: string;
  readonly port: number;
  readonly name?: string;
}

export interface PodNetworkRequest {
  /** The pod whose network to use; null for the host's. */
  readonly podUid: string | null;
  /** A port to answer on until the pod ends. */
  readonly listen?: number;
  readonly probes?: readonly PodProbe[];
}

export const podProbeOutcomes = ['ok', 'refused', 'timeout', 'unreachable', 'stalled', 'no-name'] as const;
export type PodProbeOutcome = (typeof podProbeOutcomes)[number];

/**
 * For Python 3.6 or newer. It enters the network namespace of a pod, gives up root, and prints one outcome per probe. The listener
 * stays in the background until the pod ends, and never longer than 15 minutes. It writes no file.
 */
const SCRIPT = `
import ctypes, errno, glob, os, signal, socket, struct, sys, threading, time
SIZE = 16384

def enter(uid):
    own = os.readlink('/proc/self/ns/net')
    for process in glob.glob('/proc/[0-9]*'):
        try:
            with open(process + '/cgroup', errors='replace') as groups:
                if uid not in groups.read().replace('_', '-') or os.readlink(process + '/ns/net') == own:
                    continue
            if ctypes.CDLL(None).setns(os.open(process + '/ns/net', os.O_RDONLY), 0) == 0:
                return int(process[6:])
        except OSError:
            pass
    sys.exit('cannot enter the network of the test pod')

def new_socket(address, kind):
    sock = socket.socket(socket.AF_INET6 if ':' in address else socket.AF_INET, kind)
    sock.settimeout(3)
    return sock

def receive(sock):
    left = SIZE
    while left > 0:
        data = sock.recv(left)
        if not data:
            raise ConnectionResetError()
        left -= len(data)

def answer(sock):
    with sock:
        sock.settimeout(5)
        receive(sock)
        sock.sendall(b'm' * SIZE)

def is_running(pid):
    try:
        os.kill(pid, 0)
    except OSError as error:
        return error.errno == errno.EPERM
    return True

def listen(port, pid):
    try:
        server = new_socket('::', socket.SOCK_STREAM)
        server.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
    except OSError:
        server = new_socket('', socket.SOCK_STREAM)
    try:
        server.bind(('', port))
    except OSError as error:
        if error.errno == errno.EADDRINUSE:
            return
        raise
    server.listen(512)
    server.settimeout(0.5)
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    if os.fork() != 0:
        return
    os.setsid()
    for descriptor in (0, 1, 2):
        os.dup2(os.open(os.devnull, os.O_RDWR), descriptor)
    signal.alarm(900)
    while is_running(pid):
        try:
            threading.Thread(target=answer, args=(server.accept()[0],), daemon=True).start()
        except OSError:
            pass
    os._exit(0)

def echo(probe):
    with new_socket(probe['address'], socket.SOCK_STREAM) as sock:
        sock.connect((probe['address'], probe['port']))
        try:
            sock.sendall(b'm' * SIZE)
            receive(sock)
        except OSError:
            return 'stalled'
    return 'ok'

def dns(probe):
    name = b''.join(bytes([len(label)]) + label.encode() for label in probe['name'].split('.'))
    record = 28 if ':' in probe['address'] else 1
    with new_socket(probe['address'], socket.SOCK_DGRAM) as sock:
        sock.connect((probe['address'], probe['port']))
        sock.send(struct.pack('>6H', 1, 0x100, 1, 0, 0, 0) + name + struct.pack('>BHH', 0, record, 1))
        return 'ok' if sock.recv(4096)[6:8].strip(bytes(1)) else 'no-name'

def run(index, probe):
    try:
        outcomes[index] = {'echo': echo, 'dns': dns}[probe['kind']](probe)
    except socket.timeout:
        outcomes[index] = 'timeout'
    except ConnectionRefusedError:
        outcomes[index] = 'refused'
    except OSError:
        pass

pid = request['podUid'] and enter(request['podUid'])
os.setgroups([])
os.setgid(65534)
os.setuid(65534)
if 'listen' in request:
    listen(request['listen'], pid)
probes = list(enumerate(request.get('probes', [])))
outcomes = ['unreachable'] * len(probes)
for start in range(0, len(probes), 200):
    threads = [threading.Thread(target=run, args=each) for each in probes[start:start + 200]]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
print(*outcomes)
`;

export function podNetworkCommand(python: string, request: PodNetworkRequest): Command {
  // The codec is loaded first, because the unprivileged user may not be able to read Python's library.
  const start = 'import encodings.idna, json, sys; script, request = json.load(sys.stdin); exec(script)';
  return { argv: [python, '-I', '-c', start], stdin: JSON.stringify([SCRIPT, request]), sudo: true };
}

/** Prints the line of containerd's configuration that names the pause image. Other lines may contain registry passwords. */
export function pauseImageCommand(containerdConfig: string): Command {
  const argv = ['grep', '-m1', '-E', '^\\s*sandbox(_image)?\\s*=', '--', containerdConfig];
  return { argv, sudo: true, allowExit: [1, 2] };
}
