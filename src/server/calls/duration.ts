/** The timeouts that backend code may choose. @module */

/** Whether a value is a whole number of milliseconds, up to ten minutes. */
export const isDuration = (value: unknown): boolean =>
  typeof value === 'number' && Number.isInteger(value) && value >= 1 && value <= 600_000;
