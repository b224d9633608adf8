SET check_function_bodies = false;

CREATE SCHEMA paxtor;

CREATE PROCEDURE paxtor.paxtor_commit(IN c bigint, IN known bigint, IN writes boolean, IN answer_limit integer, IN hint text, IN kinds integer[], IN modes integer[], IN jumps integer[], IN args bigint[], IN keys bytea[], IN stops bytea[], IN vals bytea[], INOUT numbers bigint[], INOUT items bytea[])
    LANGUAGE plpgsql
    AS $$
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
  successors bytea;
  pending bigint;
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
    LOCK "paxtor".paxtor_head, "paxtor".paxtor_kv IN ACCESS SHARE MODE; -- before the snapshot is taken
  ELSIF current_setting('transaction_isolation') <> 'read committed' THEN
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  END IF;
  IF current_setting('paxtor.configured', true) IS DISTINCT FROM 'on' THEN
    PERFORM "paxtor".paxtor_configure(true);
  END IF;
  IF writes THEN
    done := "paxtor".paxtor_lock(c);
  END IF;
  SELECT t.revision, t.compacted, t.ctid INTO began, forgotten, head FROM "paxtor".paxtor_head t
    WHERE t.cluster BETWEEN c AND c AND "paxtor".paxtor_is_current(t, t.xmin, t.tableoid, known)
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
          PERFORM FROM "paxtor".paxtor_leases WHERE cluster = c AND id = args[i] AND ttl > 0;
          done := FOUND;
          live := CASE WHEN done THEN args[i] ELSE 0 END;
        END IF;
      ELSIF kind = 3 THEN -- RevisionIs
        k := "paxtor".paxtor_index_key(keys[i]);
        SELECT created, modified INTO n, m FROM "paxtor".paxtor_kv WHERE cluster = c AND key = k;
        done := coalesce(CASE modes[i] WHEN 1 THEN n ELSE m END, 0) = args[i];
      ELSIF kind = 4 THEN -- IsEmpty
        PERFORM FROM "paxtor".paxtor_kv WHERE cluster = c AND key >= keys[i] AND key < stops[i] LIMIT 1;
        done := NOT FOUND;
      ELSE -- Holds
        done := "paxtor".paxtor_holds(c, keys[i], stops[i], modes[i] & 7, modes[i] >> 3, args[i], vals[i]);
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
      INSERT INTO "paxtor".paxtor_kv VALUES (c, last + 1, last + 1, 1, args[i], keys[i], NULL, vals[i]);
      changed := true;
      IF modes[i] > 0 THEN
        events := events || "paxtor".paxtor_item(keys[i], vals[i], last + 1, last + 1, 1, args[i]);
        topics := topics | modes[i];
      END IF;

    ELSIF kind = 7 THEN -- DeleteKey
      k := "paxtor".paxtor_index_key(keys[i]);
      DELETE FROM "paxtor".paxtor_kv WHERE cluster = c AND key = k;
      IF FOUND THEN
        changed := true;
        numbers[i] := 1;
        IF modes[i] > 0 THEN
          events := events || "paxtor".paxtor_item(keys[i], '', 0, last + 1, 0, 0);
          topics := topics | modes[i];
          IF modes[i] = 1 THEN
            released := released || keys[i];
          END IF;
        END IF;
      END IF;

    ELSIF kind <= 11 THEN -- reads
      IF room < 0 THEN
        item := NULL;
      ELSIF kind = 8 THEN -- GetNewest
        SELECT * INTO e FROM "paxtor".paxtor_kv
          WHERE cluster = c AND key >= keys[i] AND key < stops[i] AND created <= args[i] ORDER BY created DESC LIMIT 1;
        item := NULL;
        IF FOUND THEN
          item := "paxtor".paxtor_item(coalesce(e.long_key, e.key), e.value, e.created, e.modified, e.version, e.lease);
        END IF;
      ELSIF kind = 9 THEN -- GetOldest
        SELECT "paxtor".paxtor_item(coalesce(long_key, key), value, created, modified, version, lease) INTO item
          FROM (SELECT * FROM "paxtor".paxtor_kv
            WHERE cluster = c AND key >= keys[i] AND key < stops[i] AND created <= args[i]
            ORDER BY created LIMIT 1) oldest;
      ELSIF kind = 10 THEN -- GetKey
        k := "paxtor".paxtor_index_key(keys[i]);
        SELECT "paxtor".paxtor_item(keys[i], value, created, modified, version, lease) INTO item
          FROM "paxtor".paxtor_kv WHERE cluster = c AND key = k;
      ELSE -- GetRange
        item := "paxtor".paxtor_get(
          c, keys[i], stops[i], modes[i] & 7, modes[i] & 8 > 0, jumps[i], args[i], modes[i] >> 4, room);
      END IF;
      IF item IS NOT NULL THEN
        items[i] := item;
        room := room - length(item);
      END IF;

    ELSIF kind = 17 THEN -- EnterAll: see LockRun.cs
      j := jumps[i];
      SELECT array_agg(newest.item), bool_or((newest.item IS NOT NULL OR u.stop IS NULL) AND (
          SELECT true FROM "paxtor".paxtor_kv t WHERE t.cluster = c AND t.key = u.key))
        INTO read, done
        FROM unnest(keys[i:j], stops[i:j]) u (key, stop) LEFT JOIN LATERAL (
          SELECT "paxtor".paxtor_item(coalesce(long_key, key), value, created, modified, version, lease) AS item
          FROM (SELECT * FROM "paxtor".paxtor_kv t
            WHERE t.cluster = c AND t.key >= substr(u.key, 1, length(u.key) - 16) AND t.key < u.stop
            ORDER BY t.created DESC LIMIT 1) entry OFFSET 0) newest ON true;
      EXIT WHEN done;
      items[i:j] := read;
      WITH entered AS (
        INSERT INTO "paxtor".paxtor_kv
          SELECT c, last + u.n, last + u.n, 1, args[i], u.key, NULL, u.value
          FROM unnest(keys[i:j], vals[i:j]) WITH ORDINALITY u (key, value, n)
          RETURNING "paxtor".paxtor_item(key, value, created, created, 1, lease) AS event)
      SELECT string_agg(event, '') INTO item FROM entered;
      events := events || item;
      topics := topics | 1;
      numbers[i] := last;
      last := last + j - i + 1;
      i := j;

    ELSIF kind = 18 THEN -- LeaveAll
      j := jumps[i];
      SELECT array_agg((SELECT t.ctid FROM "paxtor".paxtor_kv t WHERE t.cluster = c AND t.key = u.key)),
          string_agg("paxtor".paxtor_item(u.key, '', 0, last + u.n, 0, 0), '')
        INTO places, item FROM unnest(keys[i:j]) WITH ORDINALITY u (key, n);
      EXIT WHEN array_position(places, NULL) > 0;
      DELETE FROM "paxtor".paxtor_kv WHERE ctid = ANY (places);
      released := released || keys[i:j];
      events := events || item;
      topics := topics | 1;
      numbers[i] := last;
      last := last + j - i + 1;
      i := j;

    ELSIF kind = 12 THEN -- Put
      INSERT INTO "paxtor".paxtor_kv AS t
        VALUES (c, last + 1, last + 1, 1, args[i], "paxtor".paxtor_index_key(keys[i]),
          CASE WHEN length(keys[i]) > 2000 THEN keys[i] END, vals[i])
        ON CONFLICT (cluster, key) DO UPDATE
        SET modified = excluded.modified, version = t.version + 1, lease = excluded.lease, value = excluded.value
        RETURNING t.created, t.version INTO n, m;
      changed := true;
      IF modes[i] > 0 THEN
        events := events || "paxtor".paxtor_item(keys[i], vals[i], n, last + 1, m, args[i]);
        topics := topics | modes[i];
      END IF;

    ELSIF kind = 13 THEN -- Count
      SELECT count(*) INTO n FROM "paxtor".paxtor_range(c, keys[i], stops[i]);
      numbers[i] := n;

    ELSIF kind = 14 THEN -- DeleteRange
      WITH gone AS (
        DELETE FROM "paxtor".paxtor_kv
          WHERE cluster = c AND key >= "paxtor".paxtor_low(keys[i]) AND key < "paxtor".paxtor_high(stops[i])
            AND coalesce(long_key, key) >= keys[i] AND coalesce(long_key, key) < stops[i]
          RETURNING coalesce(long_key, key) AS key)
      SELECT count(*), string_agg("paxtor".paxtor_item(key, '', 0, last + 1, 0, 0), '' ORDER BY key)
          FILTER (WHERE "paxtor".paxtor_is_watched(key))
        INTO n, item FROM gone;
      changed := changed OR n > 0;
      numbers[i] := n;
      IF item IS NOT NULL THEN
        events := events || item;
        topics := 7;
      END IF;

    ELSIF kind = 15 THEN -- Grant
      UPDATE "paxtor".paxtor_leases SET ttl = greatest(ttl, jumps[i]) WHERE cluster = c AND id = 0;
      IF FOUND THEN
        numbers[i] := 2;
      ELSE
        INSERT INTO "paxtor".paxtor_leases
          VALUES (c, args[i], pg_current_xact_id()::text::bigint, clock_timestamp(), jumps[i]) ON CONFLICT DO NOTHING;
        numbers[i] := FOUND::integer;
      END IF;
      flushes := true;
      longest := greatest(longest, CASE WHEN jumps[i] <= 3600 THEN jumps[i] END);

    ELSE -- Revoke, if the lease is at the given renewal. The oldest key, that of the session, goes last.
      UPDATE "paxtor".paxtor_leases SET ttl = 0
        WHERE cluster = c AND id = args[i]
          AND (vals[i] IS NULL OR ttl = 0 OR int8send(renewal) || int4send(ttl) = vals[i]);
      IF FOUND THEN
        live := 0;
        flushes := true;
        WITH gone AS (
          DELETE FROM "paxtor".paxtor_kv WHERE ctid = ANY (ARRAY(
              SELECT ctid FROM "paxtor".paxtor_kv WHERE lease = args[i] AND lease <> 0 AND cluster + 0 = c
              ORDER BY created DESC LIMIT 5000))
            RETURNING coalesce(long_key, key) AS key)
        SELECT count(*), string_agg("paxtor".paxtor_item(key, '', 0, last + 1, 0, 0), '' ORDER BY key)
            FILTER (WHERE "paxtor".paxtor_is_watched(key))
          INTO n, item FROM gone;
        changed := n > 0;
        room := room - n * (answer_limit / 5000 + 1);
        numbers[i] := 2;
        IF n < 5000 THEN
          DELETE FROM "paxtor".paxtor_leases WHERE cluster = c AND id = args[i];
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
      DELETE FROM "paxtor".paxtor_changes WHERE cluster = c AND revision > forgotten AND revision <= last - 50000;
      forgotten := last - 50000;
    END IF;
    UPDATE "paxtor".paxtor_head
      SET revision = last, compacted = forgotten, longest_ttl = greatest(longest_ttl, longest),
        writer = pg_current_xact_id()::xid
      WHERE ctid = head;
    IF NOT FOUND THEN
      RAISE serialization_failure USING MESSAGE = 'Another program has changed paxtor_head.';
    END IF;
    -- Names the first entry of each queue that a release has left, in an event without a revision.
    IF hint = '' THEN
      NULL; -- No waiter watches any of the keys.
    ELSIF cardinality(released) = 1 THEN -- The statement for several takes longer to start.
      k := substr(released[1], 1, length(released[1]) - 16);
      SELECT min(created) INTO n FROM "paxtor".paxtor_kv
        WHERE cluster = c AND key > substr(k, 1, 2000) AND key < substr(k, 1, 2000) || decode(repeat('ff', 49), 'hex');
      IF n IS NOT NULL THEN
        successors := "paxtor".paxtor_item(k, '', n, 0, 0, 0);
      END IF;
    ELSIF cardinality(released) > 1 THEN
      SELECT string_agg("paxtor".paxtor_item(q, '', first, 0, 0, 0), '') INTO successors
        FROM (SELECT DISTINCT substr(r, 1, length(r) - 16) FROM unnest(released) r) queues (q), LATERAL (
          SELECT min(created) AS first FROM "paxtor".paxtor_kv
          WHERE cluster = c AND key > substr(q, 1, 2000)
            AND key < substr(q, 1, 2000) || decode(repeat('ff', 49), 'hex')) f;
    END IF;
    -- A notification wakes every listener of the database, so a release sends one only if its queue has more entries.
    IF successors IS NOT NULL OR topics >= 4 THEN
      events := events || coalesce(successors, '');
      done := pg_notify('paxtor_' || to_hex(c), last || ' ' || topics || ' ' || hint) IS NULL;
    ELSE
      -- No other node has written since this one last looked, so probably none waits for the lock.
      flushes := flushes OR began = known;
    END IF;
    IF topics > 0 THEN
      INSERT INTO "paxtor".paxtor_changes VALUES (c, last, topics, events);
    END IF;
    IF flushes THEN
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
    INSERT INTO "paxtor".paxtor_changes VALUES (~c, pending, 0, '{}');
    SET LOCAL synchronous_commit = off;
  END IF;
  COMMIT;
  SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  IF current_setting('paxtor.configured', true) IS DISTINCT FROM 'on' THEN
    PERFORM "paxtor".paxtor_configure(true);
  END IF;
  IF pending IS NULL THEN
    done := began = known OR "paxtor".paxtor_holds(c, NULL, NULL, -1, 0, began, NULL);
  ELSE
    SET LOCAL lock_timeout = 0;
    BEGIN
      DELETE FROM "paxtor".paxtor_changes WHERE cluster = ~c AND revision = pending;
      IF NOT FOUND THEN
        RAISE 'another program has changed paxtor_changes';
      END IF;
    EXCEPTION WHEN OTHERS THEN -- Nodes take most errors for proof that nothing was committed.
      RAISE SQLSTATE 'PX003' USING MESSAGE = 'A write may not be durable: ' || SQLERRM;
    END;
  END IF;
  COMMIT;
