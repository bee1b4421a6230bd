import {
  distributionText,
  emptyText,
  fleetText,
  fleetToolsText,
  healthText,
  hostStatusText,
  originText,
  problemsText,
} from './fleet.ts';
import { auditText, historyText } from './history.ts';
import { hostImportText } from './host-import.ts';
import { addHostsText, hostKeysText, newClusterText, scanText } from './hosts.ts';
import { hostLogText, logText } from './log.ts';
import { loginKeyText } from './login-key.ts';
import { planText } from './plan.ts';
import {
  cancelText,
  createClusterText,
  fixText,
  resumeText,
  rollbackText,
  runText,
  withoutText,
} from './run.ts';
import { secretsText, vaultText } from './secrets.ts';
import { shellText } from './shell.ts';
import { siteFileText } from './site-file.ts';
import { markText, nodeStatusText } from './status.ts';
import { terminalsText } from './terminals.ts';
import { topologyText } from './topology.ts';

/** All subjects under one name, for the screens. Add text to the file of its subject, not here. */
export const text = {
  ...shellText,
  marks: markText,
  nodeStatus: nodeStatusText,

  fleet: fleetText,
  distribution: distributionText,
  origin: originText,
  problems: problemsText,
  empty: emptyText,
  health: healthText,
  hostStatus: hostStatusText,
  fleetTools: fleetToolsText,

  addHosts: addHostsText,
  hostImport: hostImportText,
  newCluster: newClusterText,
  scan: scanText,
  hostKeys: hostKeysText,

  siteFile: siteFileText,
  secrets: secretsText,
  loginKey: loginKeyText,
  vault: vaultText,
  topology: topologyText,
  plan: planText,

  run: runText,
  cancel: cancelText,
  resume: resumeText,
  rollback: rollbackText,
  quickFix: fixText,
  without: withoutText,
  createCluster: createClusterText,

  log: logText,
  hostLog: hostLogText,
  history: historyText,
  audit: auditText,
  terminals: terminalsText,
} as const;
