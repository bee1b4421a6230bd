"""Runs one playbook on this host, independent of the SSH connection, and prints its events as JSON lines.

    launcher.py start ID          read a job from standard input, start it unless it exists, and follow it
    launcher.py follow ID COUNT   follow a job, without its first COUNT events
    launcher.py stop ID           kill a job with all its processes

A job is {"playbook": name, "inventory": YAML text, "check": bool, "diff": bool, "unit": name of a systemd scope}.
The last event is `exit`, `busy` (another job has the unit) or `lost` (the job was killed, or the host has rebooted).
Needs root and Python 3.6 or newer.
"""
import fcntl
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time

HERE = os.path.dirname(os.path.abspath(__file__))
PLAYBOOKS = os.path.join(os.path.dirname(HERE), 'playbooks')
JOBS = os.path.join(os.path.dirname(os.path.dirname(HERE)), 'jobs')
# Without the host's site-packages, which may hold another Ansible.
PYTHON = [sys.executable, '-I', '-S']
# Opened by the script that starts the launcher. While it is open, Muster does not remove the package.
PACKAGE_LOCK = 9
POLL_SECONDS = 0.05
KEEP_FINISHED_SECONDS = 3600
MAX_OUTPUT_BYTES = 4000


def line_of(event, **fields):
    return (json.dumps(dict(event=event, **fields)) + '\n').encode('ascii')


