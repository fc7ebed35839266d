/** The operation that lets a user set a new password. @module */

export const passwordLinkOperations = {};
