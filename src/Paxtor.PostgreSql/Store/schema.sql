-- Sets up Paxtor's PostgreSQL engine, format 1. It also updates the routines of an earlier release, and can run again.
-- An update may hold up Paxtor's writes until it commits, so run it in a transaction of its own.
DO $setup$ BEGIN
PERFORM pg_advisory_xact_lock(8097876136315711488); -- "paxtor" in ASCII
IF to_regnamespace('{schema}') IS NULL THEN
  CREATE SCHEMA {schema};
END IF;

IF to_regclass('{schema}.paxtor_head') IS NULL THEN
  CREATE TABLE {schema}.paxtor_head (
    cluster bigint PRIMARY KEY,   -- a hash of the name
    name text NOT NULL,
    revision bigint NOT NULL,
    compacted bigint NOT NULL,
    gap_from bigint NOT NULL,     -- no revision between these two was ever committed in this history
    gap_to bigint NOT NULL,
    longest_ttl integer NOT NULL, -- ever granted, up to an hour: longer ones are those of debugged nodes
    history text,                 -- system identifier and timeline; null if the server does not tell
    started timestamptz NOT NULL, -- when the server that wrote this row had started
    home oid NOT NULL,            -- this table and the transaction that wrote this row; a copy has others
    writer xid NOT NULL
  ) WITH (fillfactor = 10, vacuum_truncate = off);

  -- An index entry holds about 2,700 bytes. So a key over 2,000 bytes is in long_key, and key has its start and hash.
  CREATE TABLE {schema}.paxtor_kv (
    cluster bigint NOT NULL,
    created bigint NOT NULL,
    modified bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    key bytea NOT NULL,
    long_key bytea,
    value bytea NOT NULL,
    PRIMARY KEY (cluster, key)
  ) WITH (fillfactor = 80, vacuum_truncate = off, vacuum_index_cleanup = on, autovacuum_vacuum_scale_factor = 0.02);
  CREATE INDEX paxtor_kv_lease ON {schema}.paxtor_kv (lease, created) WHERE lease <> 0;

  -- No session begins while lease 0 exists. A lease with a TTL of 0 has ended, but still has keys.
  CREATE TABLE {schema}.paxtor_leases (
    cluster bigint NOT NULL,
    id bigint NOT NULL,
    renewal bigint NOT NULL,         -- changes with each renewal
    renewed_at timestamptz NOT NULL, -- ends no lease, since clocks jump
    ttl integer NOT NULL,
    PRIMARY KEY (cluster, id)
  ) WITH (fillfactor = 50, vacuum_truncate = off);

  -- The watched changes of one batch, by its last revision. A row under the complement of the cluster says that the
  -- batch may not be durable yet.
  CREATE TABLE {schema}.paxtor_changes (
    cluster bigint NOT NULL,
    revision bigint NOT NULL,
    topics integer NOT NULL,
    events bytea[] NOT NULL,
    PRIMARY KEY (cluster, revision)
  ) WITH (toast_tuple_target = 8160, vacuum_truncate = off, vacuum_index_cleanup = on);
  ALTER TABLE {schema}.paxtor_changes ALTER events SET STORAGE EXTERNAL;
END IF;

-- The planner inlines the functions that are written in SQL.

CREATE OR REPLACE FUNCTION {schema}.paxtor_index_key(key bytea) RETURNS bytea LANGUAGE sql IMMUTABLE AS $$
  SELECT CASE WHEN length(key) > 2000 THEN substr(key, 1, 2000) || sha256(key) ELSE key END
$$;

-- The bounds in the index that enclose a range of keys.
CREATE OR REPLACE FUNCTION {schema}.paxtor_low(key bytea) RETURNS bytea LANGUAGE sql IMMUTABLE AS $$
  SELECT substr(key, 1, 2000)
$$;
CREATE OR REPLACE FUNCTION {schema}.paxtor_high(key bytea) RETURNS bytea LANGUAGE sql IMMUTABLE AS $$
  SELECT CASE WHEN length(key) > 2000 THEN substr(key, 1, 2000) || decode(repeat('ff', 33), 'hex') ELSE key END
$$;

