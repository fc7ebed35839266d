/** Announcements and reports of spam. @module */

export const noticeOperations = {};
