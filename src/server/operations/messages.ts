/** Operations on messages. @module */

export const messageOperations = {};
