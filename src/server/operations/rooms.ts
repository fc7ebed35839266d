/** Operations on rooms. @module */

export const roomOperations = {};
