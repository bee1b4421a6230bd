import { z } from 'zod';
import { MusterError } from '../../shared/model/error.ts';
import type { ObjectApi } from '../ports/cluster-api.ts';
import { type ApiClient, parseJson } from './api-client.ts';
import { listAll } from './workloads.ts';

/** Reads and changes any kind of object, custom resources included. */
export function createObjectApi(client: ApiClient): ObjectApi {
  return {
    list: async (ctx, path, item, query = {}) => {
      const probe = await client.send(ctx, 'GET', `${path}?limit=1`);
      return probe.status === 404 ? null : listAll(ctx, client, { path, query, item });
    },
    find: async (ctx, path, schema) => {
      const response = await client.send(ctx, 'GET', path);
      if (response.status === 404) return null;
      if (response.status !== 200) throw client.failure(response);
      const parsed = schema.safeParse(parseJson(response.body));
      if (parsed.success) return parsed.data;
      throw new MusterError(
        'cluster-api',
        `The Kubernetes API returned an unexpected response for ${path}.`,
        {
          detail: z.prettifyError(parsed.error),
        },
      );
    },
    send: async (ctx, method, path, body) => {
      const response = await client.send(ctx, method, path, body);
      if (response.status < 300 || response.status === 404 || response.status === 409) return response;
      throw client.failure(response);
    },
  };
}
