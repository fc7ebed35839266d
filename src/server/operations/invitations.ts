/** Operations on invitations. @module */

export const invitationOperations = {};
