-- Runs before paxtor_open, and corrects the head where that routine would take a copy for the original, or the reverse.
-- It is not stored, since the node's role may not be allowed to change the schema. What it remembers is in paxtor_kv,
-- under the complement of the cluster's id, where no routine looks.
DO $origin$
DECLARE
  c constant bigint := {0};
  known constant bigint := {1};
  breakpoint constant integer := {2};
  -- Differs in a database made from a template, in a copy on another port, and in a branch or restore of Neon.
  place bytea;
  -- Changes with the database's name or rights. A database that has its name back may have been replaced meanwhile.
  altered bigint;
  noted record;
  h record;
  is_rewritten boolean;
  jumped bigint;
BEGIN
  COMMIT;
  SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  PERFORM {schema}.paxtor_configure(true);
  -- paxtor_open checks this too, but a restore may end before it runs.
  PERFORM FROM {schema}.paxtor_head t WHERE t.cluster = c AND {schema}.paxtor_is_current(t, t.xmin, t.tableoid, known);
  IF NOT FOUND AND EXISTS (
    SELECT FROM unnest(ARRAY['head_pkey', 'kv_pkey', 'kv_lease', 'leases_pkey', 'changes_pkey']) i
    WHERE to_regclass('{schema}.paxtor_' || i) IS NULL) THEN
    RAISE SQLSTATE 'PX002' USING MESSAGE = 'An index of Paxtor''s tables is missing.';
  END IF;
  SELECT convert_to(concat_ws('/', oid, current_setting('port'), current_setting('neon.timeline_id', true)), 'UTF8'),
      xmin::text::bigint
    INTO place, altered FROM pg_database WHERE datname = current_database();
  PERFORM FROM {schema}.paxtor_head t, {schema}.paxtor_kv n
    WHERE t.cluster = c AND {schema}.paxtor_is_current(t, t.xmin, t.tableoid, known)
      AND n.cluster = ~c AND n.key = 'origin' AND n.value = place AND n.version = altered;
  IF FOUND THEN
    RETURN;
  END IF;

  PERFORM {schema}.paxtor_lock(c);
  SELECT value, version INTO noted FROM {schema}.paxtor_kv WHERE cluster = ~c AND key = 'origin';
  INSERT INTO {schema}.paxtor_kv VALUES (~c, 0, 0, altered, 0, 'origin', NULL, place)
    ON CONFLICT (cluster, key) DO UPDATE SET version = altered, value = place;
  SELECT t.*, t.xmin AS author, t.tableoid AS at INTO h FROM {schema}.paxtor_head t WHERE cluster = c;
  IF NOT FOUND THEN
    RETURN;
  END IF;

  -- pg_repack and ALTER TABLE copy the rows, then link the table to a new TOAST table. A restore loads its rows after
  -- that link was made. Ages wrap around after 2^31 transactions.
  is_rewritten := h.writer <> h.author AND h.started = pg_postmaster_start_time() AND EXISTS (
    SELECT FROM pg_class r JOIN pg_depend d ON d.classid = r.tableoid AND d.objid = r.reltoastrelid
    WHERE r.oid = h.at AND age(d.xmin) BETWEEN 0 AND age(h.author));
  IF h.home <> h.at OR h.writer <> h.author AND NOT is_rewritten
    OR noted.value <> place AND (h.history <> {schema}.paxtor_history()) IS NOT TRUE THEN
    h.home := 0;
    -- The pause after a restore does not wait for the breakpoints of the original's nodes.
    UPDATE {schema}.paxtor_leases SET ttl = ttl - breakpoint WHERE cluster = c AND ttl > breakpoint;
  ELSIF h.started <> pg_postmaster_start_time() THEN
    -- Aurora replicates below the WAL, so its timeline proves nothing.
    IF to_regproc('aurora_version') IS NOT NULL THEN
      h.history := NULL;
    END IF;
  ELSIF (is_rewritten OR noted.version IS DISTINCT FROM altered)
    AND known <= h.revision AND (known <= h.gap_from OR known >= h.gap_to) THEN
    -- Probably nothing is lost. As after a restart, sessions stay and tokens jump.
    jumped := extract(epoch FROM clock_timestamp() - timestamptz '2020-01-01 00:00:00+00') * 1000000;
    h.gap_from := h.revision;
    h.revision := CASE WHEN jumped >= h.revision THEN jumped + 1 ELSE h.revision + (1::bigint << 32) END;
    h.gap_to := h.revision;
    UPDATE {schema}.paxtor_leases SET renewal = h.revision WHERE cluster = c;
  END IF;
  UPDATE {schema}.paxtor_head
    SET revision = h.revision, gap_from = h.gap_from, gap_to = h.gap_to, history = h.history, home = h.home,
      writer = pg_current_xact_id()::xid
    WHERE cluster = c;
END $origin$
