/** Operations on sessions. @module */

export const sessionOperations = {};
