/** What can't happen, and says so when it does. The rules of delivery assert too, so it stands with them. @module */
export { InvariantViolation, invariant } from '../../../machines/engine/invariant.ts';
