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
BEGIN
  IF NOT writes THEN
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL REPEATABLE READ;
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
  SELECT t.revision, t.compacted INTO began, forgotten FROM "paxtor".paxtor_head t
    WHERE t.cluster = c AND "paxtor".paxtor_is_current(t, t.xmin, t.tableoid, known);
  IF NOT FOUND THEN
    RAISE SQLSTATE 'PX001' USING MESSAGE = 'Paxtor must check the history of this database.';
  END IF;
  last := began;
  numbers := array_fill(0::bigint, ARRAY[steps + 1]);
  items := array_fill(NULL::bytea, ARRAY[steps]);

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
        SELECT "paxtor".paxtor_item(coalesce(long_key, key), value, created, modified, version, lease) INTO item
          FROM (SELECT * FROM "paxtor".paxtor_kv
            WHERE cluster = c AND key >= keys[i] AND key < stops[i] AND created <= args[i]
            ORDER BY created DESC LIMIT 1) newest;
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
      UPDATE "paxtor".paxtor_head SET longest_ttl = jumps[i], writer = pg_current_xact_id()::xid
        WHERE cluster = c AND longest_ttl < jumps[i] AND jumps[i] <= 3600;

    ELSE -- Revoke, if the lease is at the given renewal. The oldest key, that of the session, goes last.
      UPDATE "paxtor".paxtor_leases SET ttl = 0
        WHERE cluster = c AND id = args[i]
          AND (vals[i] IS NULL OR ttl = 0 OR int8send(renewal) || int4send(ttl) = vals[i]);
      IF FOUND THEN
        live := 0;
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

  IF last > began THEN
    IF topics > 0 THEN
      INSERT INTO "paxtor".paxtor_changes VALUES (c, last, topics, events);
    END IF;
    IF last - forgotten > 52000 THEN
      DELETE FROM "paxtor".paxtor_changes WHERE cluster = c AND revision > forgotten AND revision <= last - 50000;
      forgotten := last - 50000;
    END IF;
    UPDATE "paxtor".paxtor_head SET revision = last, compacted = forgotten, writer = pg_current_xact_id()::xid
      WHERE cluster = c;
    -- A notification wakes every listener of the database, so a release sends one only if its queue has more entries.
    done := topics >= 4;
    IF NOT done AND cardinality(released) > 0 THEN
      PERFORM FROM unnest(released) r, LATERAL (
          SELECT FROM "paxtor".paxtor_kv
          WHERE cluster = c AND key > substr(r, 1, least(length(r) - 16, 2000))
            AND key < substr(r, 1, least(length(r) - 16, 2000)) || decode(repeat('ff', 49), 'hex') LIMIT 1) waiter
        LIMIT 1;
      done := FOUND;
    END IF;
    IF done THEN
      PERFORM pg_notify('paxtor_' || to_hex(c), last || ' ' || topics || ' ' || hint);
    END IF;
  ELSIF writes AND current_setting('synchronous_standby_names') <> '' THEN
    -- A commit whose wait for the standby was cancelled is visible. Its retry finds it and changes nothing, and only a
    -- commit that writes waits for the standby.
    UPDATE "paxtor".paxtor_head SET writer = pg_current_xact_id()::xid WHERE cluster = c;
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
    WHERE t.cluster = c AND "paxtor".paxtor_is_current(t, t.xmin, t.tableoid, known);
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
  RETURN NEXT;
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
    WHERE t.cluster = c AND "paxtor".paxtor_is_current(t, t.xmin, t.tableoid, known);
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
	(915967992127975549, 220581116734744, 4, '{"\\x0000c89e0b1b6d180000c89e0b1b6d1800000000000000014a5e704df5b2b29b00000020000000e1706178746f722f73657373696f6e732f346135653730346466356232623239620a0e686f7374403132372e302e302e3110f2b489f483dda2031a0f3132372e302e302e313a33343432312228f3dbd4ee2de6660754cfee325c1fa5682a267d6a4cbc0e77bdf7aff2b765278639391b3b3490ece8520f0954cfee325c1fa5681a043c18b84a521509f3dbd4ee2de6660710021a0832c59615598adc52521309bdf7aff2b76527861a0801000000c4f3ee215221092a267d6a4cbc0e7710031a1401000000559d240b80a22143f1f920bc9df547e3522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0"}'),
	(915967992127975549, 220581116734745, 4, '{"\\x0000c89e0b1b6d190000c89e0b1b6d1900000000000000014a5e704df5b2b29b0000001a00000030706178746f722f6e616d65732f702f636c61696d2f07036164610a1b0a0e686f7374403132372e302e302e3110f2b489f483dda2031801120a677265657465722e763118a7ccbed0ab34","\\x0000c89e0b1b6d190000c89e0b1b6d1900000000000000010000000000000000000000190000001d706178746f722f6e616d65732f702f737065632f07036164610a0a677265657465722e763112090a0568656c6c6f1000180120e0d403"}'),
	(915967992127975549, 220581116734746, 2, '{"\\x0000c89e0b1b6d1a0000c89e0b1b6d1a00000000000000014a5e704df5b2b29b0000001f0000002d706178746f722f6e616d65732f742f0f020707636172742e763107036164610a1b0a0e686f7374403132372e302e302e3110f2b489f483dda20318031207636172742e763118bbccbed0ab34"}'),
	(915967992127975549, 220581116734751, 4, '{"\\x0000c89e0b1b6d1f0000c89e0b1b6d1f00000000000000014a5e704df5b2b29b0000001800000031706178746f722f6e616d65732f702f636c61696d2f0301d60a1c0a0e686f7374403132372e302e302e3110f2b489f483dda203188108120a677265657465722e763118f7ccbed0ab34","\\x0000c89e0b1b6d1f0000c89e0b1b6d1f00000000000000010000000000000000000000170000001b706178746f722f6e616d65732f702f737065632f0301d60a0a677265657465722e763112090a0568656c6c6f100420b0e403"}'),
	(915967992127975549, 220581116734752, 2, '{"\\x0000c89e0b1b6d200000c89e0b1b6d2000000000000000014a5e704df5b2b29b0000001d0000002e706178746f722f6e616d65732f742f0f020707636172742e76310301d60a1c0a0e686f7374403132372e302e302e3110f2b489f483dda2031883081207636172742e763118feccbed0ab34"}'),
	(915967992127975549, 220581116734754, 2, '{"\\x0000c89e0b1b6d220000c89e0b1b6d2200000000000000014a5e704df5b2b29b000000230000002e706178746f722f6e616d65732f742f0f020707636172742e7631070764656c657465640a1c0a0e686f7374403132372e302e302e3110f2b489f483dda2031885081207636172742e763118a8cdbed0ab34"}'),
	(915967992127975549, 220581116734756, 2, '{"\\x0000c89e0b1b6d240000c89e0b1b6d2400000000000000014a5e704df5b2b29b000000230000002e706178746f722f6e616d65732f742f0f020707636172742e763107076368616e6765640a1c0a0e686f7374403132372e302e302e3110f2b489f483dda2031887081207636172742e763118cdcdbed0ab34"}'),
	(915967992127975549, 220581116734758, 4, '{"\\x0000c89e0b1b6d260000c89e0b1b6d2600000000000000014a5e704df5b2b29b0000002200000030706178746f722f6e616d65732f702f636c61696d2f0f02070668616d6c657403010c0a1b0a0e686f7374403132372e302e302e3110f2b489f483dda2031805120a677265657465722e763118eacdbed0ab34","\\x0000c89e0b1b6d260000c89e0b1b6d2600000000000000010000000000000000000000210000001b706178746f722f6e616d65732f702f737065632f0f02070668616d6c657403010c0a0a677265657465722e763112090a0568656c6c6f100220c8dc03"}'),
	(915967992127975549, 220581116734759, 2, '{"\\x0000c89e0b1b6d270000c89e0b1b6d2700000000000000014a5e704df5b2b29b000000270000002e706178746f722f6e616d65732f742f0f020707636172742e76310f02070668616d6c657403010c0a1c0a0e686f7374403132372e302e302e3110f2b489f483dda2031889081207636172742e76311880cebed0ab34"}'),
	(915967992127975549, 220581116734766, 2, '{"\\x0000c89e0b1b6d2e0000c89e0b1b6d2e00000000000000014a5e704df5b2b29b000000160000002e706178746f722f6e616d65732f742f0705616c61726d0a1b0a0e686f7374403132372e302e302e3110f2b489f483dda20318071208616c61726d2e763118b8cfbed0ab34"}'),
	(915967992127975549, 220581116734769, 2, '{"\\x00000000000000000000c89e0b1b6d31000000000000000000000000000000000000001600000000706178746f722f6e616d65732f742f0705616c61726d"}'),
	(915967992127975549, 220581116734770, 4, '{"\\x0000c89e0b1b6d320000c89e0b1b6d3200000000000000012149315f831002790000002000000021706178746f722f73657373696f6e732f323134393331356638333130303237390a16506178746f722e436c692d333135633933616340766d10848decf583dda203"}'),
	(915967992127975549, 220581116734771, 4, '{"\\x0000c89e0b1b6d320000c89e0b1b6d3300000000000000022149315f831002790000002000000023706178746f722f73657373696f6e732f323134393331356638333130303237390a16506178746f722e436c692d333135633933616340766d10848decf583dda2034001"}'),
	(915967992127975549, 220581116734772, 7, '{"\\x00000000000000000000c89e0b1b6d34000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f32313439333135663833313030323739"}'),
	(915967992127975549, 220581116734773, 4, '{"\\x0000c89e0b1b6d350000c89e0b1b6d3500000000000000010f1c281f24436d2f000000200000002c706178746f722f73657373696f6e732f306631633238316632343433366432660a1072756e6e6572403132372e302e302e3110b7dfddfa83dda2031a0f3132372e302e302e313a3334343232"}'),
	(915967992127975549, 220581116734777, 1, '{"\\x0000c89e0b1b6d360000c89e0b1b6d3600000000000000010f1c281f24436d2f0000002800000026706178746f722f6c6f636b732f07096578686175737465640f1c281f24436d2f00000000000000000a1072756e6e6572403132372e302e302e3110b7dfddfa83dda20318022084afbfd0ab3460010000c89e0b1b6d370000c89e0b1b6d3700000000000000010f1c281f24436d2f0000002700000026706178746f722f6c6f636b732f07087265747279696e670f1c281f24436d2f00000000000000000a1072756e6e6572403132372e302e302e3110b7dfddfa83dda20318042084afbfd0ab3460010000c89e0b1b6d380000c89e0b1b6d3800000000000000010f1c281f24436d2f0000002a00000026706178746f722f6c6f636b732f070b696e7465727275707465640f1c281f24436d2f00000000000000000a1072756e6e6572403132372e302e302e3110b7dfddfa83dda20318062084afbfd0ab3460010000c89e0b1b6d390000c89e0b1b6d3900000000000000010f1c281f24436d2f0000002500000026706178746f722f6c6f636b732f07067061757365640f1c281f24436d2f00000000000000000a1072756e6e6572403132372e302e302e3110b7dfddfa83dda20318082084afbfd0ab346001"}'),
	(915967992127975549, 220581116734798, 1, '{"\\x00000000000000000000c89e0b1b6d4d000000000000000000000000000000000000002800000000706178746f722f6c6f636b732f07096578686175737465640f1c281f24436d2f0000000000000000","\\x00000000000000000000c89e0b1b6d4e000000000000000000000000000000000000002700000000706178746f722f6c6f636b732f07087265747279696e670f1c281f24436d2f0000000000000000"}'),
	(915967992127975549, 220581116734800, 1, '{"\\x0000c89e0b1b6d4f0000c89e0b1b6d4f00000000000000010f1c281f24436d2f0000002800000026706178746f722f6c6f636b732f07096578686175737465640f1c281f24436d2f00000000000000000a1072756e6e6572403132372e302e302e3110b7dfddfa83dda203180a2094b1bfd0ab346001","\\x0000c89e0b1b6d500000c89e0b1b6d5000000000000000010f1c281f24436d2f0000002700000026706178746f722f6c6f636b732f07087265747279696e670f1c281f24436d2f00000000000000000a1072756e6e6572403132372e302e302e3110b7dfddfa83dda203180c2094b1bfd0ab346001"}'),
	(915967992127975549, 220581116734805, 4, '{"\\x0000c89e0b1b6d550000c89e0b1b6d55000000000000000100000000000000000000001600000000706178746f722f6a6f62732f07087265747279696e67"}'),
	(915967992127975549, 220581116734808, 1, '{"\\x00000000000000000000c89e0b1b6d58000000000000000000000000000000000000002700000000706178746f722f6c6f636b732f07087265747279696e670f1c281f24436d2f0000000000000000"}'),
	(915967992127975549, 220581116734809, 1, '{"\\x0000c89e0b1b6d590000c89e0b1b6d5900000000000000010f1c281f24436d2f0000002700000026706178746f722f6c6f636b732f07087265747279696e670f1c281f24436d2f00000000000000000a1072756e6e6572403132372e302e302e3110b7dfddfa83dda203180e20aab4bfd0ab346001"}'),
	(915967992127975549, 220581116734810, 4, '{"\\x0000c89e0b1b6d550000c89e0b1b6d5a000000000000000200000000000000000000001600000000706178746f722f6a6f62732f07087265747279696e67"}'),
	(915967992127975549, 220581116734811, 4, '{"\\x0000c89e0b1b6d550000c89e0b1b6d5b000000000000000300000000000000000000001600000000706178746f722f6a6f62732f07087265747279696e67"}'),
	(915967992127975549, 220581116734812, 4, '{"\\x0000c89e0b1b6d5c0000c89e0b1b6d5c000000000000000100000000000000000000001400000000706178746f722f6a6f62732f0706706175736564"}'),
	(915967992127975549, 220581116734814, 1, '{"\\x00000000000000000000c89e0b1b6d5e000000000000000000000000000000000000002a00000000706178746f722f6c6f636b732f070b696e7465727275707465640f1c281f24436d2f0000000000000000"}'),
	(915967992127975549, 220581116734815, 1, '{"\\x00000000000000000000c89e0b1b6d5f000000000000000000000000000000000000002700000000706178746f722f6c6f636b732f07087265747279696e670f1c281f24436d2f0000000000000000"}'),
	(915967992127975549, 220581116734816, 1, '{"\\x00000000000000000000c89e0b1b6d60000000000000000000000000000000000000002800000000706178746f722f6c6f636b732f07096578686175737465640f1c281f24436d2f0000000000000000"}'),
	(915967992127975549, 220581116734817, 1, '{"\\x00000000000000000000c89e0b1b6d61000000000000000000000000000000000000002500000000706178746f722f6c6f636b732f07067061757365640f1c281f24436d2f0000000000000000"}'),
	(915967992127975549, 220581116734818, 4, '{"\\x0000c89e0b1b6d350000c89e0b1b6d6200000000000000020f1c281f24436d2f000000200000002e706178746f722f73657373696f6e732f306631633238316632343433366432660a1072756e6e6572403132372e302e302e3110b7dfddfa83dda2031a0f3132372e302e302e313a33343432324001"}'),
	(915967992127975549, 220581116734819, 7, '{"\\x00000000000000000000c89e0b1b6d63000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f30663163323831663234343336643266"}'),
	(915967992127975549, 220581116734820, 4, '{"\\x0000c89e0b1b6d5c0000c89e0b1b6d64000000000000000200000000000000000000001400000000706178746f722f6a6f62732f0706706175736564"}'),
	(915967992127975549, 220581116734828, 6, '{"\\x00000000000000000000c89e0b1b6d65000000000000000000000000000000000000001a00000000706178746f722f6e616d65732f702f636c61696d2f0703616461","\\x00000000000000000000c89e0b1b6d66000000000000000000000000000000000000001f00000000706178746f722f6e616d65732f742f0f020707636172742e76310703616461","\\x00000000000000000000c89e0b1b6d67000000000000000000000000000000000000002200000000706178746f722f6e616d65732f702f636c61696d2f0f02070668616d6c657403010c","\\x00000000000000000000c89e0b1b6d68000000000000000000000000000000000000001800000000706178746f722f6e616d65732f702f636c61696d2f0301d6","\\x00000000000000000000c89e0b1b6d69000000000000000000000000000000000000001d00000000706178746f722f6e616d65732f742f0f020707636172742e76310301d6","\\x00000000000000000000c89e0b1b6d6a000000000000000000000000000000000000002300000000706178746f722f6e616d65732f742f0f020707636172742e7631070764656c65746564","\\x00000000000000000000c89e0b1b6d6b000000000000000000000000000000000000002300000000706178746f722f6e616d65732f742f0f020707636172742e763107076368616e676564","\\x00000000000000000000c89e0b1b6d6c000000000000000000000000000000000000002700000000706178746f722f6e616d65732f742f0f020707636172742e76310f02070668616d6c657403010c"}'),
	(915967992127975549, 220581116734829, 4, '{"\\x0000c89e0b1b6d180000c89e0b1b6d6d00000000000000024a5e704df5b2b29b00000020000000e3706178746f722f73657373696f6e732f346135653730346466356232623239620a0e686f7374403132372e302e302e3110f2b489f483dda2031a0f3132372e302e302e313a33343432312228f3dbd4ee2de6660754cfee325c1fa5682a267d6a4cbc0e77bdf7aff2b765278639391b3b3490ece84001520f0954cfee325c1fa5681a043c18b84a521509f3dbd4ee2de6660710021a0832c59615598adc52521309bdf7aff2b76527861a0801000000c4f3ee215221092a267d6a4cbc0e7710031a1401000000559d240b80a22143f1f920bc9df547e3522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0"}'),
	(915967992127975549, 220581116734830, 7, '{"\\x00000000000000000000c89e0b1b6d6e000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f34613565373034646635623262323962"}'),
	(915967992127975549, 220581116734831, 4, '{"\\x0000c89e0b1b6d6f0000c89e0b1b6d6f00000000000000011a4b4201e87fa5590000002000000021706178746f722f73657373696f6e732f316134623432303165383766613535390a16506178746f722e436c692d616464643234343940766d1086e6f0fc83dda203"}'),
	(915967992127975549, 220581116734832, 4, '{"\\x0000c89e0b1b6d6f0000c89e0b1b6d7000000000000000021a4b4201e87fa5590000002000000023706178746f722f73657373696f6e732f316134623432303165383766613535390a16506178746f722e436c692d616464643234343940766d1086e6f0fc83dda2034001"}'),
	(915967992127975549, 220581116734833, 7, '{"\\x00000000000000000000c89e0b1b6d71000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f31613462343230316538376661353539"}'),
	(915967992127975549, 220581116734834, 4, '{"\\x0000c89e0b1b6d720000c89e0b1b6d72000000000000000106ecad2b68da0bca000000200000007c706178746f722f73657373696f6e732f303665636164326236386461306263610a10686f6c646572403132372e302e302e3110998d9a8084dda2031a0f3132372e302e302e313a333434323322103a211a80d67e72ce39391b3b3490ece8520f093a211a80d67e72ce1a043c18b84a522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0"}'),
	(915967992127975549, 220581116734835, 1, '{"\\x0000c89e0b1b6d730000c89e0b1b6d73000000000000000106ecad2b68da0bca0000002200000024706178746f722f6c6f636b732f070361646106ecad2b68da0bca00000000000000000a10686f6c646572403132372e302e302e3110998d9a8084dda203180220a985c0d0ab34"}'),
	(915967992127975549, 220581116734836, 1, '{"\\x0000c89e0b1b6d740000c89e0b1b6d74000000000000000106ecad2b68da0bca0000002a00000024706178746f722f6c6f636b732f0f02070668616d6c657403010c06ecad2b68da0bca00000000000000000a10686f6c646572403132372e302e302e3110998d9a8084dda203180420ad85c0d0ab34"}'),
	(915967992127975549, 220581116734837, 1, '{"\\x0000c89e0b1b6d750000c89e0b1b6d75000000000000000106ecad2b68da0bca0000002000000024706178746f722f6c6f636b732f0301d606ecad2b68da0bca00000000000000000a10686f6c646572403132372e302e302e3110998d9a8084dda203180620b685c0d0ab34"}'),
	(915967992127975549, 220581116734838, 1, '{"\\x0000c89e0b1b6d760000c89e0b1b6d76000000000000000106ecad2b68da0bca000007f000000024706178746f722f6c6f636b732f07d00f6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b06ecad2b68da0bca00000000000000000a10686f6c646572403132372e302e302e3110998d9a8084dda203180820bc85c0d0ab34"}'),
	(915967992127975549, 220581116734839, 2, '{"\\x0000c89e0b1b6d770000c89e0b1b6d77000000000000000106ecad2b68da0bca0000001a00000031706178746f722f6e616d65732f742f070974656d706f726172790a1d0a10686f6c646572403132372e302e302e3110998d9a8084dda203180112096b65657065722e763118c485c0d0ab34"}'),
	(915967992127975549, 220581116734840, 1, '{"\\x0000c89e0b1b6d780000c89e0b1b6d78000000000000000106ecad2b68da0bca0000002400000024706178746f722f6c6f636b732f0705717565756506ecad2b68da0bca00000000000000000a10686f6c646572403132372e302e302e3110998d9a8084dda203180a20c685c0d0ab34"}'),
	(915967992127975549, 220581116734841, 1, '{"\\x0000c89e0b1b6d790000c89e0b1b6d79000000000000000106ecad2b68da0bca0000002400000024706178746f722f6c6f636b732f07056f7574657206ecad2b68da0bca00000000000000000a10686f6c646572403132372e302e302e3110998d9a8084dda203180c20d085c0d0ab34"}'),
	(915967992127975549, 220581116734843, 1, '{"\\x0000c89e0b1b6d7a0000c89e0b1b6d7a000000000000000106ecad2b68da0bca0000002400000024706178746f722f6c6f636b732f0705717565756506ecad2b68da0bca00000000000000010a10686f6c646572403132372e302e302e3110998d9a8084dda203180e20d485c0d0ab34","\\x0000c89e0b1b6d7b0000c89e0b1b6d7b000000000000000106ecad2b68da0bca0000002400000024706178746f722f6c6f636b732f0705717565756506ecad2b68da0bca00000000000000020a10686f6c646572403132372e302e302e3110998d9a8084dda203181020d485c0d0ab34"}'),
	(915967992127975549, 220581116734845, 1, '{"\\x0000c89e0b1b6d7a0000c89e0b1b6d7c000000000000000206ecad2b68da0bca0000002400000112706178746f722f6c6f636b732f0705717565756506ecad2b68da0bca00000000000000010a10686f6c646572403132372e302e302e3110998d9a8084dda203180e20d485c0d0ab3452263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e31323e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e383e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e363e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e343e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63","\\x0000c89e0b1b6d7b0000c89e0b1b6d7d000000000000000206ecad2b68da0bca000000240000013a706178746f722f6c6f636b732f0705717565756506ecad2b68da0bca00000000000000020a10686f6c646572403132372e302e302e3110998d9a8084dda203181020d485c0d0ab3452263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e31343e52263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e31323e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e383e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e363e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e343e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63"}'),
	(915967992127975549, 220581116734846, 1, '{"\\x00000000000000000000c89e0b1b6d7e000000000000000000000000000000000000002400000000706178746f722f6c6f636b732f0705717565756506ecad2b68da0bca0000000000000000"}'),
	(915967992127975549, 220581116734847, 1, '{"\\x0000c89e0b1b6d7a0000c89e0b1b6d7f000000000000000306ecad2b68da0bca0000002400000119706178746f722f6c6f636b732f0705717565756506ecad2b68da0bca00000000000000010a10686f6c646572403132372e302e302e3110998d9a8084dda203180e20d485c0d0ab3428c09dc0d0ab3452263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e31323e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e383e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e363e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e343e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63"}'),
	(915967992127975549, 220581116734848, 1, '{"\\x0000c89e0b1b6d800000c89e0b1b6d80000000000000000106ecad2b68da0bca0000002500000026706178746f722f6c6f636b732f070673686172656486ecad2b68da0bca00000000000000000a10686f6c646572403132372e302e302e3110998d9a8084dda203181220849ec0d0ab343001"}'),
	(915967992127975549, 220581116734849, 1, '{"\\x0000c89e0b1b6d810000c89e0b1b6d81000000000000000106ecad2b68da0bca0000002800000028706178746f722f6c6f636b732f070973656d6170686f726586ecad2b68da0bca00000000000000000a10686f6c646572403132372e302e302e3110998d9a8084dda203181420a39ec0d0ab3430013805"}'),
	(915967992127975549, 220581116734850, 1, '{"\\x0000c89e0b1b6d820000c89e0b1b6d82000000000000000106ecad2b68da0bca0000002700000026706178746f722f6c6f636b732f0708757067726164656406ecad2b68da0bca00000000000000000a10686f6c646572403132372e302e302e3110998d9a8084dda203181620bb9ec0d0ab343002"}'),
	(915967992127975549, 220581116734851, 1, '{"\\x0000c89e0b1b6d820000c89e0b1b6d83000000000000000206ecad2b68da0bca0000002700000028706178746f722f6c6f636b732f0708757067726164656406ecad2b68da0bca00000000000000000a10686f6c646572403132372e302e302e3110998d9a8084dda203181620bb9ec0d0ab3430024002"}'),
	(915967992127975549, 220581116734852, 1, '{"\\x0000c89e0b1b6d840000c89e0b1b6d84000000000000000106ecad2b68da0bca0000002500000026706178746f722f6c6f636b732f070673686172656406ecad2b68da0bca00000000000000010a10686f6c646572403132372e302e302e3110998d9a8084dda203181820839fc0d0ab343002"}'),
	(915967992127975549, 220581116734853, 1, '{"\\x0000c89e0b1b6d840000c89e0b1b6d85000000000000000206ecad2b68da0bca00000025000001de706178746f722f6c6f636b732f070673686172656406ecad2b68da0bca00000000000000010a10686f6c646572403132372e302e302e3110998d9a8084dda203181820839fc0d0ab343002400152263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e32323e52263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e32303e52263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e31383e52263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e31363e52263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e31343e52263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e31323e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e383e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e363e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e343e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63"}'),
	(915967992127975549, 220581116734854, 1, '{"\\x0000c89e0b1b6d860000c89e0b1b6d86000000000000000106ecad2b68da0bca0000002900000024706178746f722f6c6f636b732f070a6e65787420746f6b656e06ecad2b68da0bca00000000000000000a10686f6c646572403132372e302e302e3110998d9a8084dda203181a20aca1c0d0ab34"}'),
	(915967992127975549, 220581116734855, 1, '{"\\x00000000000000000000c89e0b1b6d87000000000000000000000000000000000000002900000000706178746f722f6c6f636b732f070a6e65787420746f6b656e06ecad2b68da0bca0000000000000000"}');