CREATE OR REPLACE FUNCTION {schema}.paxtor_range(c bigint, first bytea, stop bytea)
RETURNS TABLE (id bytea, key bytea, value bytea, created bigint, modified bigint, version bigint, lease bigint)
LANGUAGE sql STABLE AS $$
  SELECT k.key, coalesce(k.long_key, k.key), k.value, k.created, k.modified, k.version, k.lease
  FROM {schema}.paxtor_kv k
  WHERE k.cluster = c AND k.key >= {schema}.paxtor_low(first) AND k.key < {schema}.paxtor_high(stop)
    AND coalesce(k.long_key, k.key) >= first AND coalesce(k.long_key, k.key) < stop
$$;

-- A key as nodes read it, in results and events. A deletion has the version 0.
CREATE OR REPLACE FUNCTION {schema}.paxtor_item(
  key bytea, value bytea, created bigint, modified bigint, version bigint, lease bigint
) RETURNS bytea LANGUAGE sql IMMUTABLE AS $$
  SELECT int8send(created) || int8send(modified) || int8send(version) || int8send(lease)
    || int4send(length(key)) || int4send(length(value)) || key || value
$$;

CREATE OR REPLACE FUNCTION {schema}.paxtor_is_watched(key bytea) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT substr(key, 1, 13) <> 'paxtor/state/'::bytea AND substr(key, 1, 12) <> 'paxtor/wake/'::bytea
$$;

-- Whether this run of this server wrote the head, and has the revision that the caller has seen.
CREATE OR REPLACE FUNCTION {schema}.paxtor_is_current(h {schema}.paxtor_head, writer xid, home oid, known bigint)
RETURNS boolean LANGUAGE sql STABLE AS $$
  SELECT h.started = pg_postmaster_start_time() AND h.writer = writer AND h.home = home
    AND known <= h.revision AND (known <= h.gap_from OR known >= h.gap_to)
$$;

-- Overrides the settings of the server, the database and the role: until the transaction ends, or, on a connection that
-- is the node's alone, once for all.
CREATE OR REPLACE FUNCTION {schema}.paxtor_configure(briefly boolean) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  PERFORM set_config('synchronous_commit', CASE WHEN current_setting('synchronous_commit') IN ('off', 'local')
      THEN 'on' ELSE current_setting('synchronous_commit') END, briefly),
    -- Only a warning reports a cancelled wait for a synchronous standby.
    set_config('client_min_messages', 'warning', briefly),
    set_config('lock_timeout', '1000', briefly),
    set_config('default_transaction_isolation', 'read committed', briefly),
    -- Plans are kept, and the statistics of these tables say nothing about their next second.
    set_config('plan_cache_mode', 'force_generic_plan', briefly),
    set_config('enable_seqscan', 'off', briefly),
    set_config('enable_bitmapscan', 'off', briefly),
    set_config('jit', 'off', briefly),
    set_config('paxtor.configured', 'on', briefly);
END $$;

-- Orders the writers of a cluster. Unlike a row lock, it is fair and writes nothing.
CREATE OR REPLACE FUNCTION {schema}.paxtor_lock(c bigint) RETURNS boolean LANGUAGE sql AS $$
  SELECT pg_advisory_xact_lock(c # '{schema}.paxtor_head'::regclass::bigint) IS NULL
$$;

CREATE OR REPLACE FUNCTION {schema}.paxtor_history() RETURNS text LANGUAGE plpgsql AS $$
BEGIN
  RETURN (SELECT system_identifier FROM pg_control_system()) || '/' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8);
EXCEPTION WHEN OTHERS THEN -- Managed services hide these functions in different ways.
  RETURN NULL; -- Then every restart counts as another history.
END $$;

-- Makes the head current. The outcome is 'current', 'created', 'restarted', or why all sessions were ended.
CREATE OR REPLACE PROCEDURE {schema}.paxtor_open(c bigint, cluster_name text, known bigint, INOUT outcome text)
LANGUAGE plpgsql AS $$
DECLARE
  h record;
  done boolean;
  here text;
  cause text;
  -- A revision takes longer than a microsecond, so the clock is ahead of all revisions, also of those that were lost.
  clock bigint;
  jumped bigint;
  hold integer;
