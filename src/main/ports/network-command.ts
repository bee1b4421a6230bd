import { HOSTS_BEGIN, HOSTS_END } from '../../shared/rules/hosts/hosts-file.ts';
import { LISTENER_NAME } from '../../shared/rules/network/plan-probes.ts';

/** Sent to a host before the test. */
export interface ListenRequest {
  readonly address: string;
  readonly ports: readonly (readonly [protocol: 'tcp' | 'udp', port: number])[];
}

/** Sent to a host once all hosts are listening. */
export interface ProbeRequest {
  /** The MTU is 0 if it is not to be tested. */
  readonly probes: readonly (readonly [
    protocol: 'tcp' | 'udp',
    address: string,
    port: number,
    mtu: number,
  ])[];
  readonly names: readonly string[];
  /** For reverse lookups. */
  readonly addresses: readonly string[];
  /** None, or the API address. */
  readonly api: readonly (readonly [name: string, port: number])[];
}

/**
 * The listener and client of the network test, for Python 3.6 or newer. It writes no file, and imports only built-in modules, because
 * the others would triple its start time. The requests are JSON without `true`, `false` and `null`, which is also valid Python.
 *
 * It reads a {@link ListenRequest} and prints `ready PORT/PROTOCOL…`. It reads a {@link ProbeRequest} and prints `probe INDEX OUTCOME`,
 * `name INDEX ADDRESS…`, `reverse INDEX NAME…`, `no-hosts-file`, `api OUTCOME ADDRESS…` and `done`.
 * It listens until its input ends, and never longer than a minute.
 */
