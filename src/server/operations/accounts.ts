/** Operations on accounts. @module */

export const accountOperations = {};
