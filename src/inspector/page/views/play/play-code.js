/** The code that is played with: the machines and the core themselves, as the server's page has them under `code/`.
 *  Not here: how they become modules for a browser (src/inspector/http/code.ts). @module */

/** Loads a module. In a page that is one file, the import map has it (src/inspector/http/bundle.ts).
 *  @param {string} path
 *  @returns {Promise<unknown>} */
const load = (path) =>
  import(
    import.meta.url.startsWith('data:')
      ? `page/code/${path}.js`
      : new URL(`../../code/${revision()}${path}.js`, import.meta.url).href
  );

/** A browser loads each address once, so in a checkout each revision has a folder of its own. */
function revision() {
  const number = document.documentElement.dataset['revision'];
  return number === undefined ? '' : `${number}/`;
}

/** Machines to play with. */
export const machinesCode = () =>
  /** @type {Promise<typeof import('../../../play/machines.ts')>} */ (load('src/inspector/play/machines'));

/** Two servers, under both rules. */
export const guaranteesCode = () =>
  /** @type {Promise<typeof import('../../../play/guarantees/compare.ts')>} */ (
    load('src/inspector/play/guarantees/compare')
  );

/** A whole server to play with, and a store for it. */
export const serverCode = () =>
  /** @type {Promise<typeof import('../../../play/server.ts')>} */ (load('src/inspector/play/server'));
