/** The runs with which the checks of a checkout have failed, for the first screen. Not here: who learns of them
 *  (checkout.js), who plays them (../views/guarantees/failure.js). @module */

/** In the address of the first screen, this stands in the place of a case. */
export const REFUTATION = 'refutation';

/** `best` is the id of the trace that tells the fault best, and `isStory` says that it has users and servers. With
 *  `isIdle`, the user has left the page alone since the last save, so that it may open by itself.
 *  @type {{ best: string | undefined, isStory: boolean, isIdle: boolean }} */
export const refutations = { best: undefined, isStory: false, isIdle: true };

/** @param {string} id of a trace */
export const refutationAddress = (id) => `#/guarantees/${REFUTATION}/${encodeURIComponent(id)}`;