export const NETWORK_SCRIPT = `
import _signal, _socket as net, _thread, errno, posix, select, time
_signal.alarm(60)
TIMEOUT, RESEND, LOOKUP = 5, 0.5, 1.5
poll, handlers, pending, answers, results = select.poll(), {}, {}, [], {}
with open('/proc/self/comm', 'w') as comm:
    comm.write('${LISTENER_NAME}')

def say(*words):
    print(*words, flush=True)

def new_socket(protocol, address):
    sock = net.socket(net.AF_INET6 if ':' in address else net.AF_INET, net.SOCK_STREAM if protocol == 'tcp' else net.SOCK_DGRAM)
    sock.setblocking(False)
    return sock

def watch(sock, events, handler):
    handlers[sock.fileno()] = lambda: handler(sock)
    poll.register(sock, events)

def outcome_of(code):
    return {0: 'open', errno.ECONNREFUSED: 'refused', errno.ETIMEDOUT: 'timeout'}.get(code, 'unreachable')

def accept(sock):
    posix.close(sock._accept()[0])

def echo(sock):
    data, sender = sock.recvfrom(1)
    sock.sendto(data, sender)

def listen(address, protocol, port):
    sock = new_socket(protocol, address)
    if protocol == 'tcp':
        sock.setsockopt(net.SOL_SOCKET, net.SO_REUSEADDR, 1)
        sock.bind(('', port))
        sock.listen(1024)
    else:
        sock.bind((address, port))
    watch(sock, select.POLLIN, accept if protocol == 'tcp' else echo)

def finish(sock, outcome):
    answers.append(('probe', pending.pop(sock)['index'], outcome))
    poll.unregister(sock)
    del handlers[sock.fileno()]
    sock.close()

def send(sock):
    try:
        sock.send(b's')
        sock.send(b'L' * pending[sock]['size'])
    except OSError as error:
        if error.errno not in (errno.EMSGSIZE, errno.EAGAIN, errno.ENOBUFS):
            finish(sock, outcome_of(error.errno))

def receive(sock):
    try:
        if sock.recv(1) == b'L':
            finish(sock, 'open')
        else:
            pending[sock]['otherwise'] = 'too-large'
    except OSError as error:
        if error.errno not in (errno.EMSGSIZE, errno.EAGAIN):
            finish(sock, outcome_of(error.errno))

def probe(index, protocol, address, port, mtu):
    sock, ipv6 = new_socket(protocol, address), ':' in address
    size = max(1, min(mtu, 65535) - (48 if ipv6 else 28))
    pending[sock] = {'index': index, 'size': size, 'otherwise': 'timeout'}
    if protocol == 'tcp':
        watch(sock, select.POLLOUT, lambda sock: finish(sock, outcome_of(sock.getsockopt(net.SOL_SOCKET, net.SO_ERROR))))
    else:
        # IP_MTU_DISCOVER and IPV6_MTU_DISCOVER with PMTUDISC_DO: never fragment.
        sock.setsockopt(*((41, 23, 2) if ipv6 else (0, 10, 2)))
        watch(sock, select.POLLIN, receive)
    code = sock.connect_ex((address.encode(), port))
    if code not in (0, errno.EINPROGRESS):
        finish(sock, outcome_of(code))

def resolve(name):
    try:
        return sorted({found[4][0] for found in net.getaddrinfo(name.encode(), None, 0, net.SOCK_STREAM)})
    except OSError:
        return []

def reverse(address):
    try:
        name, aliases, _ = net.gethostbyaddr(address.encode())
        return [name] + aliases
    except (OSError, UnicodeError):
        return []

def look_up(kind, find, index, word):
    results[kind, index] = []
    results[kind, index] = find(word)

def read(path):
    try:
        with open(path, 'rb') as file:
            return file.read().decode('utf-8', 'replace')
    except OSError:
        return ''

def words_of(text):
    return [line.partition('#')[0].lower().split() for line in text.splitlines()]

def start_lookups(names, addresses):
    lines = [words[1:] for words in words_of(read('/etc/nsswitch.conf').replace(':', ': ')) if words[:1] == ['hosts:']]
    sources = [source for source in (lines or [['files']])[-1] if source not in ('myhostname', 'mymachines')]
    # Sources after such an action are never asked about a name that DNS does not have.
    ends = [at for at, word in enumerate(sources) if at and sources[at - 1] == 'dns' and word in ('[notfound=return]', '[!unavail=return]')]
    if not {'files', 'resolve'} & set(sources[:ends[0]] if ends else sources):
        answers.append(('no-hosts-file',))
    is_first = sources[:1] in (['files'], ['resolve'])
    before, _, rest = read('/etc/hosts').partition('${HOSTS_BEGIN}')
    block, end, after = rest.partition('${HOSTS_END}')
    managed, foreign = ({word for words in words_of(text) for word in words} for text in (block, before + '#' + (after if end else block)))
    # The run rewrites Muster's lines, so an old address there does not count.
    forward = lambda name: [address for address in resolve(name) if not is_first or address in foreign or address not in managed]
    lookups = [('name', forward, index, name) for index, name in enumerate(names)]
    lookups += [('reverse', reverse, index, address) for index, address in enumerate(addresses) if not is_first or address in foreign]
    # Only a lookup that may wait for DNS needs a thread.
    local = {each for each in lookups if is_first and (each[3] in foreign or each[3] in managed)}
    return [in_thread(look_up, *each) for each in lookups if each not in local] + [in_thread(lambda: [look_up(*each) for each in local])]

def ask(address, port):
    sock = new_socket('tcp', address)
    sock.settimeout(TIMEOUT - 1)
    try:
        sock.connect((address.encode(), port))
    except OSError as error:
        return outcome_of(error.errno or errno.ETIMEDOUT)
    try:
        sock.settimeout(1)
        sock.send(b'GET / HTTP/1.0\\r\\n\\r\\n')
        return 'in-use' if sock.recv(1) else 'open'
    except OSError:
        return 'open'

def check_api(name, port, state):
    addresses = resolve(name)
    state[:] = ['timeout' if addresses else 'unresolved'] + addresses
    outcomes = [ask(address, port) for address in addresses[:1]]
    state[:1] = outcomes or state[:1]

def in_thread(work, *arguments):
    running = [True]
    _thread.start_new_thread(lambda: (work(*arguments), running.clear()), ())
    return running

def serve(milliseconds):
    for descriptor, _ in poll.poll(milliseconds):
        try:
            handlers.get(descriptor, int)()
        except OSError:
            pass

request = eval(sys.stdin.readline())
bound = []
for protocol, port in request['ports']:
    try:
        listen(request['address'], protocol, port)
        bound.append('%d/%s' % (port, protocol))
    except OSError:
        pass
say('ready', *bound)
request = eval(sys.stdin.readline() or 'sys.exit()')
watch(sys.stdin, select.POLLIN, lambda _: posix._exit(0))
started, sent, api = time.monotonic(), 0, ['unresolved']
looking = start_lookups(request['names'], request['addresses'])
asking = request['api'] and in_thread(check_api, *request['api'][0], api)
for index, each in enumerate(request['probes']):
    probe(index, *each)
while True:
    elapsed = time.monotonic() - started
    for sock in list(pending) if elapsed >= sent else ():
        if elapsed > TIMEOUT:
            finish(sock, pending[sock]['otherwise'])
        elif sock.type & 0xf == net.SOCK_DGRAM:
            send(sock)
    sent = elapsed + RESEND if elapsed >= sent else sent
    if not (pending or any(looking) and elapsed < LOOKUP or asking and elapsed < 2 * TIMEOUT):
        break
    serve(20)
lines = answers + [(*key, *found) for key, found in list(results.items())] + [('api', *api) for _ in request['api']] + [('done',)]
say('\\n'.join(' '.join(map(str, line)) for line in lines))
while True:
    serve(None)
`;
