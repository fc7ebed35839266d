import type { ArchivingStore } from 'waystate';

/** Counts the requests to a store. */
export function counted(rest: ArchivingStore, count: (operation: string) => void): ArchivingStore {
  return {
    keepsArchives: true,
    perform(request) {
      count(request.op);
      return rest.perform(request);
    },
    close: () => rest.close(),
  };
}
