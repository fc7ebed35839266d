/** Operations on links. @module */

export const linkOperations = {};
