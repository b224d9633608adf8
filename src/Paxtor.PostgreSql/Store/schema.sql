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
-- own, since "pg_restore --clean" of an older dump fails if the schema has one more. Nor has the target -2, which
-- holds if the schema needs no update.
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
  ELSIF target = -2 THEN
    RETURN to_regclass('{schema}.paxtor_kv_queue') IS NOT NULL;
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

-- Runs a batch of transactions, which the node has compiled to steps: see Batch.cs. It commits before it answers, so a
-- client that stops reading holds no lock. numbers has one entry for each step, then the first step that did not run.
-- items has one for each step, then the new floors of the queues that the batch has left: see QueueFloors.cs. By that
-- further item, nodes also tell that no rewrite hides rows from a read.
--
-- args may continue beyond the steps, where the routines of earlier releases do not look:
--   1. -1 if the batch may be answered before its flush. If it is, its revision is appended to numbers. Or such a
--      revision, which this batch flushes; then both have the same first key. See DeferredFlush.cs.
--   2. For each step, the floor of its lock's queue, or 0. Only steps with a floor use the index paxtor_kv_queue.
--      It is negative if the step's range may be only a part of the queue, whose prefix is then in vals. Such a step
--      compares its range with an expression, so that the planner cannot prefer the primary key.
--
-- While any transaction of the database stays open, the old versions of a row pile up before the newest. So the head
-- is found by scanning the index backwards, for which the planner needs a range.
CREATE OR REPLACE PROCEDURE {schema}.paxtor_commit(
  c bigint, known bigint, writes boolean, answer_limit integer, hint text,
  kinds integer[], modes integer[], jumps integer[], args bigint[], keys bytea[], stops bytea[], vals bytea[],
  INOUT numbers bigint[], INOUT items bytea[]
) LANGUAGE plpgsql AS $$
DECLARE
  steps integer := cardinality(kinds);
  i integer := 1;
  j integer;
  kind integer;
  read bytea[];
  places tid[];
  k bytea;
  n bigint;
  m bigint;
  item bytea;
  done boolean;
  began bigint;
  last bigint;
  forgotten bigint;
  changed boolean := false;
  room bigint := answer_limit;
  spent bigint := 0;
  live bigint := 0;
  events bytea[] := '{}';
  topics integer := 0;
  released bytea[] := '{}';
  floors bigint[];
  successors bytea;
  pending bigint;
  deferred bigint := args[steps + 1];
  answers_early boolean;
  head tid;
  e record;
  longest integer := 0;
  -- Whether to flush under the lock, which saves a transaction. Changes of leases must: no revision stands for them.
  flushes boolean := false;
