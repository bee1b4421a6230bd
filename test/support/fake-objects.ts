import type { ObjectApi } from '../../src/main/ports/cluster-api.ts';

/** An API that lists these objects by path. Other paths are kinds that the cluster does not have. An Error is thrown. */
export function fakeLists(
  lists: Readonly<Record<string, readonly unknown[] | Error>>,
): Pick<ObjectApi, 'list'> {
  return {
    list: async (_ctx, path, item) => {
      const found = lists[path];
      if (found instanceof Error) throw found;
      return found?.map((one) => item.parse(one)) ?? null;
    },
  };
}
