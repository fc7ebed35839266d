/** Operations on devices. @module */

export const deviceOperations = {};