BEGIN
  IF NOT writes THEN
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL REPEATABLE READ;
    SET LOCAL lock_timeout = 1000;
    LOCK {schema}.paxtor_head, {schema}.paxtor_kv IN ACCESS SHARE MODE; -- before the snapshot is taken
  ELSIF current_setting('transaction_isolation') <> 'read committed' THEN
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  END IF;
  IF current_setting('paxtor.configured', true) IS DISTINCT FROM 'on' THEN
    PERFORM {schema}.paxtor_configure(true);
  END IF;
  IF writes THEN
    done := {schema}.paxtor_lock(c);
  END IF;
  SELECT t.revision, t.compacted, t.ctid INTO began, forgotten, head FROM {schema}.paxtor_head t
    WHERE t.cluster BETWEEN c AND c AND {schema}.paxtor_is_current(t, t.xmin, t.tableoid, known)
    ORDER BY t.cluster DESC;
  IF NOT FOUND THEN
    RAISE SQLSTATE 'PX001' USING MESSAGE = 'Paxtor must check the history of this database.';
  END IF;
  last := began;
  numbers := array_fill(0::bigint, ARRAY[steps + 1]);
  items := array_fill(NULL::bytea, ARRAY[steps + 1]);

  WHILE i <= steps LOOP
    kind := kinds[i];
    IF kind = 0 THEN -- End
      IF changed THEN
        last := last + 1;
        changed := false;
      END IF;
      numbers[i] := last;
      i := jumps[i];
      IF room < answer_limit THEN
        spent := spent + answer_limit - room;
        room := answer_limit;
        EXIT WHEN spent >= answer_limit;
      END IF;
      CONTINUE;

    ELSIF kind <= 5 THEN -- conditions
      IF kind = 1 THEN -- SameAs
        done := numbers[args[i]] = 0;
      ELSIF kind = 2 THEN -- LeaseLives
        done := args[i] = live;
        IF NOT done THEN
          PERFORM FROM {schema}.paxtor_leases WHERE cluster = c AND id = args[i] AND ttl > 0;
          done := FOUND;
          live := CASE WHEN done THEN args[i] ELSE 0 END;
        END IF;
      ELSIF kind = 3 THEN -- RevisionIs
        k := {schema}.paxtor_index_key(keys[i]);
        SELECT created, modified INTO n, m FROM {schema}.paxtor_kv WHERE cluster = c AND key = k;
        done := coalesce(CASE modes[i] WHEN 1 THEN n ELSE m END, 0) = args[i];
      ELSIF kind = 4 THEN -- IsEmpty
        n := args[steps + 1 + i];
        IF n > 0 THEN
          PERFORM FROM {schema}.paxtor_kv WHERE {queue} = int8send(c) || keys[i] AND created >= n LIMIT 1;
        ELSE
          PERFORM FROM {schema}.paxtor_kv WHERE cluster = c AND key >= keys[i] AND key < stops[i] LIMIT 1;
        END IF;
        done := NOT FOUND;
      ELSE -- Holds
        done := {schema}.paxtor_holds(c, keys[i], stops[i], modes[i] & 7, modes[i] >> 3, args[i], vals[i]);
      END IF;
      IF done THEN
        i := i + 1;
      ELSE
        EXIT WHEN jumps[i] = 0;
        numbers[i] := 1;
        i := jumps[i];
      END IF;
      CONTINUE;

    ELSIF kind = 6 THEN -- Insert
      INSERT INTO {schema}.paxtor_kv VALUES (c, last + 1, last + 1, 1, args[i], keys[i], NULL, vals[i]);
      changed := true;
      IF modes[i] > 0 THEN
        events := events || {schema}.paxtor_item(keys[i], vals[i], last + 1, last + 1, 1, args[i]);
        topics := topics | modes[i];
      END IF;

    ELSIF kind = 7 THEN -- DeleteKey
      k := {schema}.paxtor_index_key(keys[i]);
      DELETE FROM {schema}.paxtor_kv WHERE cluster = c AND key = k;
      IF FOUND THEN
        changed := true;
        numbers[i] := 1;
        IF modes[i] > 0 THEN
          events := events || {schema}.paxtor_item(keys[i], '', 0, last + 1, 0, 0);
          topics := topics | modes[i];
          IF modes[i] = 1 THEN
            released := released || keys[i];
            floors := floors || args[steps + 1 + i];
          END IF;
        END IF;
      END IF;

    ELSIF kind <= 11 THEN -- reads
      n := args[steps + 1 + i];
      IF room < 0 THEN
        item := NULL;
      ELSIF kind = 8 AND n > 0 THEN -- GetNewest
        SELECT {schema}.paxtor_item(key, value, created, modified, version, lease) INTO item FROM {schema}.paxtor_kv
          WHERE {queue} = int8send(c) || keys[i] AND created BETWEEN n AND args[i] ORDER BY created DESC LIMIT 1;
      ELSIF kind = 9 AND n < 0 THEN -- GetOldest
        SELECT {schema}.paxtor_item(key, value, created, modified, version, lease) INTO item FROM {schema}.paxtor_kv
          WHERE {queue} = int8send(c) || vals[i] AND created BETWEEN -n AND args[i]
            AND coalesce(long_key, key) >= keys[i] AND coalesce(long_key, key) < stops[i]
          ORDER BY created LIMIT 1;
      ELSIF kind = 11 AND n < 0 AND jumps[i] > 0 AND modes[i] & 15 IN (0, 2) THEN -- GetRange: the first, by key or age
        SELECT string_agg({schema}.paxtor_item(key, CASE WHEN length(value) > modes[i] >> 4 THEN '' ELSE value END,
            created, modified, version, lease), '' ORDER BY place, key)
          INTO item
          FROM (SELECT *, CASE WHEN modes[i] & 15 = 2 THEN created END AS place FROM {schema}.paxtor_kv
            WHERE {queue} = int8send(c) || vals[i] AND created BETWEEN -n AND args[i]
              AND coalesce(long_key, key) >= keys[i] AND coalesce(long_key, key) < stops[i]
            ORDER BY place, key LIMIT jumps[i]) page;
      ELSIF kind = 8 THEN -- GetNewest
        SELECT * INTO e FROM {schema}.paxtor_kv
          WHERE cluster = c AND key >= keys[i] AND key < stops[i] AND created <= args[i] ORDER BY created DESC LIMIT 1;
        item := NULL;
        IF FOUND THEN
          item := {schema}.paxtor_item(coalesce(e.long_key, e.key), e.value, e.created, e.modified, e.version, e.lease);
        END IF;
      ELSIF kind = 9 THEN -- GetOldest
        SELECT {schema}.paxtor_item(coalesce(long_key, key), value, created, modified, version, lease) INTO item
          FROM (SELECT * FROM {schema}.paxtor_kv
            WHERE cluster = c AND key >= keys[i] AND key < stops[i] AND created <= args[i]
            ORDER BY created LIMIT 1) oldest;
      ELSIF kind = 10 THEN -- GetKey
        k := {schema}.paxtor_index_key(keys[i]);
        SELECT {schema}.paxtor_item(keys[i], value, created, modified, version, lease) INTO item
          FROM {schema}.paxtor_kv WHERE cluster = c AND key = k;
      ELSE -- GetRange
        item := {schema}.paxtor_get(
          c, keys[i], stops[i], modes[i] & 7, modes[i] & 8 > 0, jumps[i], args[i], modes[i] >> 4, room);
      END IF;
      IF item IS NOT NULL THEN
        items[i] := item;
        room := room - length(item);
      END IF;

    ELSIF kind = 17 THEN -- EnterAll: see LockRun.cs
      j := jumps[i];
      SELECT array_agg(newest.item), bool_or((newest.item IS NOT NULL OR u.stop IS NULL) AND (
          SELECT true FROM {schema}.paxtor_kv t WHERE t.cluster = c AND t.key = u.key))
        INTO read, done
        FROM unnest(keys[i:j], stops[i:j], args[steps + 1 + i:steps + 1 + j]) u (key, stop, floor), LATERAL (
          SELECT CASE WHEN u.stop IS NULL THEN NULL WHEN u.floor > 0
            THEN (SELECT {schema}.paxtor_item(key, value, created, modified, version, lease) FROM {schema}.paxtor_kv
              WHERE {queue} = int8send(c) || substr(u.key, 1, length(u.key) - 16) AND created >= u.floor
              ORDER BY created DESC LIMIT 1)
            ELSE (SELECT {schema}.paxtor_item(coalesce(long_key, key), value, created, modified, version, lease)
              FROM (SELECT * FROM {schema}.paxtor_kv t
                WHERE t.cluster = c AND t.key >= substr(u.key, 1, length(u.key) - 16) AND t.key < u.stop
                ORDER BY t.created DESC LIMIT 1) entry)
          END OFFSET 0) newest (item);
      EXIT WHEN done;
      items[i:j] := read;
      WITH entered AS (
        INSERT INTO {schema}.paxtor_kv
          SELECT c, last + u.n, last + u.n, 1, args[i], u.key, NULL, u.value
          FROM unnest(keys[i:j], vals[i:j]) WITH ORDINALITY u (key, value, n)
          RETURNING {schema}.paxtor_item(key, value, created, created, 1, lease) AS event)
      SELECT string_agg(event, '') INTO item FROM entered;
      events := events || item;
      topics := topics | 1;
      numbers[i] := last;
      last := last + j - i + 1;
      i := j;

    ELSIF kind = 18 THEN -- LeaveAll
      j := jumps[i];
      SELECT array_agg((SELECT t.ctid FROM {schema}.paxtor_kv t WHERE t.cluster = c AND t.key = u.key)),
          string_agg({schema}.paxtor_item(u.key, '', 0, last + u.n, 0, 0), '')
        INTO places, item FROM unnest(keys[i:j]) WITH ORDINALITY u (key, n);
      EXIT WHEN array_position(places, NULL) > 0;
      DELETE FROM {schema}.paxtor_kv WHERE ctid = ANY (places);
      released := released || keys[i:j];
      floors := floors || args[steps + 1 + i:steps + 1 + j];
      events := events || item;
      topics := topics | 1;
      numbers[i] := last;
      last := last + j - i + 1;
      i := j;

    ELSIF kind = 12 THEN -- Put
      INSERT INTO {schema}.paxtor_kv AS t
        VALUES (c, last + 1, last + 1, 1, args[i], {schema}.paxtor_index_key(keys[i]),
          CASE WHEN length(keys[i]) > 2000 THEN keys[i] END, vals[i])
        ON CONFLICT (cluster, key) DO UPDATE
        SET modified = excluded.modified, version = t.version + 1, lease = excluded.lease, value = excluded.value
        RETURNING t.created, t.version INTO n, m;
      changed := true;
      IF modes[i] > 0 THEN
        events := events || {schema}.paxtor_item(keys[i], vals[i], n, last + 1, m, args[i]);
        topics := topics | modes[i];
      END IF;

    ELSIF kind = 13 THEN -- Count
      m := args[steps + 1 + i];
      IF m < 0 THEN
        SELECT count(*) INTO n FROM {schema}.paxtor_kv WHERE {queue} = int8send(c) || vals[i] AND created >= -m
          AND coalesce(long_key, key) >= keys[i] AND coalesce(long_key, key) < stops[i];
      ELSE
        SELECT count(*) INTO n FROM {schema}.paxtor_range(c, keys[i], stops[i]);
      END IF;
      numbers[i] := n;

    ELSIF kind = 14 THEN -- DeleteRange
      WITH gone AS (
        DELETE FROM {schema}.paxtor_kv
          WHERE cluster = c AND key >= {schema}.paxtor_low(keys[i]) AND key < {schema}.paxtor_high(stops[i])
            AND coalesce(long_key, key) >= keys[i] AND coalesce(long_key, key) < stops[i]
          RETURNING coalesce(long_key, key) AS key)
      SELECT count(*), string_agg({schema}.paxtor_item(key, '', 0, last + 1, 0, 0), '' ORDER BY key)
          FILTER (WHERE {schema}.paxtor_is_watched(key))
        INTO n, item FROM gone;
      changed := changed OR n > 0;
      numbers[i] := n;
      IF item IS NOT NULL THEN
        events := events || item;
        topics := 7;
      END IF;

    ELSIF kind = 15 THEN -- Grant
      UPDATE {schema}.paxtor_leases SET ttl = greatest(ttl, jumps[i]) WHERE cluster = c AND id = 0;
      IF FOUND THEN
        numbers[i] := 2;
      ELSE
        INSERT INTO {schema}.paxtor_leases
          VALUES (c, args[i], pg_current_xact_id()::text::bigint, clock_timestamp(), jumps[i]) ON CONFLICT DO NOTHING;
        numbers[i] := FOUND::integer;
      END IF;
      flushes := true;
      longest := greatest(longest, CASE WHEN jumps[i] <= 3600 THEN jumps[i] END);

    ELSE -- Revoke, if the lease is at the given renewal. The oldest key, that of the session, goes last.
      UPDATE {schema}.paxtor_leases SET ttl = 0
        WHERE cluster = c AND id = args[i]
          AND (vals[i] IS NULL OR ttl = 0 OR int8send(renewal) || int4send(ttl) = vals[i]);
      IF FOUND THEN
        live := 0;
        flushes := true;
        WITH gone AS (
          DELETE FROM {schema}.paxtor_kv WHERE ctid = ANY (ARRAY(
              SELECT ctid FROM {schema}.paxtor_kv WHERE lease = args[i] AND lease <> 0 AND cluster + 0 = c
              ORDER BY created DESC LIMIT 5000))
            RETURNING coalesce(long_key, key) AS key)
        SELECT count(*), string_agg({schema}.paxtor_item(key, '', 0, last + 1, 0, 0), '' ORDER BY key)
            FILTER (WHERE {schema}.paxtor_is_watched(key))
          INTO n, item FROM gone;
        changed := n > 0;
        room := room - n * (answer_limit / 5000 + 1);
        numbers[i] := 2;
        IF n < 5000 THEN
          DELETE FROM {schema}.paxtor_leases WHERE cluster = c AND id = args[i];
          numbers[i] := 1;
        END IF;
        IF item IS NOT NULL THEN
          events := events || item;
          topics := 7;
        END IF;
      END IF;
    END IF;
    i := i + 1;
  END LOOP;
  numbers[steps + 1] := i;

  IF last > began OR flushes THEN
    IF last - forgotten > 52000 THEN
      DELETE FROM {schema}.paxtor_changes WHERE cluster = c AND revision > forgotten AND revision <= last - 50000;
      -- A node that has died before it flushed a release has left its row.
      DELETE FROM {schema}.paxtor_changes WHERE cluster = ~c AND revision > forgotten AND revision <= last - 50000;
      forgotten := last - 50000;
    END IF;
    UPDATE {schema}.paxtor_head
      SET revision = last, compacted = forgotten, longest_ttl = greatest(longest_ttl, longest),
        writer = pg_current_xact_id()::xid
      WHERE ctid = head;
    IF NOT FOUND THEN
      RAISE serialization_failure USING MESSAGE = 'Another program has changed paxtor_head.';
    END IF;
    -- Names the first entry of each queue that a release has left, in an event without a revision.
    IF hint = '' AND deferred IS NULL THEN
      NULL; -- No waiter watches any of the keys, and the node keeps no floors.
    ELSIF cardinality(released) = 1 THEN -- The statement for several takes longer to start.
      k := substr(released[1], 1, length(released[1]) - 16);
      IF floors[1] > 0 THEN
        SELECT created INTO n FROM {schema}.paxtor_kv
          WHERE {queue} = int8send(c) || k AND created >= floors[1] ORDER BY created LIMIT 1;
      ELSE
        SELECT min(created) INTO n FROM {schema}.paxtor_kv WHERE cluster = c
          AND key > substr(k, 1, 2000) AND key < substr(k, 1, 2000) || decode(repeat('ff', 49), 'hex');
      END IF;
      items[steps + 1] := {schema}.paxtor_item(k, '', coalesce(n, last + 1), 0, 0, 0);
      IF n IS NOT NULL AND hint <> '' THEN
        successors := items[steps + 1];
      END IF;
    ELSIF cardinality(released) > 1 THEN
      SELECT string_agg({schema}.paxtor_item(q, '', first, 0, 0, 0), '') FILTER (WHERE hint <> ''),
          string_agg({schema}.paxtor_item(q, '', coalesce(first, last + 1), 0, 0, 0), '')
        INTO successors, item
        FROM (SELECT DISTINCT substr(r, 1, length(r) - 16), f FROM unnest(released, floors) u (r, f)) queues (q, floor),
          LATERAL (SELECT CASE WHEN floor > 0
            THEN (SELECT created FROM {schema}.paxtor_kv
              WHERE {queue} = int8send(c) || q AND created >= floor ORDER BY created LIMIT 1)
            ELSE (SELECT min(created) FROM {schema}.paxtor_kv WHERE cluster = c
              AND key > substr(q, 1, 2000) AND key < substr(q, 1, 2000) || decode(repeat('ff', 49), 'hex'))
          END OFFSET 0) oldest (first);
      items[steps + 1] := item;
    END IF;
    -- A notification wakes every listener of the database, so a release sends one only if its queue has more entries.
    IF successors IS NOT NULL OR topics >= 4 THEN
      events := events || coalesce(successors, '');
      done := pg_notify('paxtor_' || to_hex(c), last || ' ' || topics || ' ' || hint) IS NULL;
    ELSIF deferred = -1 THEN
      answers_early := true;
    ELSIF began = known OR began = deferred AND deferred = known + 1 THEN
      -- No other node has written since this one last looked, so probably none waits for the lock. A single release
      -- that is yet to be flushed may have come between.
      flushes := true;
    END IF;
    IF topics > 0 THEN
      INSERT INTO {schema}.paxtor_changes VALUES (c, last, topics, events);
    END IF;
    IF flushes THEN
      IF deferred > 0 THEN
        DELETE FROM {schema}.paxtor_changes t WHERE cluster = ~c AND revision = deferred AND t.events = keys[1:1];
        IF NOT FOUND THEN
          RAISE SQLSTATE 'PX003' USING MESSAGE = 'A release may be lost: the server has restarted.';
        END IF;
      END IF;
      COMMIT;
      RETURN;
    END IF;
    pending := last;
  ELSIF writes AND current_setting('synchronous_standby_names') <> '' THEN
    -- A commit whose wait for the standby was cancelled is visible. Its retry finds it and changes nothing, and only a
    -- commit that writes waits for the standby.
    pending := -pg_current_xact_id()::text::bigint;
  END IF;

  -- The lock ends before the flush, which the writers of all nodes then share.
  IF pending IS NOT NULL THEN
    INSERT INTO {schema}.paxtor_changes VALUES (~c, pending, 0, CASE WHEN answers_early THEN keys[1:1] ELSE '{}' END);
    SET LOCAL synchronous_commit = off;
  END IF;
  IF answers_early THEN
    numbers := numbers || pending;
    COMMIT;
    RETURN;
  END IF;
  COMMIT;
  SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  IF current_setting('paxtor.configured', true) IS DISTINCT FROM 'on' THEN
    PERFORM {schema}.paxtor_configure(true);
  END IF;
  deferred := nullif(greatest(deferred, 0), 0);
  IF pending IS NULL AND deferred IS NULL THEN
    done := began = known OR {schema}.paxtor_holds(c, NULL, NULL, -1, 0, began, NULL);
  ELSE
    SET LOCAL lock_timeout = 0;
    BEGIN
      DELETE FROM {schema}.paxtor_changes t
        WHERE cluster = ~c AND revision IN (pending, deferred) AND (revision = pending OR t.events = keys[1:1]);
      GET DIAGNOSTICS n = ROW_COUNT;
      IF n < num_nonnulls(pending, deferred) THEN
        RAISE 'the server has restarted, or another program has changed paxtor_changes';
      END IF;
    EXCEPTION WHEN OTHERS THEN -- Nodes take most errors for proof that nothing was committed.
      RAISE SQLSTATE 'PX003' USING MESSAGE = 'A write may not be durable: ' || SQLERRM;
    END;
  END IF;
  COMMIT;
END $$;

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
