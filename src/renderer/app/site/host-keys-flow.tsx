import { useEffect, useRef, useState } from 'react';
import type { FleetNode } from '../../../shared/contract/fleet.ts';
import type { ConnectionTest, FetchedKey } from '../../../shared/contract/host-verification.ts';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import { withPort } from '../../../shared/model/host-key.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import { sshAddressOf } from '../../../shared/model/node.ts';
import { text } from '../../../shared/words/text.ts';
import type { Client, OpenStream } from '../../api/client.ts';
import type { Connection } from '../../api/connection.ts';
import { HostKeysDialog } from '../../features/host-keys/host-keys-dialog.tsx';
import {
  type HostState,
  isPinned,
  resetResults,
  testEnded,
  unchecked,
} from '../../features/host-keys/host-state.ts';
import { jumpHostsOf } from '../../features/host-keys/jump-hosts.ts';
import { readText } from '../../features/site-file/read-text.ts';
import { chooseFiles } from '../file-drop.tsx';
import { notConnected, useConnection } from '../use-connection.ts';

export interface HostKeysFlowProps {
  readonly connection: Connection;
  /** The hosts to verify, as they were when the dialog opened: at least one, and at most the limit of one request. */
  readonly nodes: readonly FleetNode[];
  /** All saved hosts, to look up jump hosts. */
  readonly all: readonly FleetNode[];
  /** A message to show when the dialog opens. */
  readonly initialMessage: string | null;
  readonly onClose: () => void;
}

/** Fetches host keys, pins those the user confirms, and tests the login on verified hosts. */
export function HostKeysFlow({ connection, nodes, all, initialMessage, onClose }: HostKeysFlowProps) {
  const [hosts, setHosts] = useState<readonly HostState[]>(() => {
    const byId = new Map(all.map((node) => [node.id, node]));
    return nodes.map((node) => initialState(node, byId));
  });
  const [selected, setSelected] = useState<NodeId | null>(null);
  const [error, setError] = useState<WireError | null>(null);
  const [message, setMessage] = useState<string | null>(initialMessage);
  const state = useConnection(connection);
  const client = state.status === 'open' ? state.client : null;
  // The two streams are independent: a key that arrives during a login test is still shown.
  const open = useRef<Partial<Record<'keys' | 'test', OpenStream>>>({});
  const change = (nodeId: NodeId, part: Partial<HostState>) =>
    setHosts((before) => before.map((host) => (host.nodeId === nodeId ? { ...host, ...part } : host)));
  const fail = (failure: unknown) => {
    if (failure !== null) setError(toWireError(failure));
  };
  const select = (nodeId: NodeId) => {
    setSelected(nodeId);
    setError(null);
    setMessage(null);
  };

  const follow = (kind: 'keys' | 'test', openStream: (connected: Client) => OpenStream) => {
    if (client === null) return setError(notConnected);
    setError(null);
    open.current[kind]?.close();
    open.current[kind] = openStream(client);
  };
  const fetchKeys = () => {
    const nodeIds = nodes.map(({ id }) => id);
    setHosts((before) => before.map(resetResults));
    const onItem = (item: FetchedKey) => {
      change(item.nodeId, { hostKey: item });
      // Show the first host that needs attention, unless the user has selected one.
      if (item.state === 'unknown' || item.state === 'changed') setSelected((now) => now ?? item.nodeId);
    };
    follow('keys', (connected) => connected.stream('hosts.keys', { nodeIds }, { onItem, onEnd: fail }));
  };
  // biome-ignore lint/correctness/useExhaustiveDependencies: fetch once per connection.
  useEffect(() => {
    if (client !== null) fetchKeys();
    const streams = open.current;
    return () => {
      streams.keys?.close();
      streams.test?.close();
    };
  }, [client]);

  const test = () => {
    const nodeIds = hosts.filter(isPinned).map(({ nodeId }) => nodeId);
    const onItem = (item: ConnectionTest) => change(item.nodeId, { test: item });
    const onEnd = (failure: unknown) => {
      fail(failure);
      setHosts((before) => before.map(testEnded));
    };
    follow('test', (connected) => {
      setHosts((before) => before.map((host) => (isPinned(host) ? { ...host, test: 'testing' } : host)));
      return connected.stream('hosts.test', { nodeIds }, { onItem, onEnd });
    });
  };
  const pin = ({ nodeId }: HostState, request: Promise<{ fingerprint: string }>) => {
    setError(null);
    change(nodeId, { pinning: 'pending' });
    request.then(
      ({ fingerprint }) => change(nodeId, { pinned: fingerprint, pinning: null }),
      (failure: unknown) => change(nodeId, { pinning: toWireError(failure) }),
    );
  };
  const withClient = (work: (connected: Client) => void) =>
    client === null ? setError(notConnected) : work(client);
  const list = (connected: Client, content: string) => {
    const nodeIds = hosts
      .filter((host) => host.hostKey !== null && !isPinned(host))
      .map(({ nodeId }) => nodeId);
    connected.call('hosts.confirmList', { nodeIds, text: content }).then((listed) => {
      const numberOf = (outcome: (typeof listed)[number]['outcome']) =>
        listed.filter((one) => one.outcome === outcome).length;
      const [confirmed, differs, notListed] = [
        numberOf('confirmed'),
        numberOf('differs'),
        numberOf('not-listed'),
      ];
      fetchKeys();
      setMessage(text.hostKeys.listResult({ confirmed, differs, notListed }));
    }, fail);
  };
  return (
    <HostKeysDialog
      hosts={hosts}
      selected={selected ?? hosts[0]?.nodeId ?? null}
      error={error}
      message={message}
      onSelect={select}
      onConfirm={(host, typed) =>
        withClient((connected) => pin(host, connected.call('hosts.confirmKey', { ...keyOf(host), typed })))
      }
      onReplace={(host, input) =>
        withClient((connected) => pin(host, connected.call('hosts.replaceKey', { ...keyOf(host), ...input })))
      }
      onRefresh={fetchKeys}
      onList={() =>
        withClient((connected) =>
          chooseFiles('.txt,.csv', (files) => {
            void readText(files).then((read) => {
              if (read.ok) list(connected, read.text);
              else setError({ code: 'bad-input', message: read.message, fix: read.fix, retryable: false });
            });
          }),
        )
      }
      onTest={test}
      onClose={onClose}
    />
  );
}

function keyOf({ nodeId, hostKey }: HostState) {
  return { nodeId, masked: hostKey?.masked ?? '' };
}

function initialState(node: FleetNode, byId: ReadonlyMap<NodeId, FleetNode>): HostState {
  const address = withPort(sshAddressOf(node), node.sshPort);
  const jumpHosts = jumpHostsOf(node, byId).map(({ hostname }) => hostname);
  return { nodeId: node.id, hostname: node.hostname, address, jumpHosts, ...unchecked };
}