BEGIN
  COMMIT;
  SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  IF current_setting('transaction_read_only') = 'on' THEN
    RAISE read_only_sql_transaction;
  END IF;
  outcome := 'current';
  PERFORM FROM {schema}.paxtor_head t
    WHERE t.cluster = c AND {schema}.paxtor_is_current(t, t.xmin, t.tableoid, known);
  IF FOUND THEN
    RETURN;
  END IF;

  -- A restore makes the indexes after it has loaded all rows.
  IF to_regclass('{schema}.paxtor_head_pkey') IS NULL OR to_regclass('{schema}.paxtor_kv_pkey') IS NULL
    OR to_regclass('{schema}.paxtor_kv_lease') IS NULL OR to_regclass('{schema}.paxtor_leases_pkey') IS NULL
    OR to_regclass('{schema}.paxtor_changes_pkey') IS NULL THEN
    RAISE SQLSTATE 'PX002' USING MESSAGE = 'An index of Paxtor''s tables is missing.';
  END IF;
  PERFORM {schema}.paxtor_configure(true);
  done := {schema}.paxtor_lock(c);
  here := {schema}.paxtor_history();
  clock := extract(epoch FROM clock_timestamp() - timestamptz '2020-01-01 00:00:00+00') * 1000000;
  INSERT INTO {schema}.paxtor_head
    VALUES (c, cluster_name, greatest(clock, 1), greatest(clock, 1), 0, greatest(clock, 1), 0, here,
      pg_postmaster_start_time(), '{schema}.paxtor_head'::regclass, pg_current_xact_id()::xid)
    ON CONFLICT DO NOTHING;
  IF FOUND THEN
    outcome := 'created';
  END IF;
  SELECT t.*, t.writer = t.xmin AND t.home = t.tableoid AS is_original,
      {schema}.paxtor_is_current(t, t.xmin, t.tableoid, known) AS is_current
    INTO STRICT h FROM {schema}.paxtor_head t WHERE t.cluster = c;
  IF NOT h.is_current THEN
    cause := CASE
      WHEN NOT h.is_original THEN 'its tables were restored or copied'
      WHEN known > h.revision OR known > h.gap_from AND known < h.gap_to THEN 'it lacks commits that this node has seen'
      WHEN h.history <> here THEN 'a standby was promoted, or a backup was recovered'
      WHEN h.history IS NULL OR here IS NULL THEN 'the server has restarted, and does not tell whether it is the same'
    END;
    DELETE FROM {schema}.paxtor_changes WHERE cluster = ~c;
    -- Also after a restart, since a restored disk looks like one.
    jumped := greatest(h.revision, known);
    jumped := CASE WHEN clock >= jumped THEN clock + 1 ELSE jumped + (1::bigint << 32) END;
    IF cause IS NULL THEN
      outcome := 'restarted';
      h.gap_from := h.revision;
      UPDATE {schema}.paxtor_leases SET renewal = jumped WHERE cluster = c;
    ELSE
      outcome := cause;
      h.gap_from := jumped;
      h.compacted := jumped;
      DELETE FROM {schema}.paxtor_kv WHERE cluster = c AND lease <> 0;
      DELETE FROM {schema}.paxtor_changes WHERE cluster = c;
      WITH ended AS (DELETE FROM {schema}.paxtor_leases WHERE cluster = c RETURNING ttl)
        SELECT greatest(max(ttl), coalesce(nullif(h.longest_ttl, 0), 10)) INTO hold FROM ended;
      INSERT INTO {schema}.paxtor_leases VALUES (c, 0, jumped, clock_timestamp(), hold);
    END IF;
    UPDATE {schema}.paxtor_head
      SET revision = jumped, compacted = h.compacted, gap_from = h.gap_from, gap_to = jumped, history = here,
        started = pg_postmaster_start_time(), home = tableoid, writer = pg_current_xact_id()::xid
      WHERE cluster = c;
  END IF;
  COMMIT;
END $$;

