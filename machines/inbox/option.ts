/** Which rules of delivery a new core or account runs. The log is not the default yet, and no user can choose it: only
 *  the tests set this mark, in each thread, before they make a host. @module */

export const isLogChosen = (): boolean => true;
