/** Which part of a file is asked for. Players ask for parts, some for the first two bytes before all else. Spec:
 *  RFC 9110 §14. @module */

/** The first and the last byte, both included. */
export interface Part {
  readonly first: number;
  readonly last: number;
}

/** Reads the field `Range`.
 *  @returns undefined for the whole file: nothing else is asked for, or several parts, or something that isn't
 *    understood (§14.2); `none` when there is no such part (§15.5.17) */
export function partOf(range: string | undefined, size: number): Part | 'none' | undefined {
  const [, from = '', to = ''] = /^bytes=(\d*)-(\d*)$/.exec((range ?? '').replaceAll(' ', '')) ?? [];
  if (from === '' && to === '') return undefined;
  if (from === '')
    return Number(to) === 0 || size === 0 ? 'none' : { first: Math.max(0, size - Number(to)), last: size - 1 };
  if (to !== '' && Number(to) < Number(from)) return undefined;
  return Number(from) >= size
    ? 'none'
    : { first: Number(from), last: to === '' ? size - 1 : Math.min(Number(to), size - 1) };
}
