import { useEffect, useState } from 'react';
import type { OperationId } from '../../../shared/operations/index.ts';
import type { Client } from '../../api/client.ts';

/** The warning of each phase that can be skipped, by phase id. Empty until loaded, and if loading fails. */
export function useSkipWarnings(
  client: Client | null,
  operation: OperationId | undefined,
): ReadonlyMap<string, string> {
  const [warnings, setWarnings] = useState<ReadonlyMap<string, string>>(new Map());
  useEffect(() => {
    if (client === null || operation === undefined) return;
    let isStale = false;
    client.call('runs.skippable', { operation }).then(
      (result) => isStale || setWarnings(new Map(result.map(({ phaseId, warning }) => [phaseId, warning]))),
      () => undefined,
    );
    return () => {
      isStale = true;
    };
  }, [client, operation]);
  return warnings;
}