-- The comparison of any range. Targets and operators have the numbers of Paxtor.Coordination.
--
-- The target -1 makes a visible revision durable: by the end of the caller's commit, it is. That has no routine of its
-- own, since "pg_restore --clean" of an older dump fails if the schema has one more. Nor has the target -3, which
-- holds if the schema has at least the version in number. So does -2, with which a program of version 1 decides whether
-- to replace these routines with its own.
CREATE OR REPLACE FUNCTION {schema}.paxtor_holds(
  c bigint, first bytea, stop bytea, target integer, op integer, number bigint, operand bytea
) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
  IF target = -1 THEN
    PERFORM FROM {schema}.paxtor_changes WHERE cluster = ~c AND revision = number;
    IF NOT FOUND THEN
      RETURN true;
    ELSIF current_setting('paxtor.configured', true) IS DISTINCT FROM 'on' THEN
      PERFORM {schema}.paxtor_configure(true);
    END IF;
    BEGIN
      -- Waits for the writer. If that has not begun to delete the row, locking it makes this commit flush the log.
      PERFORM FROM {schema}.paxtor_changes WHERE cluster = ~c AND revision = number FOR KEY SHARE;
      IF FOUND THEN
        RAISE SQLSTATE 'PX004'; -- Unlocks it, since the client of a poll can stall before the commit.
      END IF;
    EXCEPTION
      WHEN SQLSTATE 'PX004' OR serialization_failure THEN NULL; -- The second says that the writer has committed.
      WHEN insufficient_privilege THEN PERFORM pg_logical_emit_message(true, 'paxtor', ''); -- needs no right to write
    END;
    RETURN true;
  ELSIF target IN (-2, -3) THEN
    RETURN number <= {version} AND to_regclass('{schema}.paxtor_kv_queue') IS NOT NULL;
  END IF;
  RETURN coalesce(
    (SELECT bool_and(CASE op WHEN 0 THEN sign = 0 WHEN 1 THEN sign > 0 WHEN 2 THEN sign < 0 ELSE sign <> 0 END)
      FROM (
        SELECT CASE WHEN target = 3 THEN byteacmp(value, operand) ELSE btint8cmp(
            CASE target WHEN 0 THEN version WHEN 1 THEN created WHEN 2 THEN modified ELSE lease END, number) END
        FROM {schema}.paxtor_range(c, first, stop) OFFSET 0) s (sign)),
    target <> 3 AND CASE op WHEN 0 THEN 0 = number WHEN 1 THEN 0 > number WHEN 2 THEN 0 < number ELSE 0 <> number END);
END $$;

-- The read of any range. It stops at the first key that exceeds the room.
CREATE OR REPLACE FUNCTION {schema}.paxtor_get(
  c bigint, first bytea, stop bytea, sort integer, descending boolean, top integer, upto bigint, omit_over integer,
  room bigint
) RETURNS bytea LANGUAGE plpgsql AS $$
DECLARE
  edge bytea;
BEGIN
  -- A page reads no further in the index than it must.
  IF sort = 0 AND top > 0 AND NOT descending THEN
    SELECT id INTO edge FROM {schema}.paxtor_range(c, first, stop) WHERE created <= upto ORDER BY id OFFSET top LIMIT 1;
    stop := CASE WHEN length(edge) > 2000
      THEN least(stop, substr(edge, 1, 2000) || decode(repeat('ff', 2097), 'hex')) ELSE coalesce(edge, stop) END;
  END IF;
  RETURN (
    SELECT string_agg({schema}.paxtor_item(key, value, created, modified, version, lease), '' ORDER BY through)
      FILTER (WHERE through - size <= room)
    FROM (
      SELECT *, sum(size) OVER (ROWS UNBOUNDED PRECEDING) AS through
      FROM (
        SELECT key, created, modified, version, lease,
          CASE WHEN length(value) > omit_over THEN '' ELSE value END AS value,
          40 + length(key) + CASE WHEN length(value) > omit_over THEN 0 ELSE length(value) END AS size
        FROM {schema}.paxtor_range(c, first, stop) r WHERE created <= upto
        ORDER BY CASE WHEN descending THEN -1 ELSE 1 END
            * CASE sort WHEN 1 THEN version WHEN 2 THEN created WHEN 3 THEN modified END,
          CASE WHEN descending THEN NULL WHEN sort = 4 THEN r.value ELSE key END,
          CASE WHEN NOT descending THEN NULL WHEN sort = 4 THEN r.value ELSE key END DESC
        LIMIT nullif(top, 0)) sorted) measured);
