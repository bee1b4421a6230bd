/** A fault of a host, as shell lines that root runs there. Login faults affect the user `keyed`, sudo faults `asking`. */
export interface Fault {
  readonly description: string;
  readonly apply: string;
  readonly repair: string;
}

function tmpfs(path: string, options: string, description: string): Fault {
  return {
    description,
    apply: `mkdir -p ${path}; mount -t tmpfs -o mode=755,${options} none ${path}`,
    repair: `umount ${path}`,
  };
}

function firewall(description: string, ...rules: readonly string[]): Fault {
  return {
    description,
    apply: rules.map((rule) => `iptables ${rule}`).join('; '),
    repair: 'iptables -P INPUT ACCEPT; iptables -F',
  };
}

function file(path: string, content: string, description: string): Fault {
  const apply = `mkdir -p "$(dirname ${path})"; cat > ${path} <<'END'\n${content}\nEND`;
  return { description, apply, repair: `rm ${path}` };
}

function secondInterface(address: string, description: string, more = ''): Fault {
  const apply = `ip link add eth9 type veth peer name eth8; ip addr add ${address} dev eth9; ip link set eth9 up; ip link set eth8 up; ${more}`;
  return { description, apply, repair: 'ip link del eth9' };
}

function listener(options: string, description: string): Fault {
  const apply = `systemd-run --quiet --collect --unit fault nc ${options}; until ss -Hlntup | grep -q '"nc"'; do sleep 0.05; done`;
  return { description, apply, repair: 'systemctl stop fault' };
}

/** A python3 that only pretends to be one. */
function fakePython(body: string, description: string): Fault {
  const script = `#!/bin/sh\n[ "$1" = --version ] && exec echo Python 3.11.2\n${body}`;
  const fault = file('/usr/local/bin/python3', script, description);
  return { ...fault, apply: `${fault.apply}\nchmod 755 /usr/local/bin/python3` };
}

