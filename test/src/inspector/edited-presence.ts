/** Edits of machines/presence.ts with nested states, a delay in milliseconds and `always`. @module */
const meta = "meta: { spec: 'RFC 6121 §4.2' }";

/** For `CheckoutCopy.save`. */
export const presenceEdits = [
  [
    '\n    available: {\n',
    `
    greeted: { tags: 'available', description: 'Passed at once.', ${meta}, always: { target: 'available', ${meta} } },
    available: {
      initial: 'active',
      states: {
        active: { description: 'Has just sent presence.', ${meta}, after: { 3000: { target: 'idle', ${meta} } } },
        idle: { description: 'Has been silent for a while.', ${meta} },
      },
`,
  ],
  ["{ target: 'available', meta: { spec: ['RFC 6121 §4.2.2'", "{ target: 'greeted', meta: { spec: ['RFC 6121 §4.2.2'"],
] as const;