END $$;

{commit.sql}

-- Does not wait for the writers of the cluster. seconds is null if the lease has ended.
CREATE OR REPLACE PROCEDURE {schema}.paxtor_renew(c bigint, known bigint, lease bigint, INOUT seconds integer)
LANGUAGE plpgsql AS $$
BEGIN
  IF current_setting('transaction_isolation') <> 'read committed' THEN
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  END IF;
  IF current_setting('paxtor.configured', true) IS DISTINCT FROM 'on' THEN
    PERFORM {schema}.paxtor_configure(true);
  END IF;
  PERFORM FROM {schema}.paxtor_head t
    WHERE t.cluster BETWEEN c AND c AND {schema}.paxtor_is_current(t, t.xmin, t.tableoid, known)
    ORDER BY t.cluster DESC LIMIT 1;
  IF NOT FOUND THEN
    RAISE SQLSTATE 'PX001' USING MESSAGE = 'Paxtor must check the history of this database.';
  END IF;
  UPDATE {schema}.paxtor_leases SET renewal = pg_current_xact_id()::text::bigint, renewed_at = clock_timestamp()
    WHERE cluster = c AND id = lease AND ttl > 0 RETURNING ttl INTO seconds;
  COMMIT;
END $$;

-- Reads the changes of some topics from a revision on, about 1 MB at most, and the leases. One snapshot.
CREATE OR REPLACE FUNCTION {schema}.paxtor_poll(c bigint, known bigint, first bigint, wanted integer, with_leases boolean)
RETURNS TABLE (events bytea[], reached bigint, revision bigint, compacted bigint, leases bytea)
LANGUAGE plpgsql STABLE
SET plan_cache_mode = force_generic_plan SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off AS $$
DECLARE
  bytes bigint := 0;
  size integer;
BEGIN
  SELECT t.revision, t.compacted INTO revision, compacted FROM {schema}.paxtor_head t
    WHERE t.cluster BETWEEN c AND c AND {schema}.paxtor_is_current(t, t.xmin, t.tableoid, known)
    ORDER BY t.cluster DESC;
  IF NOT FOUND THEN
    RAISE SQLSTATE 'PX001' USING MESSAGE = 'Paxtor must check the history of this database.';
  END IF;
  IF first <= revision THEN
    FOR events, reached, size IN
      SELECT t.events, t.revision, pg_column_size(t.events) FROM {schema}.paxtor_changes t
      WHERE t.cluster = c AND t.revision >= greatest(first, compacted + 1) AND t.topics & wanted > 0
      ORDER BY t.revision
    LOOP
      RETURN NEXT;
      bytes := bytes + size;
      EXIT WHEN bytes > 1000000;
    END LOOP;
  END IF;
  events := NULL;
  IF bytes <= 1000000 THEN
    reached := revision;
  END IF;
  IF with_leases THEN
    SELECT coalesce(string_agg(int8send(id) || int8send(renewal) || int4send(ttl) || timestamptz_send(renewed_at), ''), '')
        || timestamptz_send(clock_timestamp())
      INTO leases FROM {schema}.paxtor_leases WHERE cluster = c;
  END IF;
  IF revision = known OR {schema}.paxtor_holds(c, NULL, NULL, -1, 0, revision, NULL) THEN
    RETURN NEXT;
  END IF;
END $$;

-- The entries of each lock's queue, in their order. It comes last, since building it holds up all writes.
IF to_regclass('{schema}.paxtor_kv_queue') IS NULL THEN
  DECLARE
    usual text := current_setting('lock_timeout');
  BEGIN
    SET LOCAL lock_timeout = 1500; -- Autovacuum gives way after a second.
    CREATE INDEX paxtor_kv_queue ON {schema}.paxtor_kv (({queue}), created) WHERE {queue} IS NOT NULL;
    PERFORM set_config('lock_timeout', usual, true);
  END;
END IF;
END $setup$;