END $$;

CREATE FUNCTION paxtor.paxtor_configure(briefly boolean) RETURNS void
    LANGUAGE plpgsql
    AS $$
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

CREATE FUNCTION paxtor.paxtor_get(c bigint, first bytea, stop bytea, sort integer, descending boolean, top integer, upto bigint, omit_over integer, room bigint) RETURNS bytea
    LANGUAGE plpgsql
    AS $$
DECLARE
  edge bytea;
BEGIN
  -- A page reads no further in the index than it must.
  IF sort = 0 AND top > 0 AND NOT descending THEN
    SELECT id INTO edge FROM "paxtor".paxtor_range(c, first, stop) WHERE created <= upto ORDER BY id OFFSET top LIMIT 1;
    stop := CASE WHEN length(edge) > 2000
      THEN least(stop, substr(edge, 1, 2000) || decode(repeat('ff', 2097), 'hex')) ELSE coalesce(edge, stop) END;
  END IF;
  RETURN (
    SELECT string_agg("paxtor".paxtor_item(key, value, created, modified, version, lease), '' ORDER BY through)
      FILTER (WHERE through - size <= room)
    FROM (
      SELECT *, sum(size) OVER (ROWS UNBOUNDED PRECEDING) AS through
      FROM (
        SELECT key, created, modified, version, lease,
          CASE WHEN length(value) > omit_over THEN '' ELSE value END AS value,
          40 + length(key) + CASE WHEN length(value) > omit_over THEN 0 ELSE length(value) END AS size
        FROM "paxtor".paxtor_range(c, first, stop) r WHERE created <= upto
        ORDER BY CASE WHEN descending THEN -1 ELSE 1 END
            * CASE sort WHEN 1 THEN version WHEN 2 THEN created WHEN 3 THEN modified END,
          CASE WHEN descending THEN NULL WHEN sort = 4 THEN r.value ELSE key END,
          CASE WHEN NOT descending THEN NULL WHEN sort = 4 THEN r.value ELSE key END DESC
        LIMIT nullif(top, 0)) sorted) measured);
