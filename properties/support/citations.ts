/** Citations as reports print them, for the parts of the properties that don't build on `src/machine-formats`.
 *  @module */
export { standardsIn, withStandards } from '../../src/machine-formats/citations.ts';
