/** `npm start`: the built command if it is of the sources as they are, or else the sources. This is JavaScript because
 *  Node needs longer to load what reads TypeScript than to start itself. Not here: what counts as built
 *  (src/server/processes/built.ts). @module */
const built = (file) => import(`../../dist/src/${file}`);

const isBuilt = await built('server/processes/built.js')
  .then((module) => module.isBuilt())
  .catch(() => false);
if (!isBuilt) {
  // The server itself needs none of these files.
  await import('./generated.js')
    .then(({ updateGenerated }) => updateGenerated())
    .catch(() => console.error("The inspector's data could not be written, so some of its views may fail."));
}
await (isBuilt ? built('cli/main.js') : import('../cli/main.ts'));
