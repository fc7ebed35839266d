/** The third outcome of a check, beside a pass and a failure. @module */

/** Something of an operator's or a program's could not be run, so a pass would say too much. */
export class NotChecked extends Error {
  override readonly name = 'NotChecked';
}
