/** The migration that indexes the people of whom nodes speak, so that the removal of an account reads only its own.
 *  Triggers keep the rows, whoever writes. As a part of a migration, this text is never edited. @module */

/** The bare addresses in the affiliations and subscriptions of a `NodeRecord`. */
const peopleIn = (record: string): string => `
  SELECT value ->> 'jid' AS jid FROM json_each(${record}, '$.affiliations')
  UNION SELECT substr(value, 1, instr(value || '/', '/') - 1) FROM json_each(${record}, '$.subscriptions')`;

const adding = `
  INSERT INTO node_person (jid, node) SELECT jid, new.id FROM (${peopleIn('new.record')}) WHERE true
  ON CONFLICT DO NOTHING;`;

/** @internal */
export const nodePeople = `
  CREATE TABLE node_person (
    jid TEXT NOT NULL,
    node INTEGER NOT NULL REFERENCES node ON DELETE CASCADE,
    PRIMARY KEY (jid, node)
  ) STRICT, WITHOUT ROWID;
  CREATE INDEX node_person_node ON node_person (node);
  CREATE TRIGGER index_added_node AFTER INSERT ON node WHEN new.people = 1 BEGIN ${adding} END;
  CREATE TRIGGER index_changed_node AFTER UPDATE OF record ON node WHEN old.people = 1 OR new.people = 1 BEGIN
    DELETE FROM node_person WHERE node = new.id AND jid NOT IN (${peopleIn('new.record')});
    ${adding}
  END;
  UPDATE node SET record = record WHERE people = 1;
  DROP INDEX node_people;
`;