def is_running(directory):
    """The processes of a job hold a lock on its events file. The kernel releases it however they end."""
    try:
        with open(os.path.join(directory, 'events'), 'rb') as events:
            fcntl.flock(events, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except BlockingIOError:
        return True
    except FileNotFoundError:
        pass
    return False


def systemctl(*arguments):
    return subprocess.run(('systemctl',) + arguments, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL).stdout.decode().strip()


def is_free(unit):
    """systemd needs a moment to unload the unit of a job that has just ended."""
    for _ in range(30):
        if systemctl('show', '--property', 'LoadState', unit) != 'LoadState=loaded':
            return True
        systemctl('reset-failed', unit)
        time.sleep(0.1)
    return False


def lock_jobs():
    """Starting and stopping exclude each other. The returned file holds the lock."""
    os.makedirs(JOBS, 0o700, exist_ok=True)
    lock = open(JOBS + '.lock', 'w')
    fcntl.flock(lock, fcntl.LOCK_EX)
    return lock


def remove_old_jobs():
    for entry in os.scandir(JOBS):
        if time.time() - entry.stat().st_mtime > KEEP_FINISHED_SECONDS and not is_running(entry.path):
            shutil.rmtree(entry.path)


def start(directory):
    # Parsed first: a job that a lost connection cut off never starts.
    job = json.loads(sys.stdin.buffer.read().decode('utf-8'))
    with lock_jobs():
        if os.path.exists(directory):
            return
        remove_old_jobs()
        os.mkdir(directory, 0o700)
        with open(os.path.join(directory, 'events'), 'ab', 0) as events:
            fcntl.flock(events, fcntl.LOCK_EX)
            if is_free(job['unit']):
                spawn(directory, job, events)
            else:
                events.write(line_of('busy'))


def spawn(directory, job, events):
    """A scope outlives the login session, also with KillUserProcesses=yes, and unlike a service it inherits open files."""
    with open(os.path.join(directory, 'unit'), 'w') as unit:
        unit.write(job['unit'])
    scope = ['systemd-run', '--quiet', '--scope', '--unit', job['unit'], '--description', 'Muster playbook ' + job['playbook']]
    supervisor = subprocess.Popen(
        scope + ['--property', 'TimeoutStopSec=3'] + PYTHON + [os.path.abspath(__file__), 'supervise', os.path.basename(directory)],
        stdin=subprocess.PIPE, stdout=events, stderr=subprocess.PIPE, pass_fds=[PACKAGE_LOCK], cwd='/', start_new_session=True,
    )
    try:
        with supervisor.stdin:
            supervisor.stdin.write(json.dumps(job).encode('ascii'))
    except BrokenPipeError:
        pass
    # The supervisor closes this stream when it has the job, and is in the scope by then.
    output = supervisor.stderr.read()
    if os.fstat(events.fileno()).st_size == 0:
        events.write(line_of('exit', code=supervisor.wait() or 1, output=output.decode('utf-8', 'replace')))


def supervise(directory):
    job = json.load(sys.stdin)
    os.write(1, line_of('accepted'))
    os.dup2(os.open(os.devnull, os.O_WRONLY), 2)
    temporary = os.path.join(directory, 'tmp')
    try:
        code, output = run_ansible(job, temporary)
    except OSError as error:
        code, output = 1, str(error)
    shutil.rmtree(temporary, ignore_errors=True)
    try:
        os.write(1, line_of('exit', code=code, output=output))
    finally:
        # Also ends what a task left running, which would keep the unit active and block the next job.
        os.execvp('systemctl', ['systemctl', 'stop', '--no-block', job['unit']])


def run_ansible(job, temporary):
    """Returns the exit code and the end of the error output."""
    os.mkdir(temporary, 0o700)
    events = os.dup(1)
    environment = {
        'PATH': os.environ['PATH'],
        'HOME': temporary,
        'LC_ALL': 'C.UTF-8',
        'ANSIBLE_CONFIG': os.path.join(HERE, 'ansible.cfg'),
        'ANSIBLE_LOCAL_TEMP': temporary,
        'ANSIBLE_REMOTE_TEMP': temporary,
        'ANSIBLE_PYTHON_INTERPRETER': sys.executable,
        'PYTHONPATH': os.path.join(HERE, 'module_startup'),
        'MUSTER_EVENTS_FD': str(events),
    }
    # The inventory holds secrets. These files have no name, and /run is in memory.
    with tempfile.TemporaryFile(dir=temporary) as inventory, tempfile.TemporaryFile(dir=temporary) as errors:
        inventory.write(job['inventory'].encode('utf-8'))
        inventory.flush()
        options = ['--inventory', '/proc/self/fd/%d' % inventory.fileno()] + ['--' + name for name in ('check', 'diff') if job[name]]
        code = subprocess.call(
            PYTHON + [os.path.join(HERE, 'ansible_playbook.py')] + options + [job['playbook'] + '.yml'],
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=errors,
            pass_fds=[events, inventory.fileno()], cwd=PLAYBOOKS, env=environment,
        )
        errors.seek(0)
        return code, '' if code == 0 else errors.read()[-MAX_OUTPUT_BYTES:].decode('utf-8', 'replace')


def read_events(directory):
    """Yields complete lines until the job has ended."""
    try:
        events = open(os.path.join(directory, 'events'), 'rb')
    except FileNotFoundError:
        return
    rest = b''
    while True:
        was_running = is_running(directory)
        *lines, rest = (rest + events.read()).split(b'\n')
        yield from lines
        if not was_running:
            return
        time.sleep(POLL_SECONDS)


def follow(directory, skip):
    for index, line in enumerate(read_events(directory)):
        if index >= skip:
            sys.stdout.buffer.write(line + b'\n')
            sys.stdout.buffer.flush()
        if line.startswith((b'{"event": "exit"', b'{"event": "busy"')):
            return
    sys.stdout.buffer.write(line_of('lost'))


def stop(directory):
    with lock_jobs():
        # If the request to start this job is still on its way, it finds the directory and starts nothing.
        os.makedirs(directory, 0o700, exist_ok=True)
        # Only while this job runs: afterwards the unit may belong to another one.
        if is_running(directory):
            with open(os.path.join(directory, 'unit')) as unit:
                name = unit.read()
            systemctl('stop', name)
            systemctl('reset-failed', name)
        shutil.rmtree(os.path.join(directory, 'tmp'), ignore_errors=True)


def main(command, job_id, skip='0'):
    directory = os.path.join(JOBS, job_id)
    if command != 'follow':
        {'start': start, 'supervise': supervise, 'stop': stop}[command](directory)
    if command in ('start', 'follow'):
        follow(directory, int(skip))


if __name__ == '__main__':
    main(*sys.argv[1:])
