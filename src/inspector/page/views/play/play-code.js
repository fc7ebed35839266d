/** The code that is played with: the machines and the core themselves, as the server's page has them under `code/`.
 *  Not here: how they become modules for a browser (src/inspector/http/code.ts). @module */

/** Loads a module.
 *  @param {string} path
 *  @returns {Promise<unknown>} */
const load = (path) => import(new URL(`../../code/${path}.js`, import.meta.url).href);

/** Machines to play with. */
export const machinesCode = () =>
  /** @type {Promise<typeof import('../../../play/machines.ts')>} */ (load('src/inspector/play/machines'));

/** A whole server to play with, and a store for it. */
export async function serverCode() {
  const [code, stores] = await Promise.all([load('src/inspector/play/server'), load('src/stores/memory/memory')]);
  return {
    .../** @type {typeof import('../../../play/server.ts')} */ (code),
    /** An empty store. */
    memoryStore: /** @type {{ readonly memoryStore: () => import('../../../../core/store/store.ts').Store }} */ (stores)
      .memoryStore,
  };
}
