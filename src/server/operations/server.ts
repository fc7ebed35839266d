/** Operations on server. @module */

export const serverOperations = {};
