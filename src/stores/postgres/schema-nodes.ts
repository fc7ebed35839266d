/** The migration that indexes the people of whom nodes speak, as ../sqlite/schema-nodes.ts does.
 *  This text is never edited. @module */

/** @internal */
export const nodePeople = `
  CREATE TABLE node_person (
    jid text COLLATE "C",
    node bigint REFERENCES node ON DELETE CASCADE,
    PRIMARY KEY (node, jid)
  );
  CREATE INDEX node_person_jid ON node_person (jid);
  CREATE FUNCTION index_node() RETURNS trigger LANGUAGE plpgsql AS $$
  DECLARE _people text[] := ARRAY(
    SELECT value->>'jid' FROM json_array_elements(NEW.record::json->'affiliations')
    UNION SELECT split_part(value, '/', 1) FROM json_array_elements_text(NEW.record::json->'subscriptions'));
  BEGIN
    DELETE FROM waystate.node_person WHERE node = NEW.id AND jid NOT IN (SELECT unnest(_people));
    INSERT INTO waystate.node_person (jid, node) SELECT unnest(_people), NEW.id ON CONFLICT DO NOTHING;
    RETURN NULL;
  END $$;
  CREATE TRIGGER index_added_node AFTER INSERT ON node FOR EACH ROW WHEN (NEW.people = 1)
    EXECUTE FUNCTION index_node();
  CREATE TRIGGER index_changed_node AFTER UPDATE OF record ON node FOR EACH ROW
    WHEN (OLD.people = 1 OR NEW.people = 1) EXECUTE FUNCTION index_node();
  UPDATE node SET record = record WHERE people = 1;
`;