export const faults = {
  'noexec-data': tmpfs(
    '/var/lib/rancher',
    'noexec,size=70g',
    'the default data directory is on a noexec mount',
  ),
  'linked-noexec': {
    description: '/usr/local/bin is a link to a noexec mount',
    apply:
      'mount -t tmpfs -o noexec,size=70g none /mnt; mv /usr/local/bin /usr/local/bin.old; ln -s /mnt /usr/local/bin',
    repair: 'rm /usr/local/bin; mv /usr/local/bin.old /usr/local/bin; umount /mnt',
  },
  'small-kubelet': tmpfs('/var/lib/kubelet', 'size=20m,nr_inodes=1m', '/var/lib/kubelet has 20 MiB'),
  'few-inodes': tmpfs(
    '/var/lib/rancher',
    'size=70g,nr_inodes=100',
    'the default data directory has 100 inodes',
  ),
  'read-only-etc': tmpfs('/etc/rancher', 'ro', '/etc/rancher is read-only'),

  'ssh-only': firewall(
    'the firewall lets only SSH in',
    '-A INPUT -p tcp --dport 22 -j ACCEPT',
    '-A INPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT',
    '-P INPUT DROP',
  ),
  'no-vxlan': firewall('the firewall drops VXLAN', '-A INPUT -p udp --dport 8472 -j DROP'),
  'no-outbound-etcd': firewall(
    'the firewall rejects outgoing etcd traffic',
    '-A OUTPUT -p tcp --dport 2380 -j REJECT',
  ),
  'small-mtu': firewall(
    'UDP packets above 1400 bytes are lost',
    '-A INPUT -p udp -m length --length 1401:65535 -j DROP',
  ),
  'no-ingress': firewall('the firewall rejects HTTPS', '-A INPUT -p tcp --dport 443 -j REJECT'),
  'no-node-ports': firewall(
    'the firewall rejects NodePorts',
    '-A INPUT -p tcp --dport 30000:32767 -j REJECT',
  ),
  'no-ipv6-kubelet': {
    description: 'the IPv6 firewall rejects the kubelet port',
    apply: 'ip6tables -A INPUT -p tcp --dport 10250 -j REJECT --reject-with tcp-reset',
    repair: 'ip6tables -F',
  },
  'web-server': listener('-lk 80', 'a program listens on port 80'),
  'program-on-node-port': listener('-lk 30443', 'a program listens in the NodePort range'),
  'program-on-vxlan': listener('-lku 8472', 'a program listens on the VXLAN port'),
  'nic-in-pod-network': secondInterface('10.42.7.5/24', 'a second interface is inside the pod network'),
  'route-to-services': {
    description: 'a route leads into the service network',
    apply: 'ip route add 10.43.128.0/20 dev eth0',
    repair: 'ip route del 10.43.128.0/20',
  },
  'other-default-route': secondInterface(
    '192.0.2.2/24',
    'the default route uses a second interface',
    'ip route prepend default via 192.0.2.1 dev eth9',
  ),
  'stale-name': {
    description: '/etc/hosts has an old address for server-1',
    apply: 'echo "192.0.2.9 server-1" >> /etc/hosts',
    repair: 'sed -i /192.0.2.9/d /etc/hosts',
  },

  'stale-address': {
    description: "/etc/hosts has an old name for the host's own address",
    apply: `sed -i "1i $(hostname -I | cut -d' ' -f1) retired" /etc/hosts`,
    repair: 'sed -i /retired/d /etc/hosts',
  },
  'dns-only': {
    description: 'the resolver does not read /etc/hosts',
    apply: `sed -i.good 's/^hosts:.*/hosts: dns/' /etc/nsswitch.conf`,
    repair: 'mv /etc/nsswitch.conf.good /etc/nsswitch.conf',
  },

  'expired-password': {
    description: 'the password must be changed',
    apply: 'chage -d 0 keyed',
    repair: 'chage -d -1 keyed',
  },
  'forced-command': {
    description: 'the key has a forced command',
    apply: `sed -i 's/^/command="echo Backups only." /' ~keyed/.ssh/authorized_keys`,
    repair: `sed -i 's/^command="[^"]*" //' ~keyed/.ssh/authorized_keys`,
  },
  tcsh: {
    description: 'the login shell answers as tcsh 6.24 does (hosts do not have the real one)',
    apply: `printf '#!/bin/sh\\necho "0: Event not found." >&2; exit 1\\n' > /bin/tcsh; chmod 755 /bin/tcsh; usermod -s /bin/tcsh keyed`,
    repair: 'usermod -s /bin/bash keyed; rm /bin/tcsh',
  },
  nologin: file('/run/nologin', 'System is going down for maintenance.', 'logins are disabled'),
  'root-password': file('/etc/sudoers.d/zz-fault', 'Defaults:asking rootpw', "sudo asks for root's password"),

  swap: {
    description:
      'a swap device is on, and listed in /etc/fstab. It is swap of this machine too, so repair it before you remove the lab',
    apply: `head -c 16M /dev/zero > /swap; mkswap -q /swap 2>/dev/null; mknod /dev/loop-control c 10 237
      device=$(losetup --find); device=\${device%% *}; mknod -m 600 $device b 7 \${device#/dev/loop}; losetup $device /swap
      echo "$device none swap sw,pri=7 0 0" >> /etc/fstab; swapon --priority 7 $device`,
    repair: `swapoff /dev/loop[0-9]* || true; losetup --detach /dev/loop[0-9]*; sed -i /swap/d /etc/fstab; rm /swap /dev/loop*`,
  },
  'audit-policy': file(
    '/etc/rancher/rke2/audit.yaml',
    'kind: Policy',
    'an audit policy is in place, which is no fault',
  ),
  'no-audit-policy': {
    description: 'the file /etc/audit.yaml is missing, which matters if audit-policy-file names it',
    apply: 'rm -f /etc/audit.yaml',
    repair: 'echo "kind: Policy" > /etc/audit.yaml',
  },
  'no-etcd-user': {
    description: 'the user etcd is missing, which matters with profile: cis',
    apply: '! id etcd || userdel etcd',
    repair: 'id etcd || useradd --system --user-group etcd',
  },
  'no-overcommit': {
    description: 'vm.overcommit_memory is 0, which matters with profile: cis',
    apply: 'sysctl -q vm.overcommit_memory=0',
    repair: 'sysctl -q vm.overcommit_memory=1 vm.panic_on_oom=0 kernel.panic=10 kernel.panic_on_oops=1',
  },
  fapolicyd: {
    description: 'a unit named fapolicyd is active',
    apply: 'systemd-run --quiet --collect --unit fapolicyd sleep infinity',
    repair: 'systemctl stop fapolicyd',
  },

  'strict-umask': file(
    '/etc/sudoers.d/zz-fault',
    'Defaults umask=0077, umask_override',
    'sudo sets umask 077',
  ),
  'short-path': file(
    '/etc/sudoers.d/zz-fault',
    'Defaults secure_path=/usr/bin',
    "sudo's PATH has only /usr/bin",
  ),
  'small-file-limit': file(
    '/etc/sudoers.d/zz-fault',
    'Defaults rlimit_fsize="512,infinity"',
    'sudo limits files to 512 bytes',
  ),
  'strict-environment': {
    description: 'sudo sets umask 077 and variables that break tar and the install scripts',
    apply: `printf 'Defaults umask=0077, umask_override\\nDefaults env_file=/etc/fault\\n' > /etc/sudoers.d/zz-fault
      printf 'TAR_OPTIONS=--no-such-option\\nTMPDIR=/nonexistent\\nINSTALL_K3S_NAME=other\\n' > /etc/fault`,
    repair: 'rm /etc/sudoers.d/zz-fault /etc/fault',
  },

  'broken-ss': {
    description: 'ss fails',
    apply: 'ln -s /bin/false /usr/local/bin/ss',
    repair: 'rm /usr/local/bin/ss',
  },
  'garbled-python': fakePython(
    `printf '\\033[2Jready 6443/tcp\\nready\\nprobe 0 fine\\ndone\\n'`,
    'python3 prints garbage',
  ),
  'endless-python': fakePython('exec yes', 'python3 prints without end'),
} as const satisfies Record<string, Fault>;

export type FaultName = keyof typeof faults;