END $$;

CREATE FUNCTION paxtor.paxtor_high(key bytea) RETURNS bytea
    LANGUAGE sql IMMUTABLE
    AS $$
  SELECT CASE WHEN length(key) > 2000 THEN substr(key, 1, 2000) || decode(repeat('ff', 33), 'hex') ELSE key END
$$;

CREATE FUNCTION paxtor.paxtor_history() RETURNS text
    LANGUAGE plpgsql
    AS $$
BEGIN
  RETURN (SELECT system_identifier FROM pg_control_system()) || '/' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8);
EXCEPTION WHEN OTHERS THEN -- Managed services hide these functions in different ways.
  RETURN NULL; -- Then every restart counts as another history.
END $$;

CREATE FUNCTION paxtor.paxtor_holds(c bigint, first bytea, stop bytea, target integer, op integer, number bigint, operand bytea) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
BEGIN
  IF target = -1 THEN
    PERFORM FROM "paxtor".paxtor_changes WHERE cluster = ~c AND revision = number;
    IF NOT FOUND THEN
      RETURN true;
    ELSIF current_setting('paxtor.configured', true) IS DISTINCT FROM 'on' THEN
      PERFORM "paxtor".paxtor_configure(true);
    END IF;
    BEGIN
      -- Waits for the writer. If that has not begun to delete the row, locking it makes this commit flush the log.
      PERFORM FROM "paxtor".paxtor_changes WHERE cluster = ~c AND revision = number FOR KEY SHARE;
      IF FOUND THEN
        RAISE SQLSTATE 'PX004'; -- Unlocks it, since the client of a poll can stall before the commit.
      END IF;
    EXCEPTION
      WHEN SQLSTATE 'PX004' OR serialization_failure THEN NULL; -- The second says that the writer has committed.
      WHEN insufficient_privilege THEN PERFORM pg_logical_emit_message(true, 'paxtor', ''); -- needs no right to write
    END;
    RETURN true;
  END IF;
  RETURN coalesce(
    (SELECT bool_and(CASE op WHEN 0 THEN sign = 0 WHEN 1 THEN sign > 0 WHEN 2 THEN sign < 0 ELSE sign <> 0 END)
      FROM (
        SELECT CASE WHEN target = 3 THEN byteacmp(value, operand) ELSE btint8cmp(
            CASE target WHEN 0 THEN version WHEN 1 THEN created WHEN 2 THEN modified ELSE lease END, number) END
        FROM "paxtor".paxtor_range(c, first, stop) OFFSET 0) s (sign)),
    target <> 3 AND CASE op WHEN 0 THEN 0 = number WHEN 1 THEN 0 > number WHEN 2 THEN 0 < number ELSE 0 <> number END);
END $$;

CREATE FUNCTION paxtor.paxtor_index_key(key bytea) RETURNS bytea
    LANGUAGE sql IMMUTABLE
    AS $$
  SELECT CASE WHEN length(key) > 2000 THEN substr(key, 1, 2000) || sha256(key) ELSE key END
$$;

CREATE TABLE paxtor.paxtor_head (
    cluster bigint NOT NULL,
    name text NOT NULL,
    revision bigint NOT NULL,
    compacted bigint NOT NULL,
    gap_from bigint NOT NULL,
    gap_to bigint NOT NULL,
    longest_ttl integer NOT NULL,
    history text,
    started timestamp with time zone NOT NULL,
    home oid NOT NULL,
    writer xid NOT NULL
)
WITH (fillfactor='10', vacuum_truncate=off);

CREATE FUNCTION paxtor.paxtor_is_current(h paxtor.paxtor_head, writer xid, home oid, known bigint) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
  SELECT h.started = pg_postmaster_start_time() AND h.writer = writer AND h.home = home
    AND known <= h.revision AND (known <= h.gap_from OR known >= h.gap_to)
$$;

CREATE FUNCTION paxtor.paxtor_is_watched(key bytea) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    AS $$
  SELECT substr(key, 1, 13) <> 'paxtor/state/'::bytea AND substr(key, 1, 12) <> 'paxtor/wake/'::bytea
$$;

CREATE FUNCTION paxtor.paxtor_item(key bytea, value bytea, created bigint, modified bigint, version bigint, lease bigint) RETURNS bytea
    LANGUAGE sql IMMUTABLE
    AS $$
  SELECT int8send(created) || int8send(modified) || int8send(version) || int8send(lease)
    || int4send(length(key)) || int4send(length(value)) || key || value
$$;

