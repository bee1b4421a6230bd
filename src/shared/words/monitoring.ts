/** Text about Prometheus and node-exporter. */
export const monitoringText = {
  phase: {
    title: 'Check monitoring',
    purpose: 'Check that node-exporter runs on each new node, and that Prometheus scrapes it.',
    undo: 'Nothing was changed.',
    skipWarning: 'The new nodes may be missing from dashboards and alerts.',
  },
  checkDiscovery:
    'Check the ServiceMonitor or scrape job for node-exporter. If it lists its targets, add the node.',
  checkFirewall: (address: string) =>
    `Check that no firewall blocks ${address} for the other nodes and their pods.`,
  checkPrometheus: (service: string) =>
    `Check that the pods behind service ${service} are running, and that no network policy blocks the API server.`,
  notChecked: (node: string, policy: string) =>
    `node-exporter is ready; its Prometheus target was not checked, because NetworkPolicy ${policy} restricts access to Prometheus and the API server cannot connect. Look for ${node} among the targets in Prometheus`,
  notPrometheus: (service: string) => `Service ${service} does not answer like Prometheus.`,
  needsLogin: (service: string) =>
    `Prometheus (${service}) requires a login, which the API server cannot pass on.`,
  chooseService:
    'Set "onboarding.monitoring.prometheus" of the cluster to a service without a login, as NAMESPACE/NAME:PORT or NAMESPACE/NAME:PORT/PATH. Or skip this phase.',
} as const;
