/** The two guarantees hold. Not here: that they refute wrong servers (refutations.long.test.ts). @module */
import '../../../properties/guarantees/tests.ts';