CREATE FUNCTION paxtor.paxtor_lock(c bigint) RETURNS boolean
    LANGUAGE sql
    AS $$
  SELECT pg_advisory_xact_lock(c # '"paxtor".paxtor_head'::regclass::bigint) IS NULL
$$;

CREATE FUNCTION paxtor.paxtor_low(key bytea) RETURNS bytea
    LANGUAGE sql IMMUTABLE
    AS $$
  SELECT substr(key, 1, 2000)
$$;

CREATE PROCEDURE paxtor.paxtor_open(IN c bigint, IN cluster_name text, IN known bigint, INOUT outcome text)
    LANGUAGE plpgsql
    AS $$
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
  PERFORM FROM "paxtor".paxtor_head t
    WHERE t.cluster = c AND "paxtor".paxtor_is_current(t, t.xmin, t.tableoid, known);
  IF FOUND THEN
    RETURN;
  END IF;

  -- A restore makes the indexes after it has loaded all rows.
  IF to_regclass('"paxtor".paxtor_head_pkey') IS NULL OR to_regclass('"paxtor".paxtor_kv_pkey') IS NULL
    OR to_regclass('"paxtor".paxtor_kv_lease') IS NULL OR to_regclass('"paxtor".paxtor_leases_pkey') IS NULL
    OR to_regclass('"paxtor".paxtor_changes_pkey') IS NULL THEN
    RAISE SQLSTATE 'PX002' USING MESSAGE = 'An index of Paxtor''s tables is missing.';
  END IF;
  PERFORM "paxtor".paxtor_configure(true);
  done := "paxtor".paxtor_lock(c);
  here := "paxtor".paxtor_history();
  clock := extract(epoch FROM clock_timestamp() - timestamptz '2020-01-01 00:00:00+00') * 1000000;
  INSERT INTO "paxtor".paxtor_head
    VALUES (c, cluster_name, greatest(clock, 1), greatest(clock, 1), 0, greatest(clock, 1), 0, here,
      pg_postmaster_start_time(), '"paxtor".paxtor_head'::regclass, pg_current_xact_id()::xid)
    ON CONFLICT DO NOTHING;
  IF FOUND THEN
    outcome := 'created';
  END IF;
  SELECT t.*, t.writer = t.xmin AND t.home = t.tableoid AS is_original,
      "paxtor".paxtor_is_current(t, t.xmin, t.tableoid, known) AS is_current
    INTO STRICT h FROM "paxtor".paxtor_head t WHERE t.cluster = c;
  IF NOT h.is_current THEN
    cause := CASE
      WHEN NOT h.is_original THEN 'its tables were restored or copied'
      WHEN known > h.revision OR known > h.gap_from AND known < h.gap_to THEN 'it lacks commits that this node has seen'
      WHEN h.history <> here THEN 'a standby was promoted, or a backup was recovered'
      WHEN h.history IS NULL OR here IS NULL THEN 'the server has restarted, and does not tell whether it is the same'
    END;
    DELETE FROM "paxtor".paxtor_changes WHERE cluster = ~c;
    -- Also after a restart, since a restored disk looks like one.
    jumped := greatest(h.revision, known);
    jumped := CASE WHEN clock >= jumped THEN clock + 1 ELSE jumped + (1::bigint << 32) END;
    IF cause IS NULL THEN
      outcome := 'restarted';
      h.gap_from := h.revision;
      UPDATE "paxtor".paxtor_leases SET renewal = jumped WHERE cluster = c;
    ELSE
      outcome := cause;
      h.gap_from := jumped;
      h.compacted := jumped;
      DELETE FROM "paxtor".paxtor_kv WHERE cluster = c AND lease <> 0;
      DELETE FROM "paxtor".paxtor_changes WHERE cluster = c;
      WITH ended AS (DELETE FROM "paxtor".paxtor_leases WHERE cluster = c RETURNING ttl)
        SELECT greatest(max(ttl), coalesce(nullif(h.longest_ttl, 0), 10)) INTO hold FROM ended;
      INSERT INTO "paxtor".paxtor_leases VALUES (c, 0, jumped, clock_timestamp(), hold);
    END IF;
    UPDATE "paxtor".paxtor_head
      SET revision = jumped, compacted = h.compacted, gap_from = h.gap_from, gap_to = jumped, history = here,
        started = pg_postmaster_start_time(), home = tableoid, writer = pg_current_xact_id()::xid
      WHERE cluster = c;
  END IF;
  COMMIT;
END $$;

CREATE FUNCTION paxtor.paxtor_poll(c bigint, known bigint, first bigint, wanted integer, with_leases boolean) RETURNS TABLE(events bytea[], reached bigint, revision bigint, compacted bigint, leases bytea)
    LANGUAGE plpgsql STABLE
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
  bytes bigint := 0;
  size integer;
BEGIN
  SELECT t.revision, t.compacted INTO revision, compacted FROM "paxtor".paxtor_head t
    WHERE t.cluster BETWEEN c AND c AND "paxtor".paxtor_is_current(t, t.xmin, t.tableoid, known)
    ORDER BY t.cluster DESC;
  IF NOT FOUND THEN
    RAISE SQLSTATE 'PX001' USING MESSAGE = 'Paxtor must check the history of this database.';
  END IF;
  IF first <= revision THEN
    FOR events, reached, size IN
      SELECT t.events, t.revision, pg_column_size(t.events) FROM "paxtor".paxtor_changes t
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
      INTO leases FROM "paxtor".paxtor_leases WHERE cluster = c;
  END IF;
  IF revision = known OR "paxtor".paxtor_holds(c, NULL, NULL, -1, 0, revision, NULL) THEN
    RETURN NEXT;
  END IF;
END $$;

CREATE FUNCTION paxtor.paxtor_range(c bigint, first bytea, stop bytea) RETURNS TABLE(id bytea, key bytea, value bytea, created bigint, modified bigint, version bigint, lease bigint)
    LANGUAGE sql STABLE
    AS $$
  SELECT k.key, coalesce(k.long_key, k.key), k.value, k.created, k.modified, k.version, k.lease
  FROM "paxtor".paxtor_kv k
  WHERE k.cluster = c AND k.key >= "paxtor".paxtor_low(first) AND k.key < "paxtor".paxtor_high(stop)
    AND coalesce(k.long_key, k.key) >= first AND coalesce(k.long_key, k.key) < stop
$$;

CREATE PROCEDURE paxtor.paxtor_renew(IN c bigint, IN known bigint, IN lease bigint, INOUT seconds integer)
    LANGUAGE plpgsql
    AS $$
BEGIN
  IF current_setting('transaction_isolation') <> 'read committed' THEN
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  END IF;
  IF current_setting('paxtor.configured', true) IS DISTINCT FROM 'on' THEN
    PERFORM "paxtor".paxtor_configure(true);
  END IF;
  PERFORM FROM "paxtor".paxtor_head t
    WHERE t.cluster BETWEEN c AND c AND "paxtor".paxtor_is_current(t, t.xmin, t.tableoid, known)
    ORDER BY t.cluster DESC LIMIT 1;
  IF NOT FOUND THEN
    RAISE SQLSTATE 'PX001' USING MESSAGE = 'Paxtor must check the history of this database.';
  END IF;
  UPDATE "paxtor".paxtor_leases SET renewal = pg_current_xact_id()::text::bigint, renewed_at = clock_timestamp()
    WHERE cluster = c AND id = lease AND ttl > 0 RETURNING ttl INTO seconds;
  COMMIT;
END $$;

CREATE TABLE paxtor.paxtor_changes (
    cluster bigint NOT NULL,
    revision bigint NOT NULL,
    topics integer NOT NULL,
    events bytea[] NOT NULL
)
WITH (toast_tuple_target='8160', vacuum_truncate=off, vacuum_index_cleanup='on');
ALTER TABLE ONLY paxtor.paxtor_changes ALTER COLUMN events SET STORAGE EXTERNAL;

CREATE TABLE paxtor.paxtor_kv (
    cluster bigint NOT NULL,
    created bigint NOT NULL,
    modified bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    key bytea NOT NULL,
    long_key bytea,
    value bytea NOT NULL
)
WITH (fillfactor='80', vacuum_truncate=off, vacuum_index_cleanup='on', autovacuum_vacuum_scale_factor='0.02');

CREATE TABLE paxtor.paxtor_leases (
    cluster bigint NOT NULL,
    id bigint NOT NULL,
    renewal bigint NOT NULL,
    renewed_at timestamp with time zone NOT NULL,
    ttl integer NOT NULL
)
WITH (fillfactor='50', vacuum_truncate=off);

INSERT INTO paxtor.paxtor_changes VALUES
	(915967992127975549, 220968354023388, 4, '{"\\x0000c8f8343f87dc0000c8f8343f87dc0000000000000001657ac804e52a920300000020000000e1706178746f722f73657373696f6e732f363537616338303465353261393230330a0e686f7374403132372e302e302e311090d5868dc9e8a2031a0f3132372e302e302e313a33343432312228f3dbd4ee2de6660754cfee325c1fa5682a267d6a4cbc0e77bdf7aff2b765278639391b3b3490ece8520f0954cfee325c1fa5681a043c18b84a521509f3dbd4ee2de6660710021a0832c59615598adc52521309bdf7aff2b76527861a0801000000c4f3ee215221092a267d6a4cbc0e7710031a1401000000559d240b80a22143f1f920bc9df547e3522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0","\\x"}'),
	(915967992127975549, 220968354023389, 4, '{"\\x0000c8f8343f87dd0000c8f8343f87dd0000000000000001657ac804e52a92030000001a00000030706178746f722f6e616d65732f702f636c61696d2f07036164610a1b0a0e686f7374403132372e302e302e311090d5868dc9e8a2031801120a677265657465722e763118e7d29189ad34","\\x0000c8f8343f87dd0000c8f8343f87dd00000000000000010000000000000000000000190000001d706178746f722f6e616d65732f702f737065632f07036164610a0a677265657465722e763112090a0568656c6c6f1000180120e0d403","\\x"}'),
	(915967992127975549, 220968354023390, 2, '{"\\x0000c8f8343f87de0000c8f8343f87de0000000000000001657ac804e52a92030000001f0000002e706178746f722f6e616d65732f742f0f020707636172742e763107036164610a1c0a0e686f7374403132372e302e302e311090d5868dc9e8a2031881081207636172742e763118ecd29189ad34"}'),
	(915967992127975549, 220968354023395, 4, '{"\\x0000c8f8343f87e30000c8f8343f87e30000000000000001657ac804e52a92030000001800000030706178746f722f6e616d65732f702f636c61696d2f0301d60a1b0a0e686f7374403132372e302e302e311090d5868dc9e8a2031803120a677265657465722e763118f3d29189ad34","\\x0000c8f8343f87e30000c8f8343f87e300000000000000010000000000000000000000170000001b706178746f722f6e616d65732f702f737065632f0301d60a0a677265657465722e763112090a0568656c6c6f100420b0e403","\\x"}'),
	(915967992127975549, 220968354023396, 2, '{"\\x0000c8f8343f87e40000c8f8343f87e40000000000000001657ac804e52a92030000001d0000002d706178746f722f6e616d65732f742f0f020707636172742e76310301d60a1b0a0e686f7374403132372e302e302e311090d5868dc9e8a20318051207636172742e763118f5d29189ad34"}'),
	(915967992127975549, 220968354023398, 2, '{"\\x0000c8f8343f87e60000c8f8343f87e60000000000000001657ac804e52a9203000000230000002d706178746f722f6e616d65732f742f0f020707636172742e7631070764656c657465640a1b0a0e686f7374403132372e302e302e311090d5868dc9e8a20318071207636172742e763118f7d29189ad34"}'),
	(915967992127975549, 220968354023400, 2, '{"\\x0000c8f8343f87e80000c8f8343f87e80000000000000001657ac804e52a9203000000230000002d706178746f722f6e616d65732f742f0f020707636172742e763107076368616e6765640a1b0a0e686f7374403132372e302e302e311090d5868dc9e8a20318091207636172742e763118f9d29189ad34"}'),
	(915967992127975549, 220968354023402, 4, '{"\\x0000c8f8343f87ea0000c8f8343f87ea0000000000000001657ac804e52a92030000002200000031706178746f722f6e616d65732f702f636c61696d2f0f02070668616d6c657403010c0a1c0a0e686f7374403132372e302e302e311090d5868dc9e8a203188308120a677265657465722e763118fad29189ad34","\\x0000c8f8343f87ea0000c8f8343f87ea00000000000000010000000000000000000000210000001b706178746f722f6e616d65732f702f737065632f0f02070668616d6c657403010c0a0a677265657465722e763112090a0568656c6c6f100220c8dc03","\\x"}'),
	(915967992127975549, 220968354023403, 2, '{"\\x0000c8f8343f87eb0000c8f8343f87eb0000000000000001657ac804e52a9203000000270000002d706178746f722f6e616d65732f742f0f020707636172742e76310f02070668616d6c657403010c0a1b0a0e686f7374403132372e302e302e311090d5868dc9e8a203180b1207636172742e763118fcd29189ad34"}'),
	(915967992127975549, 220968354023410, 2, '{"\\x0000c8f8343f87f20000c8f8343f87f20000000000000001657ac804e52a9203000000160000002f706178746f722f6e616d65732f742f0705616c61726d0a1c0a0e686f7374403132372e302e302e311090d5868dc9e8a2031885081208616c61726d2e76311885d39189ad34"}'),
	(915967992127975549, 220968354023413, 2, '{"\\x00000000000000000000c8f8343f87f5000000000000000000000000000000000000001600000000706178746f722f6e616d65732f742f0705616c61726d"}'),
	(915967992127975549, 220968354023414, 4, '{"\\x0000c8f8343f87f60000c8f8343f87f6000000000000000158987335fac125ab0000002000000021706178746f722f73657373696f6e732f353839383733333566616331323561620a16506178746f722e436c692d613966623631373240766d10f780b38dc9e8a203","\\x"}'),
	(915967992127975549, 220968354023415, 4, '{"\\x0000c8f8343f87f60000c8f8343f87f7000000000000000258987335fac125ab0000002000000023706178746f722f73657373696f6e732f353839383733333566616331323561620a16506178746f722e436c692d613966623631373240766d10f780b38dc9e8a2034001","\\x"}'),
	(915967992127975549, 220968354023416, 7, '{"\\x00000000000000000000c8f8343f87f8000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f35383938373333356661633132356162","\\x"}'),
	(915967992127975549, 220968354023417, 4, '{"\\x0000c8f8343f87f90000c8f8343f87f900000000000000012cbc2aa6a16b0f6b000000200000002c706178746f722f73657373696f6e732f326362633261613661313662306636620a1072756e6e6572403132372e302e302e3110dfbaf68dc9e8a2031a0f3132372e302e302e313a3334343232","\\x"}'),
	(915967992127975549, 220968354023421, 1, '{"\\x0000c8f8343f87fa0000c8f8343f87fa00000000000000012cbc2aa6a16b0f6b0000002800000052706178746f722f6c6f636b732f07096578686175737465642cbc2aa6a16b0f6b00000000000000010a1072756e6e6572403132372e302e302e3110dfbaf68dc9e8a2031802209edf9189ad3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b4661696c696e670000c8f8343f87fb0000c8f8343f87fb00000000000000012cbc2aa6a16b0f6b0000002700000052706178746f722f6c6f636b732f07087265747279696e672cbc2aa6a16b0f6b00000000000000020a1072756e6e6572403132372e302e302e3110dfbaf68dc9e8a2031804209edf9189ad3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b4661696c696e670000c8f8343f87fc0000c8f8343f87fc00000000000000012cbc2aa6a16b0f6b0000002a00000052706178746f722f6c6f636b732f070b696e7465727275707465642cbc2aa6a16b0f6b00000000000000030a1072756e6e6572403132372e302e302e3110dfbaf68dc9e8a2031806209edf9189ad3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b456e646c6573730000c8f8343f87fd0000c8f8343f87fd00000000000000012cbc2aa6a16b0f6b0000002500000055706178746f722f6c6f636b732f07067061757365642cbc2aa6a16b0f6b00000000000000040a1072756e6e6572403132372e302e302e3110dfbaf68dc9e8a2031808209edf9189ad3460016a2d466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b53756363656564696e67"}'),
	(915967992127975549, 220968354023442, 1, '{"\\x00000000000000000000c8f8343f8811000000000000000000000000000000000000002700000000706178746f722f6c6f636b732f07087265747279696e672cbc2aa6a16b0f6b0000000000000002","\\x00000000000000000000c8f8343f8812000000000000000000000000000000000000002800000000706178746f722f6c6f636b732f07096578686175737465642cbc2aa6a16b0f6b0000000000000001"}'),
	(915967992127975549, 220968354023444, 1, '{"\\x0000c8f8343f88130000c8f8343f881300000000000000012cbc2aa6a16b0f6b0000002700000052706178746f722f6c6f636b732f07087265747279696e672cbc2aa6a16b0f6b00000000000000050a1072756e6e6572403132372e302e302e3110dfbaf68dc9e8a203180a20b7df9189ad3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b4661696c696e67","\\x0000c8f8343f88140000c8f8343f881400000000000000012cbc2aa6a16b0f6b0000002800000052706178746f722f6c6f636b732f07096578686175737465642cbc2aa6a16b0f6b00000000000000060a1072756e6e6572403132372e302e302e3110dfbaf68dc9e8a203180c20b7df9189ad3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b4661696c696e67"}'),
	(915967992127975549, 220968354023449, 4, '{"\\x0000c8f8343f88190000c8f8343f8819000000000000000100000000000000000000001600000000706178746f722f6a6f62732f07087265747279696e67","\\x"}'),
	(915967992127975549, 220968354023452, 1, '{"\\x00000000000000000000c8f8343f881c000000000000000000000000000000000000002700000000706178746f722f6c6f636b732f07087265747279696e672cbc2aa6a16b0f6b0000000000000005"}'),
	(915967992127975549, 220968354023453, 1, '{"\\x0000c8f8343f881d0000c8f8343f881d00000000000000012cbc2aa6a16b0f6b0000002700000052706178746f722f6c6f636b732f07087265747279696e672cbc2aa6a16b0f6b00000000000000070a1072756e6e6572403132372e302e302e3110dfbaf68dc9e8a203180e20e6e09189ad3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b4661696c696e67"}'),
	(915967992127975549, 220968354023454, 4, '{"\\x0000c8f8343f88190000c8f8343f881e000000000000000200000000000000000000001600000000706178746f722f6a6f62732f07087265747279696e67","\\x"}'),
	(915967992127975549, 220968354023455, 4, '{"\\x0000c8f8343f88190000c8f8343f881f000000000000000300000000000000000000001600000000706178746f722f6a6f62732f07087265747279696e67","\\x"}'),
	(915967992127975549, 220968354023456, 4, '{"\\x0000c8f8343f88200000c8f8343f8820000000000000000100000000000000000000001400000000706178746f722f6a6f62732f0706706175736564","\\x"}'),
	(915967992127975549, 220968354023458, 1, '{"\\x00000000000000000000c8f8343f8822000000000000000000000000000000000000002a00000000706178746f722f6c6f636b732f070b696e7465727275707465642cbc2aa6a16b0f6b0000000000000003"}'),
	(915967992127975549, 220968354023459, 1, '{"\\x00000000000000000000c8f8343f8823000000000000000000000000000000000000002700000000706178746f722f6c6f636b732f07087265747279696e672cbc2aa6a16b0f6b0000000000000007"}'),
	(915967992127975549, 220968354023460, 1, '{"\\x00000000000000000000c8f8343f8824000000000000000000000000000000000000002800000000706178746f722f6c6f636b732f07096578686175737465642cbc2aa6a16b0f6b0000000000000006"}'),
	(915967992127975549, 220968354023461, 1, '{"\\x00000000000000000000c8f8343f8825000000000000000000000000000000000000002500000000706178746f722f6c6f636b732f07067061757365642cbc2aa6a16b0f6b0000000000000004"}'),
	(915967992127975549, 220968354023462, 4, '{"\\x0000c8f8343f87f90000c8f8343f882600000000000000022cbc2aa6a16b0f6b000000200000002e706178746f722f73657373696f6e732f326362633261613661313662306636620a1072756e6e6572403132372e302e302e3110dfbaf68dc9e8a2031a0f3132372e302e302e313a33343432324001","\\x"}'),
	(915967992127975549, 220968354023463, 7, '{"\\x00000000000000000000c8f8343f8827000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f32636263326161366131366230663662","\\x"}'),
	(915967992127975549, 220968354023464, 4, '{"\\x0000c8f8343f88200000c8f8343f8828000000000000000200000000000000000000001400000000706178746f722f6a6f62732f0706706175736564","\\x"}'),
	(915967992127975549, 220968354023472, 6, '{"\\x00000000000000000000c8f8343f8829000000000000000000000000000000000000001a00000000706178746f722f6e616d65732f702f636c61696d2f0703616461","\\x00000000000000000000c8f8343f882a000000000000000000000000000000000000001800000000706178746f722f6e616d65732f702f636c61696d2f0301d6","\\x00000000000000000000c8f8343f882b000000000000000000000000000000000000001d00000000706178746f722f6e616d65732f742f0f020707636172742e76310301d6","\\x00000000000000000000c8f8343f882c000000000000000000000000000000000000002300000000706178746f722f6e616d65732f742f0f020707636172742e7631070764656c65746564","\\x00000000000000000000c8f8343f882d000000000000000000000000000000000000002300000000706178746f722f6e616d65732f742f0f020707636172742e763107076368616e676564","\\x00000000000000000000c8f8343f882e000000000000000000000000000000000000002700000000706178746f722f6e616d65732f742f0f020707636172742e76310f02070668616d6c657403010c","\\x00000000000000000000c8f8343f882f000000000000000000000000000000000000001f00000000706178746f722f6e616d65732f742f0f020707636172742e76310703616461","\\x00000000000000000000c8f8343f8830000000000000000000000000000000000000002200000000706178746f722f6e616d65732f702f636c61696d2f0f02070668616d6c657403010c","\\x"}'),
	(915967992127975549, 220968354023473, 4, '{"\\x0000c8f8343f87dc0000c8f8343f88310000000000000002657ac804e52a920300000020000000e3706178746f722f73657373696f6e732f363537616338303465353261393230330a0e686f7374403132372e302e302e311090d5868dc9e8a2031a0f3132372e302e302e313a33343432312228f3dbd4ee2de6660754cfee325c1fa5682a267d6a4cbc0e77bdf7aff2b765278639391b3b3490ece84001520f0954cfee325c1fa5681a043c18b84a521509f3dbd4ee2de6660710021a0832c59615598adc52521309bdf7aff2b76527861a0801000000c4f3ee215221092a267d6a4cbc0e7710031a1401000000559d240b80a22143f1f920bc9df547e3522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0","\\x"}'),
	(915967992127975549, 220968354023474, 7, '{"\\x00000000000000000000c8f8343f8832000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f36353761633830346535326139323033","\\x"}'),
	(915967992127975549, 220968354023475, 4, '{"\\x0000c8f8343f88330000c8f8343f883300000000000000015b96266daf9100a90000002000000021706178746f722f73657373696f6e732f356239363236366461663931303061390a16506178746f722e436c692d663831376363663540766d10a5fdb58ec9e8a203","\\x"}'),
	(915967992127975549, 220968354023476, 4, '{"\\x0000c8f8343f88330000c8f8343f883400000000000000025b96266daf9100a90000002000000023706178746f722f73657373696f6e732f356239363236366461663931303061390a16506178746f722e436c692d663831376363663540766d10a5fdb58ec9e8a2034001","\\x"}'),
	(915967992127975549, 220968354023477, 7, '{"\\x00000000000000000000c8f8343f8835000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f35623936323636646166393130306139","\\x"}'),
	(915967992127975549, 220968354023478, 4, '{"\\x0000c8f8343f88360000c8f8343f8836000000000000000113ed3305dc50fb65000000200000007c706178746f722f73657373696f6e732f313365643333303564633530666236350a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a2031a0f3132372e302e302e313a333434323322103a211a80d67e72ce39391b3b3490ece8520f093a211a80d67e72ce1a043c18b84a522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0","\\x"}'),
	(915967992127975549, 220968354023479, 1, '{"\\x0000c8f8343f88370000c8f8343f8837000000000000000113ed3305dc50fb650000002200000024706178746f722f6c6f636b732f070361646113ed3305dc50fb6500000000000000010a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180220e3ef9189ad34"}'),
	(915967992127975549, 220968354023480, 1, '{"\\x0000c8f8343f88380000c8f8343f8838000000000000000113ed3305dc50fb650000002a00000024706178746f722f6c6f636b732f0f02070668616d6c657403010c13ed3305dc50fb6500000000000000020a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180420e5ef9189ad34"}'),
	(915967992127975549, 220968354023481, 1, '{"\\x0000c8f8343f88390000c8f8343f8839000000000000000113ed3305dc50fb650000002000000024706178746f722f6c6f636b732f0301d613ed3305dc50fb6500000000000000030a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180620e6ef9189ad34"}'),
	(915967992127975549, 220968354023482, 1, '{"\\x0000c8f8343f883a0000c8f8343f883a000000000000000113ed3305dc50fb65000007f000000024706178746f722f6c6f636b732f07d00f6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b13ed3305dc50fb6500000000000000040a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180820e7ef9189ad34"}'),
	(915967992127975549, 220968354023483, 2, '{"\\x0000c8f8343f883b0000c8f8343f883b000000000000000113ed3305dc50fb650000001a00000031706178746f722f6e616d65732f742f070974656d706f726172790a1d0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180112096b65657065722e763118ebef9189ad34"}'),
	(915967992127975549, 220968354023484, 1, '{"\\x0000c8f8343f883c0000c8f8343f883c000000000000000113ed3305dc50fb650000002400000024706178746f722f6c6f636b732f0705717565756513ed3305dc50fb6500000000000000050a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180a20ecef9189ad34"}'),
	(915967992127975549, 220968354023485, 1, '{"\\x0000c8f8343f883d0000c8f8343f883d000000000000000113ed3305dc50fb650000002400000024706178746f722f6c6f636b732f07056f7574657213ed3305dc50fb6500000000000000060a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180c20edef9189ad34"}'),
	(915967992127975549, 220968354023486, 1, '{"\\x0000c8f8343f883e0000c8f8343f883e000000000000000113ed3305dc50fb650000002400000024706178746f722f6c6f636b732f0705717565756513ed3305dc50fb6500000000000000070a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180e20edef9189ad34"}'),
	(915967992127975549, 220968354023487, 1, '{"\\x0000c8f8343f883f0000c8f8343f883f000000000000000113ed3305dc50fb650000002400000024706178746f722f6c6f636b732f0705717565756513ed3305dc50fb6500000000000000080a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203181020eeef9189ad34"}'),
	(915967992127975549, 220968354023489, 1, '{"\\x0000c8f8343f883e0000c8f8343f8840000000000000000213ed3305dc50fb650000002400000112706178746f722f6c6f636b732f0705717565756513ed3305dc50fb6500000000000000070a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180e20edef9189ad3452263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e31323e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e383e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e363e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e343e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63","\\x0000c8f8343f883f0000c8f8343f8841000000000000000213ed3305dc50fb65000000240000013a706178746f722f6c6f636b732f0705717565756513ed3305dc50fb6500000000000000080a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203181020eeef9189ad3452263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e31343e52263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e31323e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e383e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e363e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e343e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63"}'),
	(915967992127975549, 220968354023490, 1, '{"\\x00000000000000000000c8f8343f8842000000000000000000000000000000000000002400000000706178746f722f6c6f636b732f0705717565756513ed3305dc50fb650000000000000005"}'),
	(915967992127975549, 220968354023492, 1, '{"\\x0000c8f8343f883e0000c8f8343f8843000000000000000313ed3305dc50fb650000002400000119706178746f722f6c6f636b732f0705717565756513ed3305dc50fb6500000000000000070a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180e20edef9189ad3428ee889289ad3452263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e31323e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e383e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e363e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e343e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63","\\x0000c8f8343f88440000c8f8343f8844000000000000000113ed3305dc50fb650000002500000026706178746f722f6c6f636b732f070673686172656493ed3305dc50fb6500000000000000090a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203181220f0889289ad343001"}'),
	(915967992127975549, 220968354023493, 1, '{"\\x0000c8f8343f88450000c8f8343f8845000000000000000113ed3305dc50fb650000002800000028706178746f722f6c6f636b732f070973656d6170686f726593ed3305dc50fb65000000000000000a0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203181420f4889289ad3430013805"}'),
	(915967992127975549, 220968354023494, 1, '{"\\x0000c8f8343f88460000c8f8343f8846000000000000000113ed3305dc50fb650000002700000026706178746f722f6c6f636b732f0708757067726164656413ed3305dc50fb65000000000000000b0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203181620f8889289ad343002"}'),
	(915967992127975549, 220968354023495, 1, '{"\\x0000c8f8343f88460000c8f8343f8847000000000000000213ed3305dc50fb650000002700000028706178746f722f6c6f636b732f0708757067726164656413ed3305dc50fb65000000000000000b0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203181620f8889289ad3430024002"}'),
	(915967992127975549, 220968354023496, 1, '{"\\x0000c8f8343f88480000c8f8343f8848000000000000000113ed3305dc50fb650000002500000026706178746f722f6c6f636b732f070673686172656413ed3305dc50fb65000000000000000c0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203181820fc889289ad343002"}'),
	(915967992127975549, 220968354023497, 1, '{"\\x0000c8f8343f88480000c8f8343f8849000000000000000213ed3305dc50fb6500000025000001de706178746f722f6c6f636b732f070673686172656413ed3305dc50fb65000000000000000c0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203181820fc889289ad343002400152263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e32323e52263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e32303e52263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e31383e52263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e31363e52263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e31343e52263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e31323e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e383e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e363e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e343e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63"}'),
	(915967992127975549, 220968354023498, 1, '{"\\x0000c8f8343f884a0000c8f8343f884a000000000000000113ed3305dc50fb650000002900000024706178746f722f6c6f636b732f070a6e65787420746f6b656e13ed3305dc50fb65000000000000000d0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203181a20cc8a9289ad34"}'),
	(915967992127975549, 220968354023499, 1, '{"\\x00000000000000000000c8f8343f884b000000000000000000000000000000000000002900000000706178746f722f6c6f636b732f070a6e65787420746f6b656e13ed3305dc50fb65000000000000000d"}');

INSERT INTO paxtor.paxtor_head VALUES
	(915967992127975549, 'paxtor', 220968354023499, 220968354023387, 0, 220968354023387, 3600, '7725809164021706846/00000001', '2027-01-01 12:05:21.809332+00', 16399, '937');

INSERT INTO paxtor.paxtor_kv VALUES
	(-915967992127975550, 0, 0, 723, 0, '\x6f726967696e', NULL, '\x352f35343332'),
	(915967992127975549, 220968354023389, 220968354023389, 1, 0, '\x706178746f722f6e616d65732f702f737065632f0703616461', NULL, '\x0a0a677265657465722e763112090a0568656c6c6f1000180120e0d403'),
	(915967992127975549, 220968354023449, 220968354023455, 3, 0, '\x706178746f722f6a6f62732f07087265747279696e67', NULL, '\x'),
	(915967992127975549, 220968354023392, 220968354023392, 1, 0, '\x706178746f722f77616b652f3030313833353431363830303030302f0f020707636172742e76310703616461', NULL, '\x0a100f020707636172742e763107036164611207636172742e7631308827'),
	(915967992127975549, 220968354023391, 220968354023394, 4, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e76310703616461', NULL, '\x0a07636172742e7631100319de873f34f8c800002104000000000000002a1b7b224974656d223a226170706c6573222c22436f756e74223a307d322a0a0463726f6e121b0a0a3020372032392032202a120d4575726f70652f4265726c696e188096f7bab53532170a05657665727912071880c0ddeec10218f192eff7ee3632160a046f6e636512072088f9ca94b3771888f9ca94b3773a1e0a100f020707636172742e763107036164611207636172742e7631308827'),
	(915967992127975549, 220968354023395, 220968354023395, 1, 0, '\x706178746f722f6e616d65732f702f737065632f0301d6', NULL, '\x0a0a677265657465722e763112090a0568656c6c6f100420b0e403'),
	(915967992127975549, 220968354023397, 220968354023397, 1, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e76310301d6', NULL, '\x0a07636172742e7631100319e4873f34f8c800002101000000000000002a1b7b224974656d223a226170706c6573222c22436f756e74223a327d'),
	(915967992127975549, 220968354023402, 220968354023402, 1, 0, '\x706178746f722f6e616d65732f702f737065632f0f02070668616d6c657403010c', NULL, '\x0a0a677265657465722e763112090a0568656c6c6f100220c8dc03'),
	(915967992127975549, 220968354023405, 220968354023405, 1, 0, '\x706178746f722f77616b652f3030313833353431363830303030302f0f020707636172742e76310f02070668616d6c657403010c', NULL, '\x0a180f020707636172742e76310f02070668616d6c657403010c1207636172742e7631308827'),
	(915967992127975549, 220968354023456, 220968354023464, 2, 0, '\x706178746f722f6a6f62732f0706706175736564', NULL, '\x'),
	(915967992127975549, 220968354023404, 220968354023407, 4, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e76310f02070668616d6c657403010c', NULL, '\x0a07636172742e7631100319eb873f34f8c800002104000000000000002a1b7b224974656d223a226170706c6573222c22436f756e74223a317d322a0a0463726f6e121b0a0a3020372032392032202a120d4575726f70652f4265726c696e188096f7bab53532170a05657665727912071880c0ddeec10218ff92eff7ee3632160a046f6e636512072088f9ca94b3771888f9ca94b3773a260a180f020707636172742e76310f02070668616d6c657403010c1207636172742e7631308827'),
	(915967992127975549, 220968354023401, 220968354023409, 2, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e763107076368616e676564', NULL, '\x0a07636172742e7631100319e8873f34f8c800002102000000000000002a1a7b224974656d223a22706c756d73222c22436f756e74223a317d'),
	(915967992127975549, 220968354023411, 220968354023411, 1, 0, '\x706178746f722f77616b652f3030313739383830353135343138322f0705616c61726d', NULL, '\x0a070705616c61726d1208616c61726d2e763130882760a0f736'),
	(915967992127975549, 220968354023411, 220968354023412, 2, 0, '\x706178746f722f73746174652f6e2f0705616c61726d', NULL, '\x0a08616c61726d2e763119f2873f34f8c80000210200000000000000321f0a0472696e6712072086d39189ad341886d39189ad34200128888babb2ad343a1a0a070705616c61726d1208616c61726d2e763130882760a0f736'),
	(915967992127975549, 220968354023429, 220968354023429, 1, 0, '\x706178746f722f73746174652f732f0706706175736564', NULL, '\x0a0a53756363656564696e6719fd873f34f8c8000021010000000000000042220a072088f9ca94b37710b8d99189ad34190000000000000000210000000000000000'),
	(915967992127975549, 220968354023426, 220968354023448, 4, 0, '\x706178746f722f73746174652f732f0709657868617573746564', NULL, '\x0a074661696c696e671914883f34f8c8000021040000000000000042220a07208899d7a1f62d108899d7a1f62d19bb6f24d1a201000021bf6f24d1a2010000'),
	(915967992127975549, 220968354023427, 220968354023435, 2, 0, '\x706178746f722f73746174652f732f07087265747279696e67', NULL, '\x0a074661696c696e6719fb873f34f8c8000021020000000000000042220a07208899d7a1f62d108899d7a1f62d19b16f24d1a2010000210000000000000000'),
	(915967992127975549, 220968354023428, 220968354023436, 2, 0, '\x706178746f722f73746174652f732f070b696e746572727570746564', NULL, '\x0a07456e646c65737319fc873f34f8c8000021020000000000000042220a07208899d7a1f62d108899d7a1f62d19b16f24d1a2010000210000000000000000'),
	(915967992127975549, 220968354023423, 220968354023455, 8, 0, '\x706178746f722f73746174652f6a2f07087265747279696e67', NULL, '\x0913883f34f8c8000011050000000000000019307124d1a201000021347124d1a2010000295f7024d1a2010000300039000000000000000041000000000000000060014a280988cc35646f010000100019010000000000000021010000000000000029af0dc4d5a201000030015228095f7024d1a2010000100119010000000000000021010000000000000029be3947d6a201000030015a5b08dfe09189ad3410e3e09189ad3419b50a0000000000002002280130013a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e48005a5b088899d7a1f62d10b1df9189ad3419940e0000000000002002280030013a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e4800'),
	(915967992127975549, 220968354023422, 220968354023447, 5, 0, '\x706178746f722f73746174652f6a2f0709657868617573746564', NULL, '\x0914883f34f8c80000110500000000000000190000000000000000210000000000000000290000000000000000300039000000000000000041000000000000000060014a280988cc35646f010000100019020000000000000021020000000000000029000000000000000030015228090000000000000000100019000000000000000021000000000000000029000000000000000030005a5b088899d7a1f62d10bbdf9189ad3419a3400000000000002002280030023a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e48015a5b088899d7a1f62d10b1df9189ad3419e91c0000000000002002280030013a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e4800'),
	(915967992127975549, 220968354023424, 220968354023457, 3, 0, '\x706178746f722f73746174652f6a2f070b696e746572727570746564', NULL, '\x09fc873f34f8c80000110300000000000000190000000000000000210000000000000000290000000000000000300039000000000000000041000000000000000060014a280988cc35646f0100001000190100000000000000210000000000000000293d7124d1a201000030005228090000000000000000100019000000000000000021000000000000000029000000000000000030005a31088899d7a1f62d10b1df9189ad3419dd373c00000000002003280030013a1072756e6e6572403132372e302e302e314800'),
	(915967992127975549, 220968354023425, 220968354023464, 6, 0, '\x706178746f722f73746174652f6a2f0706706175736564', NULL, '\x09fd873f34f8c80000110400000000000000193b7124d1a2010000210000000000000000295c7124d1a201000030013901000000000000004186240da8f9a6554a60014a28090000000000000000100019000000000000000021000000000000000029000000000000000030005228090000000000000000100019000000000000000021000000000000000029000000000000000030005a3108b1df9189ad3410b2df9189ad3419421e0000000000002001280230013a1072756e6e6572403132372e302e302e314800'),
	(915967992127975549, 220968354023478, 220968354023478, 1, 1435859956465204069, '\x706178746f722f73657373696f6e732f31336564333330356463353066623635', NULL, '\x0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a2031a0f3132372e302e302e313a333434323322103a211a80d67e72ce39391b3b3490ece8520f093a211a80d67e72ce1a043c18b84a522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0'),
	(915967992127975549, 220968354023479, 220968354023479, 1, 1435859956465204069, '\x706178746f722f6c6f636b732f070361646113ed3305dc50fb650000000000000001', NULL, '\x0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180220e3ef9189ad34'),
	(915967992127975549, 220968354023480, 220968354023480, 1, 1435859956465204069, '\x706178746f722f6c6f636b732f0f02070668616d6c657403010c13ed3305dc50fb650000000000000002', NULL, '\x0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180420e5ef9189ad34'),
	(915967992127975549, 220968354023481, 220968354023481, 1, 1435859956465204069, '\x706178746f722f6c6f636b732f0301d613ed3305dc50fb650000000000000003', NULL, '\x0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180620e6ef9189ad34'),
	(915967992127975549, 220968354023482, 220968354023482, 1, 1435859956465204069, '\x706178746f722f6c6f636b732f07d00f6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6ba6007afb1489444597a010d3d9c835810f7aa3b71f5043f8e105fcdadfc44ebb', '\x706178746f722f6c6f636b732f07d00f6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b13ed3305dc50fb650000000000000004', '\x0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180820e7ef9189ad34'),
	(915967992127975549, 220968354023483, 220968354023483, 1, 1435859956465204069, '\x706178746f722f6e616d65732f742f070974656d706f72617279', NULL, '\x0a1d0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180112096b65657065722e763118ebef9189ad34'),
	(915967992127975549, 220968354023485, 220968354023485, 1, 1435859956465204069, '\x706178746f722f6c6f636b732f07056f7574657213ed3305dc50fb650000000000000006', NULL, '\x0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180c20edef9189ad34'),
	(915967992127975549, 220968354023487, 220968354023489, 2, 1435859956465204069, '\x706178746f722f6c6f636b732f0705717565756513ed3305dc50fb650000000000000008', NULL, '\x0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203181020eeef9189ad3452263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e31343e52263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e31323e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e383e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e363e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e343e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63'),
	(915967992127975549, 220968354023486, 220968354023491, 3, 1435859956465204069, '\x706178746f722f6c6f636b732f0705717565756513ed3305dc50fb650000000000000007', NULL, '\x0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203180e20edef9189ad3428ee889289ad3452263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e31323e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e383e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e363e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e343e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63'),
	(915967992127975549, 220968354023492, 220968354023492, 1, 1435859956465204069, '\x706178746f722f6c6f636b732f070673686172656493ed3305dc50fb650000000000000009', NULL, '\x0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203181220f0889289ad343001'),
	(915967992127975549, 220968354023493, 220968354023493, 1, 1435859956465204069, '\x706178746f722f6c6f636b732f070973656d6170686f726593ed3305dc50fb65000000000000000a', NULL, '\x0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203181420f4889289ad3430013805'),
	(915967992127975549, 220968354023494, 220968354023495, 2, 1435859956465204069, '\x706178746f722f6c6f636b732f0708757067726164656413ed3305dc50fb65000000000000000b', NULL, '\x0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203181620f8889289ad3430024002'),
	(915967992127975549, 220968354023496, 220968354023497, 2, 1435859956465204069, '\x706178746f722f6c6f636b732f070673686172656413ed3305dc50fb65000000000000000c', NULL, '\x0a10686f6c646572403132372e302e302e3110cf8dfb8ec9e8a203181820fc889289ad343002400152263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e32323e52263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e32303e52263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e31383e52263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e31363e52263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e31343e52263c686f6c646572403132372e302e302e3123313834313937363438313539373133352e31323e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e383e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e363e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e343e52253c686f6c646572403132372e302e302e3123313834313937363438313539373133352e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63');

INSERT INTO paxtor.paxtor_leases VALUES
	(915967992127975549, 1435859956465204069, 915, '2027-01-01 12:05:57.848721+00', 3600);

ALTER TABLE ONLY paxtor.paxtor_changes
    ADD CONSTRAINT paxtor_changes_pkey PRIMARY KEY (cluster, revision);

ALTER TABLE ONLY paxtor.paxtor_head
    ADD CONSTRAINT paxtor_head_pkey PRIMARY KEY (cluster);

ALTER TABLE ONLY paxtor.paxtor_kv
    ADD CONSTRAINT paxtor_kv_pkey PRIMARY KEY (cluster, key);

ALTER TABLE ONLY paxtor.paxtor_leases
    ADD CONSTRAINT paxtor_leases_pkey PRIMARY KEY (cluster, id);

CREATE INDEX paxtor_kv_lease ON paxtor.paxtor_kv USING btree (lease, created) WHERE (lease <> 0);

