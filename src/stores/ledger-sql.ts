/** The SQL that both databases use for an account's log. The counters of `account` and `offline_exempt` count the open
 *  messages. An entry with `log` leaves them alone, since it must be cheap: they *catch up* when a save's head
 *  covers it, or before any other write. @module */

/** The archived messages that the counters of a row of `account` have yet to catch up with.
 *  @internal */
export const uncountedSql = `
  FROM archive WHERE archive.owner = (SELECT owner.id FROM owner WHERE owner.jid = account.jid)
    AND position > account.offline_sequence`;