INSERT INTO paxtor.paxtor_head VALUES
	(915967992127975549, 'paxtor', 220581116734855, 220581116734743, 0, 220581116734743, 3600, '7724145630842870960/00000001', '2026-12-28 00:30:05.496383+00', 16402, '910');

INSERT INTO paxtor.paxtor_kv VALUES
	(915967992127975549, 220581116734745, 220581116734745, 1, 0, '\x706178746f722f6e616d65732f702f737065632f0703616461', NULL, '\x0a0a677265657465722e763112090a0568656c6c6f1000180120e0d403'),
	(915967992127975549, 220581116734805, 220581116734811, 3, 0, '\x706178746f722f6a6f62732f07087265747279696e67', NULL, '\x'),
	(915967992127975549, 220581116734748, 220581116734748, 1, 0, '\x706178746f722f77616b652f3030313833353431363830303030302f0f020707636172742e76310703616461', NULL, '\x0a100f020707636172742e763107036164611207636172742e7631308827'),
	(915967992127975549, 220581116734747, 220581116734750, 4, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e76310703616461', NULL, '\x0a07636172742e76311003191a6d1b0b9ec800002104000000000000002a1b7b224974656d223a226170706c6573222c22436f756e74223a307d322a0a0463726f6e121b0a0a3020372032392032202a120d4575726f70652f4265726c696e188096f7bab53532170a05657665727912071880c0ddeec10218cf8c9cbfed3632160a046f6e636512072088f9ca94b3771888f9ca94b3773a1e0a100f020707636172742e763107036164611207636172742e7631308827'),
	(915967992127975549, 220581116734751, 220581116734751, 1, 0, '\x706178746f722f6e616d65732f702f737065632f0301d6', NULL, '\x0a0a677265657465722e763112090a0568656c6c6f100420b0e403'),
	(915967992127975549, 220581116734753, 220581116734753, 1, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e76310301d6', NULL, '\x0a07636172742e7631100319206d1b0b9ec800002101000000000000002a1b7b224974656d223a226170706c6573222c22436f756e74223a327d'),
	(915967992127975549, 220581116734758, 220581116734758, 1, 0, '\x706178746f722f6e616d65732f702f737065632f0f02070668616d6c657403010c', NULL, '\x0a0a677265657465722e763112090a0568656c6c6f100220c8dc03'),
	(915967992127975549, 220581116734761, 220581116734761, 1, 0, '\x706178746f722f77616b652f3030313833353431363830303030302f0f020707636172742e76310f02070668616d6c657403010c', NULL, '\x0a180f020707636172742e76310f02070668616d6c657403010c1207636172742e7631308827'),
	(915967992127975549, 220581116734812, 220581116734820, 2, 0, '\x706178746f722f6a6f62732f0706706175736564', NULL, '\x'),
	(915967992127975549, 220581116734760, 220581116734763, 4, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e76310f02070668616d6c657403010c', NULL, '\x0a07636172742e7631100319276d1b0b9ec800002104000000000000002a1b7b224974656d223a226170706c6573222c22436f756e74223a317d322a0a0463726f6e121b0a0a3020372032392032202a120d4575726f70652f4265726c696e188096f7bab53532170a05657665727912071880c0ddeec10218bb8e9cbfed3632160a046f6e636512072088f9ca94b3771888f9ca94b3773a260a180f020707636172742e76310f02070668616d6c657403010c1207636172742e7631308827'),
	(915967992127975549, 220581116734757, 220581116734765, 2, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e763107076368616e676564', NULL, '\x0a07636172742e7631100319246d1b0b9ec800002102000000000000002a1a7b224974656d223a22706c756d73222c22436f756e74223a317d'),
	(915967992127975549, 220581116734767, 220581116734767, 1, 0, '\x706178746f722f77616b652f3030313739383431373931373930372f0705616c61726d', NULL, '\x0a070705616c61726d1208616c61726d2e763130882760a0f736'),
	(915967992127975549, 220581116734767, 220581116734768, 2, 0, '\x706178746f722f73746174652f6e2f0705616c61726d', NULL, '\x0a08616c61726d2e7631192e6d1b0b9ec80000210200000000000000321f0a0472696e67120720d3cfbed0ab3418d3cfbed0ab34200128db87d8f9ab343a1a0a070705616c61726d1208616c61726d2e763130882760a0f736'),
	(915967992127975549, 220581116734785, 220581116734785, 1, 0, '\x706178746f722f73746174652f732f0706706175736564', NULL, '\x0a0a53756363656564696e6719396d1b0b9ec8000021010000000000000042220a072088f9ca94b3771090aebfd0ab34190000000000000000210000000000000000'),
	(915967992127975549, 220581116734783, 220581116734791, 2, 0, '\x706178746f722f73746174652f732f07087265747279696e67', NULL, '\x0a074661696c696e6719376d1b0b9ec8000021020000000000000042220a07208899d7a1f62d108899d7a1f62d1940d80fbaa2010000210000000000000000'),
	(915967992127975549, 220581116734784, 220581116734792, 2, 0, '\x706178746f722f73746174652f732f070b696e746572727570746564', NULL, '\x0a07456e646c65737319386d1b0b9ec8000021020000000000000042220a07208899d7a1f62d108899d7a1f62d1940d80fbaa2010000210000000000000000'),
	(915967992127975549, 220581116734779, 220581116734811, 8, 0, '\x706178746f722f73746174652f6a2f07087265747279696e67', NULL, '\x09506d1b0b9ec80000110500000000000000191fdb0fbaa20100002164db0fbaa201000029f2d90fbaa201000030003900000000000000004100000000000000004a280988cc35646f010000100019010000000000000021010000000000000029f39923bea20100003001522809f2d90fbaa2010000100119010000000000000021010000000000000029630cfabda201000030015a5b08f2b3bfd0ab34108db4bfd0ab3419fd2f0000000000002002280130013a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e48005a5b088899d7a1f62d10c0b0bfd0ab341904650200000000002002280030013a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e4800'),
	(915967992127975549, 220581116734780, 220581116734813, 3, 0, '\x706178746f722f73746174652f6a2f070b696e746572727570746564', NULL, '\x09386d1b0b9ec8000011030000000000000019000000000000000021000000000000000029000000000000000030003900000000000000004100000000000000004a280988cc35646f0100001000190100000000000000210000000000000000291fdc0fbaa201000030005228090000000000000000100019000000000000000021000000000000000029000000000000000030005a31088899d7a1f62d10c0b0bfd0ab3419ff8e9300000000002003280030013a1072756e6e6572403132372e302e302e314800'),
	(915967992127975549, 220581116734781, 220581116734820, 6, 0, '\x706178746f722f73746174652f6a2f0706706175736564', NULL, '\x09396d1b0b9ec80000110400000000000000190bdc0fbaa201000021000000000000000029d8dc0fbaa201000030013901000000000000004185b5f5f45b7524484a28090000000000000000100019000000000000000021000000000000000029000000000000000030005228090000000000000000100019000000000000000021000000000000000029000000000000000030005a3108c0b0bfd0ab3410cdb0bfd0ab341998630200000000002001280230013a1072756e6e6572403132372e302e302e314800'),
	(915967992127975549, 220581116734778, 220581116734803, 5, 0, '\x706178746f722f73746174652f6a2f0709657868617573746564', NULL, '\x094f6d1b0b9ec8000011050000000000000019000000000000000021000000000000000029000000000000000030003900000000000000004100000000000000004a280988cc35646f010000100019020000000000000021020000000000000029000000000000000030015228090000000000000000100019000000000000000021000000000000000029000000000000000030005a5b088899d7a1f62d10b0b1bfd0ab3419556d0100000000002002280030023a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e48015a5b088899d7a1f62d10c0b0bfd0ab3419bd620200000000002002280030013a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e4800'),
	(915967992127975549, 220581116734782, 220581116734804, 4, 0, '\x706178746f722f73746174652f732f0709657868617573746564', NULL, '\x0a074661696c696e67194f6d1b0b9ec8000021040000000000000042220a07208899d7a1f62d108899d7a1f62d19b0d80fbaa201000021efd80fbaa2010000'),
	(915967992127975549, 220581116734834, 220581116734834, 1, 498964060685601738, '\x706178746f722f73657373696f6e732f30366563616432623638646130626361', NULL, '\x0a10686f6c646572403132372e302e302e3110998d9a8084dda2031a0f3132372e302e302e313a333434323322103a211a80d67e72ce39391b3b3490ece8520f093a211a80d67e72ce1a043c18b84a522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0'),
	(915967992127975549, 220581116734835, 220581116734835, 1, 498964060685601738, '\x706178746f722f6c6f636b732f070361646106ecad2b68da0bca0000000000000000', NULL, '\x0a10686f6c646572403132372e302e302e3110998d9a8084dda203180220a985c0d0ab34'),
	(915967992127975549, 220581116734836, 220581116734836, 1, 498964060685601738, '\x706178746f722f6c6f636b732f0f02070668616d6c657403010c06ecad2b68da0bca0000000000000000', NULL, '\x0a10686f6c646572403132372e302e302e3110998d9a8084dda203180420ad85c0d0ab34'),
	(915967992127975549, 220581116734837, 220581116734837, 1, 498964060685601738, '\x706178746f722f6c6f636b732f0301d606ecad2b68da0bca0000000000000000', NULL, '\x0a10686f6c646572403132372e302e302e3110998d9a8084dda203180620b685c0d0ab34'),
	(915967992127975549, 220581116734838, 220581116734838, 1, 498964060685601738, '\x706178746f722f6c6f636b732f07d00f6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6bfb5b26b8816f220757ebdd81217df68df8221e953b9fd1d3e731bdced4f462a9', '\x706178746f722f6c6f636b732f07d00f6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b06ecad2b68da0bca0000000000000000', '\x0a10686f6c646572403132372e302e302e3110998d9a8084dda203180820bc85c0d0ab34'),
	(915967992127975549, 220581116734839, 220581116734839, 1, 498964060685601738, '\x706178746f722f6e616d65732f742f070974656d706f72617279', NULL, '\x0a1d0a10686f6c646572403132372e302e302e3110998d9a8084dda203180112096b65657065722e763118c485c0d0ab34'),
	(915967992127975549, 220581116734841, 220581116734841, 1, 498964060685601738, '\x706178746f722f6c6f636b732f07056f7574657206ecad2b68da0bca0000000000000000', NULL, '\x0a10686f6c646572403132372e302e302e3110998d9a8084dda203180c20d085c0d0ab34'),
	(915967992127975549, 220581116734843, 220581116734845, 2, 498964060685601738, '\x706178746f722f6c6f636b732f0705717565756506ecad2b68da0bca0000000000000002', NULL, '\x0a10686f6c646572403132372e302e302e3110998d9a8084dda203181020d485c0d0ab3452263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e31343e52263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e31323e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e383e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e363e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e343e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63'),
	(915967992127975549, 220581116734842, 220581116734847, 3, 498964060685601738, '\x706178746f722f6c6f636b732f0705717565756506ecad2b68da0bca0000000000000001', NULL, '\x0a10686f6c646572403132372e302e302e3110998d9a8084dda203180e20d485c0d0ab3428c09dc0d0ab3452263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e31323e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e383e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e363e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e343e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63'),
	(915967992127975549, 220581116734848, 220581116734848, 1, 498964060685601738, '\x706178746f722f6c6f636b732f070673686172656486ecad2b68da0bca0000000000000000', NULL, '\x0a10686f6c646572403132372e302e302e3110998d9a8084dda203181220849ec0d0ab343001'),
	(915967992127975549, 220581116734849, 220581116734849, 1, 498964060685601738, '\x706178746f722f6c6f636b732f070973656d6170686f726586ecad2b68da0bca0000000000000000', NULL, '\x0a10686f6c646572403132372e302e302e3110998d9a8084dda203181420a39ec0d0ab3430013805'),
	(915967992127975549, 220581116734850, 220581116734851, 2, 498964060685601738, '\x706178746f722f6c6f636b732f0708757067726164656406ecad2b68da0bca0000000000000000', NULL, '\x0a10686f6c646572403132372e302e302e3110998d9a8084dda203181620bb9ec0d0ab3430024002'),
	(915967992127975549, 220581116734852, 220581116734853, 2, 498964060685601738, '\x706178746f722f6c6f636b732f070673686172656406ecad2b68da0bca0000000000000001', NULL, '\x0a10686f6c646572403132372e302e302e3110998d9a8084dda203181820839fc0d0ab343002400152263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e32323e52263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e32303e52263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e31383e52263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e31363e52263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e31343e52263c686f6c646572403132372e302e302e3123313834313537393937313437393139332e31323e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e383e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e363e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e343e52253c686f6c646572403132372e302e302e3123313834313537393937313437393139332e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63');

INSERT INTO paxtor.paxtor_leases VALUES
	(915967992127975549, 498964060685601738, 890, '2026-12-28 00:32:21.117047+00', 3600);

ALTER TABLE ONLY paxtor.paxtor_changes
    ADD CONSTRAINT paxtor_changes_pkey PRIMARY KEY (cluster, revision);

ALTER TABLE ONLY paxtor.paxtor_head
    ADD CONSTRAINT paxtor_head_pkey PRIMARY KEY (cluster);

ALTER TABLE ONLY paxtor.paxtor_kv
    ADD CONSTRAINT paxtor_kv_pkey PRIMARY KEY (cluster, key);

ALTER TABLE ONLY paxtor.paxtor_leases
    ADD CONSTRAINT paxtor_leases_pkey PRIMARY KEY (cluster, id);

CREATE INDEX paxtor_kv_lease ON paxtor.paxtor_kv USING btree (lease, created) WHERE (lease <> 0);

