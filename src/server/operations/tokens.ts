/** Operations on tokens. @module */

export const tokenOperations = {};
