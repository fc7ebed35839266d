export const exceptions: readonly { pattern: RegExp; kind: 'impossible' | 'rare' | 'elsewhere'; reason: string }[] = [];
