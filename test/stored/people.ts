/** Who lives in the data directory of schema 3: localparts in several scripts (RFC 8265 §3), and passwords that have to
 *  be prepared (RFC 8265 §4). @module */

/** Passwords by localpart. */
export const people = {
  juliet: 'art thou not Romeo, and a Montague?',
  romeo: 'neither, fair saint <&">',
  nurse: 'susan',
  mércutio: 'a plague o’ both your houses',
  татьяна: 'я к вам пишу — чего же боле?',
  ليلى: 'أمر على الديار',
  林黛玉: '花謝花飛花滿天',
  शकुंतला: 'अभिज्ञान',
  tybalt: 'peace? I hate the word 🗡',
  benvolio: 'part, fools!',
} as const;

export type Name = keyof typeof people;

/** Whose account was there and was removed, and who may have the name again. */
export const newcomer = { name: 'paris', password: 'o, I am slain' } as const;

/** The bare JID. */
export const at = (name: string): string => `${name}@localhost`;

/** The persistent rooms, each with one of its owners. */
export const rooms: Readonly<Record<string, Name>> = {
  'verona@rooms.localhost': 'juliet',
  'сад@rooms.localhost': 'татьяна',
  'crypt@rooms.localhost': 'romeo',
};
/** The password of the room that has one. */
export const roomPassword = 'the apothecary’s';
