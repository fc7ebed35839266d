/** A number with its noun, for the texts that operators read. @module */

export const counted = (number: number, one: string, many = `${one}s`): string =>
  `${number} ${number === 1 ? one : many}`;
