/** `npm start`: the built command if it is of the sources as they are, or else the sources. This is JavaScript because
 *  Node needs longer to load what reads TypeScript than to start itself. Not here: what counts as built
 *  (src/server/processes/built.ts). @module */
const built = (file) => import(`../../dist/src/${file}`);

const isBuilt = await built('server/processes/built.js')
  .then((module) => module.isBuilt())
  .catch(() => false);
await (isBuilt ? built('cli/main.js') : import('../cli/main.ts'));
