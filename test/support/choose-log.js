/** Has every core and account of this thread keep its inbox as a log. A child process takes it by `--import`.
 *  @module */
globalThis[Symbol.for('waystate.log')] = true;
