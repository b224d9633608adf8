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
        n := args[steps + 1 + i];
        IF n > 0 THEN
          PERFORM FROM "paxtor".paxtor_kv WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || keys[i] AND created >= n LIMIT 1;
        ELSE
          PERFORM FROM "paxtor".paxtor_kv WHERE cluster = c AND key >= keys[i] AND key < stops[i] LIMIT 1;
        END IF;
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
            floors := floors || args[steps + 1 + i];
          END IF;
        END IF;
      END IF;

    ELSIF kind <= 11 THEN -- reads
      n := args[steps + 1 + i];
      IF room < 0 THEN
        item := NULL;
      ELSIF kind = 8 AND n > 0 THEN -- GetNewest
        SELECT "paxtor".paxtor_item(key, value, created, modified, version, lease) INTO item FROM "paxtor".paxtor_kv
          WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || keys[i] AND created BETWEEN n AND args[i] ORDER BY created DESC LIMIT 1;
      ELSIF kind = 9 AND n < 0 THEN -- GetOldest
        SELECT "paxtor".paxtor_item(key, value, created, modified, version, lease) INTO item FROM "paxtor".paxtor_kv
          WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || vals[i] AND created BETWEEN -n AND args[i]
            AND coalesce(long_key, key) >= keys[i] AND coalesce(long_key, key) < stops[i]
          ORDER BY created LIMIT 1;
      ELSIF kind = 11 AND n < 0 AND jumps[i] > 0 AND modes[i] & 15 IN (0, 2) THEN -- GetRange: the first, by key or age
        SELECT string_agg("paxtor".paxtor_item(key, CASE WHEN length(value) > modes[i] >> 4 THEN '' ELSE value END,
            created, modified, version, lease), '' ORDER BY place, key)
          INTO item
          FROM (SELECT *, CASE WHEN modes[i] & 15 = 2 THEN created END AS place FROM "paxtor".paxtor_kv
            WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || vals[i] AND created BETWEEN -n AND args[i]
              AND coalesce(long_key, key) >= keys[i] AND coalesce(long_key, key) < stops[i]
            ORDER BY place, key LIMIT jumps[i]) page;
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
        FROM unnest(keys[i:j], stops[i:j], args[steps + 1 + i:steps + 1 + j]) u (key, stop, floor), LATERAL (
          SELECT CASE WHEN u.stop IS NULL THEN NULL WHEN u.floor > 0
            THEN (SELECT "paxtor".paxtor_item(key, value, created, modified, version, lease) FROM "paxtor".paxtor_kv
              WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || substr(u.key, 1, length(u.key) - 16) AND created >= u.floor
              ORDER BY created DESC LIMIT 1)
            ELSE (SELECT "paxtor".paxtor_item(coalesce(long_key, key), value, created, modified, version, lease)
              FROM (SELECT * FROM "paxtor".paxtor_kv t
                WHERE t.cluster = c AND t.key >= substr(u.key, 1, length(u.key) - 16) AND t.key < u.stop
                ORDER BY t.created DESC LIMIT 1) entry)
          END OFFSET 0) newest (item);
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
      floors := floors || args[steps + 1 + i:steps + 1 + j];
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
      m := args[steps + 1 + i];
      IF m < 0 THEN
        SELECT count(*) INTO n FROM "paxtor".paxtor_kv WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || vals[i] AND created >= -m
          AND coalesce(long_key, key) >= keys[i] AND coalesce(long_key, key) < stops[i];
      ELSE
        SELECT count(*) INTO n FROM "paxtor".paxtor_range(c, keys[i], stops[i]);
      END IF;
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
      -- A node that has died before it flushed a release has left its row.
      DELETE FROM "paxtor".paxtor_changes WHERE cluster = ~c AND revision > forgotten AND revision <= last - 50000;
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
    IF hint = '' AND deferred IS NULL THEN
      NULL; -- No waiter watches any of the keys, and the node keeps no floors.
    ELSIF cardinality(released) = 1 THEN -- The statement for several takes longer to start.
      k := substr(released[1], 1, length(released[1]) - 16);
      IF floors[1] > 0 THEN
        SELECT created INTO n FROM "paxtor".paxtor_kv
          WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || k AND created >= floors[1] ORDER BY created LIMIT 1;
      ELSE
        SELECT min(created) INTO n FROM "paxtor".paxtor_kv WHERE cluster = c
          AND key > substr(k, 1, 2000) AND key < substr(k, 1, 2000) || decode(repeat('ff', 49), 'hex');
      END IF;
      items[steps + 1] := "paxtor".paxtor_item(k, '', coalesce(n, last + 1), 0, 0, 0);
      IF n IS NOT NULL AND hint <> '' THEN
        successors := items[steps + 1];
      END IF;
    ELSIF cardinality(released) > 1 THEN
      SELECT string_agg("paxtor".paxtor_item(q, '', first, 0, 0, 0), '') FILTER (WHERE hint <> ''),
          string_agg("paxtor".paxtor_item(q, '', coalesce(first, last + 1), 0, 0, 0), '')
        INTO successors, item
        FROM (SELECT DISTINCT substr(r, 1, length(r) - 16), f FROM unnest(released, floors) u (r, f)) queues (q, floor),
          LATERAL (SELECT CASE WHEN floor > 0
            THEN (SELECT created FROM "paxtor".paxtor_kv
              WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || q AND created >= floor ORDER BY created LIMIT 1)
            ELSE (SELECT min(created) FROM "paxtor".paxtor_kv WHERE cluster = c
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
      INSERT INTO "paxtor".paxtor_changes VALUES (c, last, topics, events);
    END IF;
    IF flushes THEN
      IF deferred > 0 THEN
        DELETE FROM "paxtor".paxtor_changes t WHERE cluster = ~c AND revision = deferred AND t.events = keys[1:1];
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
    INSERT INTO "paxtor".paxtor_changes VALUES (~c, pending, 0, CASE WHEN answers_early THEN keys[1:1] ELSE '{}' END);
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
    PERFORM "paxtor".paxtor_configure(true);
  END IF;
  deferred := nullif(greatest(deferred, 0), 0);
  IF pending IS NULL AND deferred IS NULL THEN
    done := began = known OR "paxtor".paxtor_holds(c, NULL, NULL, -1, 0, began, NULL);
  ELSE
    SET LOCAL lock_timeout = 0;
    BEGIN
      DELETE FROM "paxtor".paxtor_changes t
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
  ELSIF target = -2 THEN
    RETURN to_regclass('"paxtor".paxtor_kv_queue') IS NOT NULL;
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
	(915967992127975549, 221230463406645, 4, '{"\\x0000c9353b2f52350000c9353b2f523500000000000000015fa84c3af90df0bc00000020000000e1706178746f722f73657373696f6e732f356661383463336166393064663062630a0e686f7374403132372e302e302e311092928afcb0f0a2031a0f3132372e302e302e313a33343432312228f3dbd4ee2de6660754cfee325c1fa5682a267d6a4cbc0e77bdf7aff2b765278639391b3b3490ece8520f0954cfee325c1fa5681a043c18b84a521509f3dbd4ee2de6660710021a0832c59615598adc52521309bdf7aff2b76527861a0801000000c4f3ee215221092a267d6a4cbc0e7710031a1401000000559d240b80a22143f1f920bc9df547e3522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0","\\x"}'),
	(915967992127975549, 221230463406646, 4, '{"\\x0000c9353b2f52360000c9353b2f523600000000000000015fa84c3af90df0bc0000001a00000030706178746f722f6e616d65732f702f636c61696d2f07036164610a1b0a0e686f7374403132372e302e302e311092928afcb0f0a2031801120a677265657465722e763118b8c58f86ae34","\\x0000c9353b2f52360000c9353b2f523600000000000000010000000000000000000000190000001f706178746f722f6e616d65732f702f737065632f07036164610a0a677265657465722e763112090a0568656c6c6f1000180120e0d4032801","\\x"}'),
	(915967992127975549, 221230463406647, 2, '{"\\x0000c9353b2f52370000c9353b2f523700000000000000015fa84c3af90df0bc0000001f0000002d706178746f722f6e616d65732f742f0f020707636172742e763107036164610a1b0a0e686f7374403132372e302e302e311092928afcb0f0a20318031207636172742e763118bdc58f86ae34"}'),
	(915967992127975549, 221230463406652, 4, '{"\\x0000c9353b2f523c0000c9353b2f523c00000000000000015fa84c3af90df0bc0000001800000031706178746f722f6e616d65732f702f636c61696d2f0301d60a1c0a0e686f7374403132372e302e302e311092928afcb0f0a203188108120a677265657465722e763118c5c58f86ae34","\\x0000c9353b2f523c0000c9353b2f523c00000000000000010000000000000000000000170000001b706178746f722f6e616d65732f702f737065632f0301d60a0a677265657465722e763112090a0568656c6c6f100420b0e403","\\x"}'),
	(915967992127975549, 221230463406653, 2, '{"\\x0000c9353b2f523d0000c9353b2f523d00000000000000015fa84c3af90df0bc0000001d0000002e706178746f722f6e616d65732f742f0f020707636172742e76310301d60a1c0a0e686f7374403132372e302e302e311092928afcb0f0a2031883081207636172742e763118c8c58f86ae34"}'),
	(915967992127975549, 221230463406655, 2, '{"\\x0000c9353b2f523f0000c9353b2f523f00000000000000015fa84c3af90df0bc000000230000002e706178746f722f6e616d65732f742f0f020707636172742e7631070764656c657465640a1c0a0e686f7374403132372e302e302e311092928afcb0f0a2031885081207636172742e763118cac58f86ae34"}'),
	(915967992127975549, 221230463406657, 2, '{"\\x0000c9353b2f52410000c9353b2f524100000000000000015fa84c3af90df0bc000000230000002e706178746f722f6e616d65732f742f0f020707636172742e763107076368616e6765640a1c0a0e686f7374403132372e302e302e311092928afcb0f0a2031887081207636172742e763118ccc58f86ae34"}'),
	(915967992127975549, 221230463406659, 4, '{"\\x0000c9353b2f52430000c9353b2f524300000000000000015fa84c3af90df0bc0000002200000030706178746f722f6e616d65732f702f636c61696d2f0f02070668616d6c657403010c0a1b0a0e686f7374403132372e302e302e311092928afcb0f0a2031805120a677265657465722e763118d1c58f86ae34","\\x0000c9353b2f52430000c9353b2f524300000000000000010000000000000000000000210000001b706178746f722f6e616d65732f702f737065632f0f02070668616d6c657403010c0a0a677265657465722e763112090a0568656c6c6f100220c8dc03","\\x"}'),
	(915967992127975549, 221230463406660, 2, '{"\\x0000c9353b2f52440000c9353b2f524400000000000000015fa84c3af90df0bc000000270000002e706178746f722f6e616d65732f742f0f020707636172742e76310f02070668616d6c657403010c0a1c0a0e686f7374403132372e302e302e311092928afcb0f0a2031889081207636172742e763118d2c58f86ae34"}'),
	(915967992127975549, 221230463406667, 2, '{"\\x0000c9353b2f524b0000c9353b2f524b00000000000000015fa84c3af90df0bc000000160000002e706178746f722f6e616d65732f742f0705616c61726d0a1b0a0e686f7374403132372e302e302e311092928afcb0f0a20318071208616c61726d2e763118e7c58f86ae34"}'),
	(915967992127975549, 221230463406670, 2, '{"\\x00000000000000000000c9353b2f524e000000000000000000000000000000000000001600000000706178746f722f6e616d65732f742f0705616c61726d"}'),
	(915967992127975549, 221230463406671, 4, '{"\\x0000c9353b2f524f0000c9353b2f524f00000000000000017e3941b2855de9610000002000000021706178746f722f73657373696f6e732f376533393431623238353564653936310a16506178746f722e436c692d646165616331383040766d10a585f7fcb0f0a203","\\x"}'),
	(915967992127975549, 221230463406672, 4, '{"\\x0000c9353b2f524f0000c9353b2f525000000000000000027e3941b2855de9610000002000000023706178746f722f73657373696f6e732f376533393431623238353564653936310a16506178746f722e436c692d646165616331383040766d10a585f7fcb0f0a2034001","\\x"}'),
	(915967992127975549, 221230463406673, 7, '{"\\x00000000000000000000c9353b2f5251000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f37653339343162323835356465393631","\\x"}'),
	(915967992127975549, 221230463406674, 4, '{"\\x0000c9353b2f52520000c9353b2f5252000000000000000141e3b72d365cc0bf000000200000002c706178746f722f73657373696f6e732f343165336237326433363563633062660a1072756e6e6572403132372e302e302e3110a5f2d5feb0f0a2031a0f3132372e302e302e313a3334343232","\\x"}'),
	(915967992127975549, 221230463406678, 1, '{"\\x0000c9353b2f52530000c9353b2f5253000000000000000141e3b72d365cc0bf0000002a00000052706178746f722f6c6f636b732f070b696e74657272757074656441e3b72d365cc0bf00000000000000010a1072756e6e6572403132372e302e302e3110a5f2d5feb0f0a203180220e5eb8f86ae3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b456e646c6573730000c9353b2f52540000c9353b2f5254000000000000000141e3b72d365cc0bf0000002700000052706178746f722f6c6f636b732f07087265747279696e6741e3b72d365cc0bf00000000000000020a1072756e6e6572403132372e302e302e3110a5f2d5feb0f0a203180420e5eb8f86ae3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b4661696c696e670000c9353b2f52550000c9353b2f5255000000000000000141e3b72d365cc0bf0000002800000052706178746f722f6c6f636b732f070965786861757374656441e3b72d365cc0bf00000000000000030a1072756e6e6572403132372e302e302e3110a5f2d5feb0f0a203180620e5eb8f86ae3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b4661696c696e670000c9353b2f52560000c9353b2f5256000000000000000141e3b72d365cc0bf0000002500000055706178746f722f6c6f636b732f070670617573656441e3b72d365cc0bf00000000000000040a1072756e6e6572403132372e302e302e3110a5f2d5feb0f0a203180820e5eb8f86ae3460016a2d466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b53756363656564696e67"}'),
	(915967992127975549, 221230463406699, 1, '{"\\x00000000000000000000c9353b2f526a000000000000000000000000000000000000002700000000706178746f722f6c6f636b732f07087265747279696e6741e3b72d365cc0bf0000000000000002","\\x00000000000000000000c9353b2f526b000000000000000000000000000000000000002800000000706178746f722f6c6f636b732f070965786861757374656441e3b72d365cc0bf0000000000000003"}'),
	(915967992127975549, 221230463406701, 1, '{"\\x0000c9353b2f526c0000c9353b2f526c000000000000000141e3b72d365cc0bf0000002700000052706178746f722f6c6f636b732f07087265747279696e6741e3b72d365cc0bf00000000000000050a1072756e6e6572403132372e302e302e3110a5f2d5feb0f0a203180a20cfec8f86ae3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b4661696c696e67","\\x0000c9353b2f526d0000c9353b2f526d000000000000000141e3b72d365cc0bf0000002800000052706178746f722f6c6f636b732f070965786861757374656441e3b72d365cc0bf00000000000000060a1072756e6e6572403132372e302e302e3110a5f2d5feb0f0a203180c20cfec8f86ae3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b4661696c696e67"}'),
	(915967992127975549, 221230463406706, 4, '{"\\x0000c9353b2f52720000c9353b2f5272000000000000000100000000000000000000001600000000706178746f722f6a6f62732f07087265747279696e67","\\x"}'),
	(915967992127975549, 221230463406709, 1, '{"\\x00000000000000000000c9353b2f5275000000000000000000000000000000000000002700000000706178746f722f6c6f636b732f07087265747279696e6741e3b72d365cc0bf0000000000000005"}'),
	(915967992127975549, 221230463406710, 1, '{"\\x0000c9353b2f52760000c9353b2f5276000000000000000141e3b72d365cc0bf0000002700000052706178746f722f6c6f636b732f07087265747279696e6741e3b72d365cc0bf00000000000000070a1072756e6e6572403132372e302e302e3110a5f2d5feb0f0a203180e20cded8f86ae3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b4661696c696e67"}'),
	(915967992127975549, 221230463406711, 4, '{"\\x0000c9353b2f52720000c9353b2f5277000000000000000200000000000000000000001600000000706178746f722f6a6f62732f07087265747279696e67","\\x"}'),
	(915967992127975549, 221230463406712, 4, '{"\\x0000c9353b2f52720000c9353b2f5278000000000000000300000000000000000000001600000000706178746f722f6a6f62732f07087265747279696e67","\\x"}'),
	(915967992127975549, 221230463406713, 4, '{"\\x0000c9353b2f52790000c9353b2f5279000000000000000100000000000000000000001400000000706178746f722f6a6f62732f0706706175736564","\\x"}'),
	(915967992127975549, 221230463406716, 1, '{"\\x00000000000000000000c9353b2f527a000000000000000000000000000000000000002700000000706178746f722f6c6f636b732f07087265747279696e6741e3b72d365cc0bf000000000000000700000000000000000000c9353b2f527b000000000000000000000000000000000000002800000000706178746f722f6c6f636b732f070965786861757374656441e3b72d365cc0bf000000000000000600000000000000000000c9353b2f527c000000000000000000000000000000000000002500000000706178746f722f6c6f636b732f070670617573656441e3b72d365cc0bf0000000000000004"}'),
	(915967992127975549, 221230463406718, 1, '{"\\x00000000000000000000c9353b2f527e000000000000000000000000000000000000002a00000000706178746f722f6c6f636b732f070b696e74657272757074656441e3b72d365cc0bf0000000000000001"}'),
	(915967992127975549, 221230463406719, 4, '{"\\x0000c9353b2f52520000c9353b2f527f000000000000000241e3b72d365cc0bf000000200000002e706178746f722f73657373696f6e732f343165336237326433363563633062660a1072756e6e6572403132372e302e302e3110a5f2d5feb0f0a2031a0f3132372e302e302e313a33343432324001","\\x"}'),
	(915967992127975549, 221230463406720, 7, '{"\\x00000000000000000000c9353b2f5280000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f34316533623732643336356363306266","\\x"}'),
	(915967992127975549, 221230463406721, 4, '{"\\x0000c9353b2f52790000c9353b2f5281000000000000000200000000000000000000001400000000706178746f722f6a6f62732f0706706175736564","\\x"}'),
	(915967992127975549, 221230463406722, 8, '{"\\x0000c9353b2f52820000c9353b2f528200000000000000015fa84c3af90df0bc0000001200000043706178746f722f7175657565732f6d61696c08de8c9186ae3422046c6f73742a34080312197b224974656d223a226c6f7374222c22436f756e74223a317d280138de8c9186ae3440de8c9186ae3448de8c9186ae34","\\x"}'),
	(915967992127975549, 221230463406723, 4, '{"\\x0000c9353b2f52830000c9353b2f528300000000000000016121e93089c6ce65000000200000002c706178746f722f73657373696f6e732f363132316539333038396336636536350a10776f726b6572403132372e302e302e3110e488a589b1f0a2031a0f3132372e302e302e313a3334343230","\\x"}'),
	(915967992127975549, 221230463406724, 8, '{"\\x0000c9353b2f52820000c9353b2f528400000000000000026121e93089c6ce650000001200000002706178746f722f7175657565732f6d61696c1801","\\x"}'),
	(915967992127975549, 221230463406726, 4, '{"\\x0000c9353b2f52860000c9353b2f52860000000000000001132a08a32ac5d00b0000002000000021706178746f722f73657373696f6e732f313332613038613332616335643030620a16506178746f722e436c692d656461663962313840766d10b6a7b88ab1f0a203","\\x"}'),
	(915967992127975549, 221230463406727, 7, '{"\\x00000000000000000000c9353b2f5287000000000000000000000000000000000000001200000000706178746f722f7175657565732f6d61696c00000000000000000000c9353b2f5287000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f36313231653933303839633663653635","\\x"}'),
	(915967992127975549, 221230463406728, 4, '{"\\x0000c9353b2f52860000c9353b2f52880000000000000002132a08a32ac5d00b0000002000000023706178746f722f73657373696f6e732f313332613038613332616335643030620a16506178746f722e436c692d656461663962313840766d10b6a7b88ab1f0a2034001","\\x"}'),
	(915967992127975549, 221230463406729, 7, '{"\\x00000000000000000000c9353b2f5289000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f31333261303861333261633564303062","\\x"}'),
	(915967992127975549, 221230463406730, 4, '{"\\x0000c9353b2f528a0000c9353b2f528a0000000000000001429bfd79579a21cf000000200000002c706178746f722f73657373696f6e732f343239626664373935373961323163660a10776f726b6572403132372e302e302e3110c5d7b98bb1f0a2031a0f3132372e302e302e313a3334343230","\\x"}'),
	(915967992127975549, 221230463406731, 8, '{"\\x0000c9353b2f528b0000c9353b2f528b0000000000000001429bfd79579a21cf0000001200000002706178746f722f7175657565732f6d61696c1801","\\x"}'),
	(915967992127975549, 221230463406732, 8, '{"\\x0000c9353b2f528b0000c9353b2f528c0000000000000002429bfd79579a21cf0000001200000093706178746f722f7175657565732f6d61696c08de8c9186ae3422046c6f73742a8301080312197b224974656d223a226c6f7374222c22436f756e74223a317d280138de8c9186ae3440de8c9186ae3448de8c9186ae34680170017a36546865206e6f646520776f726b6572403132372e302e302e312063726173686564206f72206c6f7374206974732073657373696f6e2e920110776f726b6572403132372e302e302e31","\\x"}'),
	(915967992127975549, 221230463406739, 8, '{"\\x0000c9353b2f528b0000c9353b2f52930000000000000005429bfd79579a21cf0000001200000007706178746f722f7175657565732f6d61696c10fae2b4cbbb34","\\x"}'),
	(915967992127975549, 221230463406747, 8, '{"\\x0000c9353b2f528b0000c9353b2f529b0000000000000009429bfd79579a21cf0000001200000007706178746f722f7175657565732f6d61696c10d3dba8c7bb34","\\x"}'),
	(915967992127975549, 221230463406752, 8, '{"\\x0000c9353b2f528b0000c9353b2f52a0000000000000000d429bfd79579a21cf0000001200000007706178746f722f7175657565732f6d61696c10fad7b792ba34","\\x"}'),
	(915967992127975549, 221230463406756, 8, '{"\\x0000c9353b2f528b0000c9353b2f52a40000000000000010429bfd79579a21cf0000001200000007706178746f722f7175657565732f6d61696c109a88c9c5bb34","\\x"}'),
	(915967992127975549, 221230463406759, 8, '{"\\x0000c9353b2f528b0000c9353b2f52a70000000000000012429bfd79579a21cf0000001200000008706178746f722f7175657565732f6d61696c10f2aee68f929001","\\x"}'),
	(915967992127975549, 221230463406734, 8, '{"\\x0000c9353b2f528b0000c9353b2f528e00000000000000035fa84c3af90df0bc000000120000004f706178746f722f7175657565732f6d61696c08c8c69186ae342209636f6d706c657465642a3b0803121e7b224974656d223a22636f6d706c65746564222c22436f756e74223a317d280138c8c69186ae3440c8c69186ae3448c8c69186ae345001","\\x"}'),
	(915967992127975549, 221230463406737, 8, '{"\\x0000c9353b2f528b0000c9353b2f529100000000000000045fa84c3af90df0bc0000001200000049706178746f722f7175657565732f6d61696c089fc89186ae3422066661696c65642a380803121b7b224974656d223a226661696c6564222c22436f756e74223a317d2801389fc89186ae34409fc89186ae34489fc89186ae345002","\\x"}'),
	(915967992127975549, 221230463406740, 8, '{"\\x0000c9353b2f528b0000c9353b2f529400000000000000065fa84c3af90df0bc000000120000006d706178746f722f7175657565732f6d61696c08f9c99186ae3422066661696c65642a5c0803121b7b224974656d223a226661696c6564222c22436f756e74223a317d2801389fc89186ae34409fc89186ae3448f9c99186ae34500368017a0d4f7574206f662070617065722e920110776f726b6572403132372e302e302e31","\\x"}'),
	(915967992127975549, 221230463406743, 8, '{"\\x0000c9353b2f528b0000c9353b2f529700000000000000075fa84c3af90df0bc0000001200000007706178746f722f7175657565732f6d61696c1088f9ca94b377","\\x"}'),
	(915967992127975549, 221230463406745, 8, '{"\\x0000c9353b2f528b0000c9353b2f529900000000000000085fa84c3af90df0bc000000120000005f706178746f722f7175657565732f6d61696c08d4cb9186ae3422087265747279696e672a4c0803121d7b224974656d223a227265747279696e67222c22436f756e74223a317d1a06676c6f626578280138d0cb9186ae3440d0cb9186ae3448d4cb9186ae3450065898a5bdd9d3a6326001","\\x"}'),
	(915967992127975549, 221230463406748, 8, '{"\\x0000c9353b2f528b0000c9353b2f529c000000000000000a5fa84c3af90df0bc0000001200000007706178746f722f7175657565732f6d61696c10b080f9bab535","\\x"}'),
	(915967992127975549, 221230463406749, 8, '{"\\x0000c9353b2f528b0000c9353b2f529d000000000000000b5fa84c3af90df0bc0000001200000008706178746f722f7175657565732f6d61696c10a0ade68f929001","\\x"}'),
	(915967992127975549, 221230463406750, 8, '{"\\x0000c9353b2f528b0000c9353b2f529e000000000000000c5fa84c3af90df0bc0000001200000073706178746f722f7175657565732f6d61696c08a8cd9186ae342212726563757272696e672d7265747279696e672a56080312277b224974656d223a22726563757272696e672d7265747279696e67222c22436f756e74223a317d22071880e0d489e45b280138a0cd9186ae3440a8cd9186ae3448a8cd9186ae345009a801a0ade68f929001","\\x"}'),
	(915967992127975549, 221230463406753, 8, '{"\\x0000c9353b2f528b0000c9353b2f52a1000000000000000e5fa84c3af90df0bc0000001200000008706178746f722f7175657565732f6d61696c10f2aee68f929001","\\x"}'),
	(915967992127975549, 221230463406754, 8, '{"\\x0000c9353b2f528b0000c9353b2f52a2000000000000000f5fa84c3af90df0bc000000120000006f706178746f722f7175657565732f6d61696c08fbce9186ae342210726563757272696e672d6661696c65642a54080312257b224974656d223a22726563757272696e672d6661696c6564222c22436f756e74223a317d22071880e0d489e45b280138f2ce9186ae3440fbce9186ae3448fbce9186ae34500ba801f2aee68f929001","\\x"}'),
	(915967992127975549, 221230463406757, 8, '{"\\x0000c9353b2f528b0000c9353b2f52a500000000000000115fa84c3af90df0bc0000001200000093706178746f722f7175657565732f6d61696c08d8d09186ae342210726563757272696e672d6661696c65642a78080312257b224974656d223a22726563757272696e672d6661696c6564222c22436f756e74223a317d22071880e0d489e45b280138f2ce9186ae3440fbce9186ae3448d8d09186ae34500c68017a0d4f7574206f662070617065722e920110776f726b6572403132372e302e302e31a801f2aee68f929001","\\x"}'),
	(915967992127975549, 221230463406760, 8, '{"\\x0000c9353b2f528b0000c9353b2f52a800000000000000135fa84c3af90df0bc000000120000005b706178746f722f7175657565732f6d61696c08acd29186ae34220772756e6e696e672a490803121c7b224974656d223a2272756e6e696e67222c22436f756e74223a317d1a0461636d65280138a8d29186ae3440a8d29186ae3448acd29186ae34500d58a7a5bdd9d3a6326001","\\x"}'),
	(915967992127975549, 221230463406762, 8, '{"\\x0000c9353b2f528b0000c9353b2f52aa00000000000000145fa84c3af90df0bc0000001200000051706178746f722f7175657565732f6d61696c08fdd39186ae34220a63616e63656c6c696e672a3c0803121f7b224974656d223a2263616e63656c6c696e67222c22436f756e74223a317d280138fdd39186ae3440fdd39186ae3448fdd39186ae34500e","\\x"}'),
	(915967992127975549, 221230463406764, 8, '{"\\x0000c9353b2f528b0000c9353b2f52ac00000000000000155fa84c3af90df0bc000000120000004d706178746f722f7175657565732f6d61696c0890d49186ae34220864656c6574696e672a3a0803121d7b224974656d223a2264656c6574696e67222c22436f756e74223a317d28013890d49186ae344090d49186ae344890d49186ae34500f","\\x"}'),
	(915967992127975549, 221230463406766, 8, '{"\\x0000c9353b2f528b0000c9353b2f52ae00000000000000165fa84c3af90df0bc000000120000004d706178746f722f7175657565732f6d61696c089fd49186ae3422087265706c616365642a3a0803121d7b224974656d223a227265706c61636564222c22436f756e74223a317d2801389fd49186ae34409fd49186ae34489fd49186ae345010","\\x"}'),
	(915967992127975549, 221230463406768, 8, '{"\\x0000c9353b2f528b0000c9353b2f52b000000000000000175fa84c3af90df0bc0000001200000002706178746f722f7175657565732f6d61696c1801","\\x"}'),
	(915967992127975549, 221230463406769, 8, '{"\\x0000c9353b2f528b0000c9353b2f52b100000000000000185fa84c3af90df0bc0000001200000002706178746f722f7175657565732f6d61696c1801","\\x"}'),
	(915967992127975549, 221230463406771, 8, '{"\\x0000c9353b2f52b30000c9353b2f52b3000000000000000100000000000000000000001400000002706178746f722f7175657565732f7061757365641801","\\x"}'),
	(915967992127975549, 221230463406772, 8, '{"\\x0000c9353b2f52b30000c9353b2f52b400000000000000025fa84c3af90df0bc000000140000005a706178746f722f7175657565732f70617573656408e8d49186ae34221b3161326530633436613636333339373737646266303462613135342a34080312197b224974656d223a2268656c64222c22436f756e74223a317d38e6d49186ae3440e6d49186ae3448e8d49186ae345001","\\x"}'),
	(915967992127975549, 221230463406773, 8, '{"\\x0000c9353b2f528b0000c9353b2f52b500000000000000195fa84c3af90df0bc0000001200000007706178746f722f7175657565732f6d61696c1088f9ca94b377","\\x"}'),
	(915967992127975549, 221230463406778, 8, '{"\\x0000c9353b2f528b0000c9353b2f52ba000000000000001a5fa84c3af90df0bc000000120000006f706178746f722f7175657565732f6d61696c08bfd59186ae34220e72656164792d776974682d6b65792a56080312237b224974656d223a2272656164792d776974682d6b6579222c22436f756e74223a317d1a0a5a6fc3ab27732fe282ac280138b9d59186ae3440b9d59186ae3448bfd59186ae34501958b9a5bdd9d3a6326001","\\x"}'),
	(915967992127975549, 221230463406779, 8, '{"\\x0000c9353b2f528b0000c9353b2f52bb000000000000001b5fa84c3af90df0bc0000001200000066706178746f722f7175657565732f6d61696c08c1d59186ae34221b3161326530633436616331326465613261633534356234383730352a40080312257b224974656d223a2272656164792d776974686f75742d6964222c22436f756e74223a317d38c1d59186ae3440c1d59186ae3448c1d59186ae34501a","\\x"}'),
	(915967992127975549, 221230463406780, 8, '{"\\x0000c9353b2f528b0000c9353b2f52bc000000000000001c5fa84c3af90df0bc0000001200000080706178746f722f7175657565732f6d61696c08c8d59186ae34220572656164792a700803121a7b224974656d223a227265616479222c22436f756e74223a317d2801323730302d36356563353537613362393535313234663636636561346138393634306261652d373933303466363330396466663933352d303038c8d59186ae3440c8d59186ae3448c8d59186ae34501b","\\x"}'),
	(915967992127975549, 221230463406781, 4, '{"\\x0000c9353b2f52bd0000c9353b2f52bd000000000000000161bb4275de1fdcdd0000002000000021706178746f722f73657373696f6e732f363162623432373564653166646364640a16506178746f722e436c692d356533623135333240766d10e1e7de8db1f0a203","\\x"}'),
	(915967992127975549, 221230463406782, 7, '{"\\x00000000000000000000c9353b2f52be000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f34323962666437393537396132316366","\\x"}'),
	(915967992127975549, 221230463406783, 4, '{"\\x0000c9353b2f52bd0000c9353b2f52bf000000000000000261bb4275de1fdcdd0000002000000023706178746f722f73657373696f6e732f363162623432373564653166646364640a16506178746f722e436c692d356533623135333240766d10e1e7de8db1f0a2034001","\\x"}'),
	(915967992127975549, 221230463406784, 7, '{"\\x00000000000000000000c9353b2f52c0000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f36316262343237356465316664636464","\\x"}'),
	(915967992127975549, 221230463406792, 6, '{"\\x00000000000000000000c9353b2f52c1000000000000000000000000000000000000001a00000000706178746f722f6e616d65732f702f636c61696d2f0703616461","\\x00000000000000000000c9353b2f52c2000000000000000000000000000000000000001f00000000706178746f722f6e616d65732f742f0f020707636172742e76310703616461","\\x00000000000000000000c9353b2f52c3000000000000000000000000000000000000002200000000706178746f722f6e616d65732f702f636c61696d2f0f02070668616d6c657403010c","\\x00000000000000000000c9353b2f52c4000000000000000000000000000000000000001800000000706178746f722f6e616d65732f702f636c61696d2f0301d6","\\x00000000000000000000c9353b2f52c5000000000000000000000000000000000000001d00000000706178746f722f6e616d65732f742f0f020707636172742e76310301d6","\\x00000000000000000000c9353b2f52c6000000000000000000000000000000000000002300000000706178746f722f6e616d65732f742f0f020707636172742e7631070764656c65746564","\\x00000000000000000000c9353b2f52c7000000000000000000000000000000000000002300000000706178746f722f6e616d65732f742f0f020707636172742e763107076368616e676564","\\x00000000000000000000c9353b2f52c8000000000000000000000000000000000000002700000000706178746f722f6e616d65732f742f0f020707636172742e76310f02070668616d6c657403010c","\\x"}'),
	(915967992127975549, 221230463406793, 4, '{"\\x0000c9353b2f52350000c9353b2f52c900000000000000025fa84c3af90df0bc00000020000000e3706178746f722f73657373696f6e732f356661383463336166393064663062630a0e686f7374403132372e302e302e311092928afcb0f0a2031a0f3132372e302e302e313a33343432312228f3dbd4ee2de6660754cfee325c1fa5682a267d6a4cbc0e77bdf7aff2b765278639391b3b3490ece84001520f0954cfee325c1fa5681a043c18b84a521509f3dbd4ee2de6660710021a0832c59615598adc52521309bdf7aff2b76527861a0801000000c4f3ee215221092a267d6a4cbc0e7710031a1401000000559d240b80a22143f1f920bc9df547e3522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0","\\x"}'),
	(915967992127975549, 221230463406794, 7, '{"\\x00000000000000000000c9353b2f52ca000000000000000000000000000000000000001200000000706178746f722f7175657565732f6d61696c00000000000000000000c9353b2f52ca000000000000000000000000000000000000001400000000706178746f722f7175657565732f70617573656400000000000000000000c9353b2f52ca000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f35666138346333616639306466306263","\\x"}'),
	(915967992127975549, 221230463406795, 4, '{"\\x0000c9353b2f52cb0000c9353b2f52cb000000000000000114f07b35f7e3adaa0000002000000021706178746f722f73657373696f6e732f313466303762333566376533616461610a16506178746f722e436c692d343331363033326340766d10d5fedc8eb1f0a203","\\x"}'),
	(915967992127975549, 221230463406796, 4, '{"\\x0000c9353b2f52cb0000c9353b2f52cc000000000000000214f07b35f7e3adaa0000002000000023706178746f722f73657373696f6e732f313466303762333566376533616461610a16506178746f722e436c692d343331363033326340766d10d5fedc8eb1f0a2034001","\\x"}'),
	(915967992127975549, 221230463406797, 7, '{"\\x00000000000000000000c9353b2f52cd000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f31346630376233356637653361646161","\\x"}'),
	(915967992127975549, 221230463406798, 4, '{"\\x0000c9353b2f52ce0000c9353b2f52ce00000000000000011ffb95d0cf472ba0000000200000007c706178746f722f73657373696f6e732f316666623935643063663437326261300a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a2031a0f3132372e302e302e313a333434323322103a211a80d67e72ce39391b3b3490ece8520f093a211a80d67e72ce1a043c18b84a522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0","\\x"}'),
	(915967992127975549, 221230463406799, 1, '{"\\x0000c9353b2f52cf0000c9353b2f52cf00000000000000011ffb95d0cf472ba00000002200000024706178746f722f6c6f636b732f07036164611ffb95d0cf472ba000000000000000010a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203180220eff89186ae34"}'),
	(915967992127975549, 221230463406800, 1, '{"\\x0000c9353b2f52d00000c9353b2f52d000000000000000011ffb95d0cf472ba00000002a00000024706178746f722f6c6f636b732f0f02070668616d6c657403010c1ffb95d0cf472ba000000000000000020a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203180420f6f89186ae34"}'),
	(915967992127975549, 221230463406801, 1, '{"\\x0000c9353b2f52d10000c9353b2f52d100000000000000011ffb95d0cf472ba00000002000000024706178746f722f6c6f636b732f0301d61ffb95d0cf472ba000000000000000030a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203180620faf89186ae34"}'),
	(915967992127975549, 221230463406802, 1, '{"\\x0000c9353b2f52d20000c9353b2f52d200000000000000011ffb95d0cf472ba0000007f000000024706178746f722f6c6f636b732f07d00f6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b1ffb95d0cf472ba000000000000000040a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a20318082087f99186ae34"}'),
	(915967992127975549, 221230463406803, 2, '{"\\x0000c9353b2f52d30000c9353b2f52d300000000000000011ffb95d0cf472ba00000001a00000031706178746f722f6e616d65732f742f070974656d706f726172790a1d0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203180112096b65657065722e7631188ff99186ae34"}'),
	(915967992127975549, 221230463406804, 1, '{"\\x0000c9353b2f52d40000c9353b2f52d400000000000000011ffb95d0cf472ba00000002400000024706178746f722f6c6f636b732f070571756575651ffb95d0cf472ba000000000000000050a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203180a2092f99186ae34"}'),
	(915967992127975549, 221230463406805, 1, '{"\\x0000c9353b2f52d50000c9353b2f52d500000000000000011ffb95d0cf472ba00000002400000024706178746f722f6c6f636b732f07056f757465721ffb95d0cf472ba000000000000000060a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203180c2093f99186ae34"}'),
	(915967992127975549, 221230463406807, 1, '{"\\x0000c9353b2f52d60000c9353b2f52d600000000000000011ffb95d0cf472ba00000002400000024706178746f722f6c6f636b732f070571756575651ffb95d0cf472ba000000000000000070a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203180e2094f99186ae34","\\x0000c9353b2f52d70000c9353b2f52d700000000000000011ffb95d0cf472ba00000002400000024706178746f722f6c6f636b732f070571756575651ffb95d0cf472ba000000000000000080a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a20318102094f99186ae34"}'),
	(915967992127975549, 221230463406809, 1, '{"\\x0000c9353b2f52d60000c9353b2f52d800000000000000021ffb95d0cf472ba00000002400000112706178746f722f6c6f636b732f070571756575651ffb95d0cf472ba000000000000000070a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203180e2094f99186ae3452263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e31323e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e383e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e363e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e343e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63","\\x0000c9353b2f52d70000c9353b2f52d900000000000000021ffb95d0cf472ba0000000240000013a706178746f722f6c6f636b732f070571756575651ffb95d0cf472ba000000000000000080a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a20318102094f99186ae3452263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e31343e52263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e31323e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e383e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e363e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e343e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63"}'),
	(915967992127975549, 221230463406810, 1, '{"\\x00000000000000000000c9353b2f52da000000000000000000000000000000000000002400000000706178746f722f6c6f636b732f070571756575651ffb95d0cf472ba00000000000000005"}'),
	(915967992127975549, 221230463406812, 1, '{"\\x0000c9353b2f52d60000c9353b2f52db00000000000000031ffb95d0cf472ba00000002400000119706178746f722f6c6f636b732f070571756575651ffb95d0cf472ba000000000000000070a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203180e2094f99186ae3428d2909286ae3452263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e31323e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e383e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e363e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e343e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63","\\x0000c9353b2f52dc0000c9353b2f52dc00000000000000011ffb95d0cf472ba00000002500000026706178746f722f6c6f636b732f07067368617265649ffb95d0cf472ba000000000000000090a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203181220d4909286ae343001"}'),
	(915967992127975549, 221230463406813, 1, '{"\\x0000c9353b2f52dd0000c9353b2f52dd00000000000000011ffb95d0cf472ba00000002800000028706178746f722f6c6f636b732f070973656d6170686f72659ffb95d0cf472ba0000000000000000a0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203181420d7909286ae3430013805"}'),
	(915967992127975549, 221230463406814, 1, '{"\\x0000c9353b2f52de0000c9353b2f52de00000000000000011ffb95d0cf472ba00000002700000026706178746f722f6c6f636b732f070875706772616465641ffb95d0cf472ba0000000000000000b0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203181620e1909286ae343002"}'),
	(915967992127975549, 221230463406815, 1, '{"\\x0000c9353b2f52de0000c9353b2f52df00000000000000021ffb95d0cf472ba00000002700000028706178746f722f6c6f636b732f070875706772616465641ffb95d0cf472ba0000000000000000b0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203181620e1909286ae3430024002"}'),
	(915967992127975549, 221230463406816, 1, '{"\\x0000c9353b2f52e00000c9353b2f52e000000000000000011ffb95d0cf472ba00000002500000026706178746f722f6c6f636b732f07067368617265641ffb95d0cf472ba0000000000000000c0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203181820e5909286ae343002"}'),
	(915967992127975549, 221230463406817, 1, '{"\\x0000c9353b2f52e00000c9353b2f52e100000000000000021ffb95d0cf472ba000000025000001de706178746f722f6c6f636b732f07067368617265641ffb95d0cf472ba0000000000000000c0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203181820e5909286ae343002400152263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e32323e52263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e32303e52263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e31383e52263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e31363e52263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e31343e52263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e31323e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e383e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e363e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e343e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63"}'),
	(915967992127975549, 221230463406818, 1, '{"\\x0000c9353b2f52e20000c9353b2f52e200000000000000011ffb95d0cf472ba00000002900000024706178746f722f6c6f636b732f070a6e65787420746f6b656e1ffb95d0cf472ba0000000000000000d0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203181a20b8929286ae34"}'),
	(915967992127975549, 221230463406819, 1, '{"\\x00000000000000000000c9353b2f52e3000000000000000000000000000000000000002900000000706178746f722f6c6f636b732f070a6e65787420746f6b656e1ffb95d0cf472ba0000000000000000d"}');

INSERT INTO paxtor.paxtor_head VALUES
	(915967992127975549, 'paxtor', 221230463406819, 221230463406644, 0, 221230463406644, 3600, '7726934614252966459/00000001', '2027-01-04 12:52:41.206761+00', 16414, '1117');

INSERT INTO paxtor.paxtor_kv VALUES
	(-915967992127975550, 0, 0, 723, 0, '\x6f726967696e', NULL, '\x352f3334343530'),
	(915967992127975549, 221230463406646, 221230463406646, 1, 0, '\x706178746f722f6e616d65732f702f737065632f0703616461', NULL, '\x0a0a677265657465722e763112090a0568656c6c6f1000180120e0d4032801'),
	(915967992127975549, 221230463406706, 221230463406712, 3, 0, '\x706178746f722f6a6f62732f07087265747279696e67', NULL, '\x'),
	(915967992127975549, 221230463406649, 221230463406649, 1, 0, '\x706178746f722f77616b652f3030313833353431363830303030302f0f020707636172742e76310703616461', NULL, '\x0a100f020707636172742e763107036164611207636172742e7631308827'),
	(915967992127975549, 221230463406648, 221230463406651, 4, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e76310703616461', NULL, '\x0a07636172742e763110031937522f3b35c900002104000000000000002a1b7b224974656d223a226170706c6573222c22436f756e74223a307d322a0a0463726f6e121b0a0a3020372032392032202a120d4575726f70652f4265726c696e188096f7bab53532170a05657665727912071880c0ddeec10218c385edf4ef3632160a046f6e636512072088f9ca94b3771888f9ca94b3773a1e0a100f020707636172742e763107036164611207636172742e7631308827'),
	(915967992127975549, 221230463406652, 221230463406652, 1, 0, '\x706178746f722f6e616d65732f702f737065632f0301d6', NULL, '\x0a0a677265657465722e763112090a0568656c6c6f100420b0e403'),
	(915967992127975549, 221230463406654, 221230463406654, 1, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e76310301d6', NULL, '\x0a07636172742e76311003193d522f3b35c900002101000000000000002a1b7b224974656d223a226170706c6573222c22436f756e74223a327d'),
	(915967992127975549, 221230463406659, 221230463406659, 1, 0, '\x706178746f722f6e616d65732f702f737065632f0f02070668616d6c657403010c', NULL, '\x0a0a677265657465722e763112090a0568656c6c6f100220c8dc03'),
	(915967992127975549, 221230463406662, 221230463406662, 1, 0, '\x706178746f722f77616b652f3030313833353431363830303030302f0f020707636172742e76310f02070668616d6c657403010c', NULL, '\x0a180f020707636172742e76310f02070668616d6c657403010c1207636172742e7631308827'),
	(915967992127975549, 221230463406713, 221230463406721, 2, 0, '\x706178746f722f6a6f62732f0706706175736564', NULL, '\x'),
	(915967992127975549, 221230463406661, 221230463406664, 4, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e76310f02070668616d6c657403010c', NULL, '\x0a07636172742e763110031944522f3b35c900002104000000000000002a1b7b224974656d223a226170706c6573222c22436f756e74223a317d322a0a0463726f6e121b0a0a3020372032392032202a120d4575726f70652f4265726c696e188096f7bab53532170a05657665727912071880c0ddeec10218da85edf4ef3632160a046f6e636512072088f9ca94b3771888f9ca94b3773a260a180f020707636172742e76310f02070668616d6c657403010c1207636172742e7631308827'),
	(915967992127975549, 221230463406658, 221230463406666, 2, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e763107076368616e676564', NULL, '\x0a07636172742e763110031941522f3b35c900002102000000000000002a1a7b224974656d223a22706c756d73222c22436f756e74223a317d'),
	(915967992127975549, 221230463406668, 221230463406668, 1, 0, '\x706178746f722f77616b652f3030313739393036373236333732312f0705616c61726d', NULL, '\x0a070705616c61726d1208616c61726d2e763130882760a0f7366801'),
	(915967992127975549, 221230463406668, 221230463406669, 2, 0, '\x706178746f722f73746174652f6e2f0705616c61726d', NULL, '\x0a08616c61726d2e7631194b522f3b35c90000210200000000000000321f0a0472696e67120720e9c58f86ae3418e9c58f86ae34200128f5fda8afae343a1c0a070705616c61726d1208616c61726d2e763130882760a0f7366801'),
	(915967992127975549, 221230463406745, 221230463406747, 3, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f7265747279696e67', NULL, '\x0801121d7b224974656d223a227265747279696e67222c22436f756e74223a317d1a06676c6f626578280138d0cb9186ae3440d0cb9186ae3448d3dba8c7bb3450065898a5bdd9d3a632600168017a0d4f7574206f662070617065722e920110776f726b6572403132372e302e302e31'),
	(915967992127975549, 221230463406734, 221230463406736, 3, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f636f6d706c65746564', NULL, '\x0806280138c8c69186ae3440c8c69186ae3448e69e8ac4bc3450016801920110776f726b6572403132372e302e302e31'),
	(915967992127975549, 221230463406737, 221230463406742, 6, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f6661696c6564', NULL, '\x0805121b7b224974656d223a226661696c6564222c22436f756e74223a317d2801389fc89186ae34409fc89186ae34488cca9186ae34500368027a0d4f7574206f662070617065722e920110776f726b6572403132372e302e302e31'),
	(915967992127975549, 221230463406743, 221230463406744, 2, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f63616e63656c6c6564', NULL, '\x0805121e7b224974656d223a2263616e63656c6c6564222c22436f756e74223a317d280138cbcb9186ae344088f9ca94b37748cdcb9186ae3450047a16546865206a6f62207761732063616e63656c6c65642e'),
	(915967992127975549, 221230463406744, 221230463406744, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f6661696c65642f000001a2e0c465cd000000000000000463616e63656c6c6564', NULL, '\x63616e63656c6c6564'),
	(915967992127975549, 221230463406745, 221230463406745, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f676174652f676c6f626578', NULL, '\x08011001'),
	(915967992127975549, 221230463406686, 221230463406686, 1, 0, '\x706178746f722f73746174652f732f0706706175736564', NULL, '\x0a0a53756363656564696e671956522f3b35c9000021010000000000000042220a072088f9ca94b37710a0e78f86ae34190000000000000000210000000000000000'),
	(915967992127975549, 221230463406685, 221230463406705, 4, 0, '\x706178746f722f73746174652f732f0709657868617573746564', NULL, '\x0a074661696c696e67196d522f3b35c9000021040000000000000042220a07208899d7a1f62d108899d7a1f62d1964f6c3e0a20100002179f6c3e0a2010000'),
	(915967992127975549, 221230463406722, 221230463406733, 4, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f6c6f7374', NULL, '\x080412197b224974656d223a226c6f7374222c22436f756e74223a317d280138de8c9186ae3440de8c9186ae3448b4c59186ae34680270017a36546865206e6f646520776f726b6572403132372e302e302e312063726173686564206f72206c6f7374206974732073657373696f6e2e8001cfc3e8bc95afffcd42880104920110776f726b6572403132372e302e302e31'),
	(915967992127975549, 221230463406683, 221230463406691, 2, 0, '\x706178746f722f73746174652f732f070b696e746572727570746564', NULL, '\x0a07456e646c6573731953522f3b35c9000021020000000000000042220a07208899d7a1f62d108899d7a1f62d1931f6c3e0a2010000210000000000000000'),
	(915967992127975549, 221230463406684, 221230463406692, 2, 0, '\x706178746f722f73746174652f732f07087265747279696e67', NULL, '\x0a074661696c696e671954522f3b35c9000021020000000000000042220a07208899d7a1f62d108899d7a1f62d1931f6c3e0a2010000210000000000000000'),
	(915967992127975549, 221230463406680, 221230463406712, 8, 0, '\x706178746f722f73746174652f6a2f07087265747279696e67', NULL, '\x096c522f3b35c9000011050000000000000019bbf7c3e0a201000021cbf7c3e0a201000029b4f6c3e0a2010000300039000000000000000041000000000000000060014a280988cc35646f010000100019010000000000000021010000000000000029de8be5e4a20100003001522809b4f6c3e0a20100001001190100000000000000210100000000000000292c59d1e5a201000030015a5b08b4ed8f86ae3410beed8f86ae341900a90000000000002002280130013a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e48005a5b088899d7a1f62d10b1ec8f86ae341942500000000000002002280030013a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e4800'),
	(915967992127975549, 221230463406681, 221230463406704, 5, 0, '\x706178746f722f73746174652f6a2f0709657868617573746564', NULL, '\x096d522f3b35c90000110500000000000000190000000000000000210000000000000000290000000000000000300039000000000000000041000000000000000060014a280988cc35646f010000100019020000000000000021020000000000000029000000000000000030015228090000000000000000100019000000000000000021000000000000000029000000000000000030005a5b088899d7a1f62d10e4ec8f86ae34195f0d0000000000002002280030023a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e48015a5b088899d7a1f62d10b1ec8f86ae3419ad5c0000000000002002280030013a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e4800'),
	(915967992127975549, 221230463406679, 221230463406717, 3, 0, '\x706178746f722f73746174652f6a2f070b696e746572727570746564', NULL, '\x0953522f3b35c90000110300000000000000190000000000000000210000000000000000290000000000000000300039000000000000000041000000000000000060014a280988cc35646f0100001000190100000000000000210000000000000000290846c4e0a201000030005228090000000000000000100019000000000000000021000000000000000029000000000000000030005a31088899d7a1f62d10b1ec8f86ae341970802d0c000000002003280030013a1072756e6e6572403132372e302e302e314800'),
	(915967992127975549, 221230463406682, 221230463406721, 6, 0, '\x706178746f722f73746174652f6a2f0706706175736564', NULL, '\x0956522f3b35c9000011040000000000000019e2f7c3e0a2010000210000000000000000294846c4e0a20100003001390100000000000000417e322775cb0d844660014a28090000000000000000100019000000000000000021000000000000000029000000000000000030005228090000000000000000100019000000000000000021000000000000000029000000000000000030005a3108b1ec8f86ae3410b8ec8f86ae34193c290000000000002001280230013a1072756e6e6572403132372e302e302e314800'),
	(915967992127975549, 221230463406722, 221230463406722, 1, 0, '\x706178746f722f73746174652f77712f6d61696c', NULL, '\x'),
	(915967992127975549, 221230463406722, 221230463406780, 28, 0, '\x706178746f722f77616b652f712f6d61696c2f636f756e742f0000000000000000', NULL, '\x1004180f280138f76e'),
	(915967992127975549, 221230463406725, 221230463406725, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f636f756e742f000000000000001d', NULL, '\x18ffffffffffffffffff012001'),
	(915967992127975549, 221230463406752, 221230463406752, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f7363686564756c65642f000001a3a24debfa0000000000000009726563757272696e672d7265747279696e67', NULL, '\x726563757272696e672d7265747279696e67'),
	(915967992127975549, 221230463406733, 221230463406733, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72756e6e696e672f429bfd79579a21cf0000000000000004', NULL, '\x6c6f7374'),
	(915967992127975549, 221230463406736, 221230463406736, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f636f6d706c657465642f000001a3c8828f660000000000000001636f6d706c65746564', NULL, '\x636f6d706c65746564'),
	(915967992127975549, 221230463406742, 221230463406742, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f6661696c65642f000001a2e0c4650c00000000000000036661696c6564', NULL, '\x6661696c6564'),
	(915967992127975549, 221230463406759, 221230463406759, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f7363686564756c65642f0000048121f99772000000000000000c726563757272696e672d6661696c6564', NULL, '\x726563757272696e672d6661696c6564'),
	(915967992127975549, 221230463406747, 221230463406747, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f7363686564756c65642f000001a3b8ea2dd300000000000000067265747279696e67', NULL, '\x7265747279696e67'),
	(915967992127975549, 221230463406761, 221230463406761, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72756e6e696e672f429bfd79579a21cf0000000000000003', NULL, '\x72756e6e696e67'),
	(915967992127975549, 221230463406763, 221230463406763, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72756e6e696e672f429bfd79579a21cf0000000000000002', NULL, '\x63616e63656c6c696e67'),
	(915967992127975549, 221230463406765, 221230463406765, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72756e6e696e672f429bfd79579a21cf0000000000000001', NULL, '\x64656c6574696e67'),
	(915967992127975549, 221230463406767, 221230463406767, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72756e6e696e672f429bfd79579a21cf0000000000000000', NULL, '\x7265706c61636564'),
	(915967992127975549, 221230463406732, 221230463406767, 20, 0, '\x706178746f722f77616b652f712f6d61696c2f636f756e742f0000000000000010', NULL, '\x080518f5ffffffffffffffff01200428013001384c'),
	(915967992127975549, 221230463406748, 221230463406748, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f726563757272696e67', NULL, '\x0801121e7b224974656d223a22726563757272696e67222c22436f756e74223a317d221e0a0d3330203020372032392032202a120d4575726f70652f4265726c696e2801389ecd9186ae3440b080f9bab53548b080f9bab5355007'),
	(915967992127975549, 221230463406748, 221230463406748, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f7363686564756c65642f000001ab575e40300000000000000007726563757272696e67', NULL, '\x726563757272696e67'),
	(915967992127975549, 221230463406749, 221230463406752, 4, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f726563757272696e672d7265747279696e67', NULL, '\x080112277b224974656d223a22726563757272696e672d7265747279696e67222c22436f756e74223a317d22071880e0d489e45b280138a0cd9186ae3440a8cd9186ae3448fad7b792ba34500968017a0d4f7574206f662070617065722e920110776f726b6572403132372e302e302e31a801a0ade68f929001'),
	(915967992127975549, 221230463406753, 221230463406759, 7, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f726563757272696e672d6661696c6564', NULL, '\x080112257b224974656d223a22726563757272696e672d6661696c6564222c22436f756e74223a317d22071880e0d489e45b280138f2ce9186ae3440f2aee68f92900148f2aee68f929001500c7a0d4f7574206f662070617065722e920110776f726b6572403132372e302e302e31'),
	(915967992127975549, 221230463406760, 221230463406760, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f676174652f61636d65', NULL, '\x08011001'),
	(915967992127975549, 221230463406760, 221230463406761, 2, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f72756e6e696e67', NULL, '\x0804121c7b224974656d223a2272756e6e696e67222c22436f756e74223a317d1a0461636d65280138a8d29186ae3440a8d29186ae3448b0d29186ae34500d58a7a5bdd9d3a632600168018001cfc3e8bc95afffcd42880103920110776f726b6572403132372e302e302e31'),
	(915967992127975549, 221230463406762, 221230463406768, 3, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f63616e63656c6c696e67', NULL, '\x0804121f7b224974656d223a2263616e63656c6c696e67222c22436f756e74223a317d280138fdd39186ae3440fdd39186ae344888d49186ae34500e68018001cfc3e8bc95afffcd42880102920110776f726b6572403132372e302e302e31980101'),
	(915967992127975549, 221230463406764, 221230463406769, 3, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f64656c6574696e67', NULL, '\x0804121d7b224974656d223a2264656c6574696e67222c22436f756e74223a317d28013890d49186ae344090d49186ae344898d49186ae34500f68018001cfc3e8bc95afffcd42880101920110776f726b6572403132372e302e302e31980102'),
	(915967992127975549, 221230463406766, 221230463406770, 3, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f7265706c61636564', NULL, '\x0804121d7b224974656d223a227265706c61636564222c22436f756e74223a317d2801389fd49186ae34409fd49186ae3448a2d49186ae34501068018001cfc3e8bc95afffcd42920110776f726b6572403132372e302e302e31a201320801121e7b224974656d223a22737563636573736f72222c22436f756e74223a317d280138d8d49186ae3440d8d49186ae34'),
	(915967992127975549, 221230463406771, 221230463406771, 1, 0, '\x706178746f722f73746174652f77712f706175736564', NULL, '\x0801'),
	(915967992127975549, 221230463406772, 221230463406772, 1, 0, '\x706178746f722f73746174652f772f7061757365642f6a6f622f316132653063343661363633333937373764626630346261313534', NULL, '\x080312197b224974656d223a2268656c64222c22436f756e74223a317d38e6d49186ae3440e6d49186ae3448e8d49186ae345001'),
	(915967992127975549, 221230463406772, 221230463406772, 1, 0, '\x706178746f722f77616b652f712f7061757365642f72656164792f000001a2e0c46a680000000000000001316132653063343661363633333937373764626630346261313534', NULL, '\x316132653063343661363633333937373764626630346261313534'),
	(915967992127975549, 221230463406772, 221230463406772, 1, 0, '\x706178746f722f77616b652f712f7061757365642f636f756e742f0000000000000031', NULL, '\x180138dd05'),
	(915967992127975549, 221230463406773, 221230463406773, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f7363686564756c6564', NULL, '\x0801121e7b224974656d223a227363686564756c6564222c22436f756e74223a317d280138edd49186ae344088f9ca94b3774888f9ca94b3775014'),
	(915967992127975549, 221230463406773, 221230463406773, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f7363686564756c65642f000003bb3292bc8800000000000000147363686564756c6564', NULL, '\x7363686564756c6564'),
	(915967992127975549, 221230463406774, 221230463406774, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f626568696e642d7265747279', NULL, '\x080212217b224974656d223a22626568696e642d7265747279222c22436f756e74223a317d1a06676c6f626578280138f0d49186ae3440f0d49186ae3448f0d49186ae34501558b5a5bdd9d3a632'),
	(915967992127975549, 221230463406774, 221230463406774, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f626c6f636b65642f000001a2e0c46a700000000000000015626568696e642d7265747279', NULL, '\x626568696e642d7265747279'),
	(915967992127975549, 221230463406774, 221230463406774, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f6c696e652f676c6f626578ff0000c9353b2f52b50000000000000015626568696e642d7265747279', NULL, '\x626568696e642d7265747279'),
	(915967992127975549, 221230463406775, 221230463406775, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f626c6f636b65642d7a', NULL, '\x0802121e7b224974656d223a22626c6f636b65642d7a222c22436f756e74223a317d1a0461636d65280138f6d49186ae3440f6d49186ae3448f7d49186ae34501658b6a5bdd9d3a632'),
	(915967992127975549, 221230463406775, 221230463406775, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f626c6f636b65642f000001a2e0c46a770000000000000016626c6f636b65642d7a', NULL, '\x626c6f636b65642d7a'),
	(915967992127975549, 221230463406775, 221230463406775, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f6c696e652f61636d65ff0000c9353b2f52b60000000000000016626c6f636b65642d7a', NULL, '\x626c6f636b65642d7a'),
	(915967992127975549, 221230463406776, 221230463406776, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f626c6f636b65642d61', NULL, '\x0802121e7b224974656d223a22626c6f636b65642d61222c22436f756e74223a317d1a0461636d6528013890d59186ae344090d59186ae344890d59186ae34501758b7a5bdd9d3a632'),
	(915967992127975549, 221230463406776, 221230463406776, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f626c6f636b65642f000001a2e0c46a900000000000000017626c6f636b65642d61', NULL, '\x626c6f636b65642d61'),
	(915967992127975549, 221230463406776, 221230463406776, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f6c696e652f61636d65ff0000c9353b2f52b70000000000000017626c6f636b65642d61', NULL, '\x626c6f636b65642d61'),
	(915967992127975549, 221230463406777, 221230463406777, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f626c6f636b65642d6d', NULL, '\x0802121e7b224974656d223a22626c6f636b65642d6d222c22436f756e74223a317d1a0461636d65280138a0d59186ae3440a0d59186ae3448a0d59186ae34501858b8a5bdd9d3a632'),
	(915967992127975549, 221230463406777, 221230463406777, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f626c6f636b65642f000001a2e0c46aa00000000000000018626c6f636b65642d6d', NULL, '\x626c6f636b65642d6d'),
	(915967992127975549, 221230463406777, 221230463406777, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f6c696e652f61636d65ff0000c9353b2f52b80000000000000018626c6f636b65642d6d', NULL, '\x626c6f636b65642d6d'),
	(915967992127975549, 221230463406778, 221230463406778, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f676174652f5a6fc3ab27732fe282ac', NULL, '\x08011001'),
	(915967992127975549, 221230463406778, 221230463406778, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f72656164792d776974682d6b6579', NULL, '\x080312237b224974656d223a2272656164792d776974682d6b6579222c22436f756e74223a317d1a0a5a6fc3ab27732fe282ac280138b9d59186ae3440b9d59186ae3448bfd59186ae34501958b9a5bdd9d3a6326001'),
	(915967992127975549, 221230463406778, 221230463406778, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72656164792f000001a2e0c46abf000000000000001972656164792d776974682d6b6579', NULL, '\x72656164792d776974682d6b6579005a6fc3ab27732fe282ac'),
	(915967992127975549, 221230463406779, 221230463406779, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f316132653063343661633132646561326163353435623438373035', NULL, '\x080312257b224974656d223a2272656164792d776974686f75742d6964222c22436f756e74223a317d38c1d59186ae3440c1d59186ae3448c1d59186ae34501a'),
	(915967992127975549, 221230463406779, 221230463406779, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72656164792f000001a2e0c46ac1000000000000001a316132653063343661633132646561326163353435623438373035', NULL, '\x316132653063343661633132646561326163353435623438373035'),
	(915967992127975549, 221230463406780, 221230463406780, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f7265616479', NULL, '\x0803121a7b224974656d223a227265616479222c22436f756e74223a317d2801323730302d36356563353537613362393535313234663636636561346138393634306261652d373933303466363330396466663933352d303038c8d59186ae3440c8d59186ae3448c8d59186ae34501b'),
	(915967992127975549, 221230463406780, 221230463406780, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72656164792f000001a2e0c46ac8000000000000001b7265616479', NULL, '\x7265616479'),
	(915967992127975549, 221230463406807, 221230463406809, 2, 2304600358393424800, '\x706178746f722f6c6f636b732f070571756575651ffb95d0cf472ba00000000000000008', NULL, '\x0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a20318102094f99186ae3452263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e31343e52263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e31323e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e383e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e363e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e343e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63'),
	(915967992127975549, 221230463406806, 221230463406811, 3, 2304600358393424800, '\x706178746f722f6c6f636b732f070571756575651ffb95d0cf472ba00000000000000007', NULL, '\x0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203180e2094f99186ae3428d2909286ae3452263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e31323e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e383e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e363e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e343e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63'),
	(915967992127975549, 221230463406798, 221230463406798, 1, 2304600358393424800, '\x706178746f722f73657373696f6e732f31666662393564306366343732626130', NULL, '\x0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a2031a0f3132372e302e302e313a333434323322103a211a80d67e72ce39391b3b3490ece8520f093a211a80d67e72ce1a043c18b84a522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0'),
	(915967992127975549, 221230463406799, 221230463406799, 1, 2304600358393424800, '\x706178746f722f6c6f636b732f07036164611ffb95d0cf472ba00000000000000001', NULL, '\x0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203180220eff89186ae34'),
	(915967992127975549, 221230463406800, 221230463406800, 1, 2304600358393424800, '\x706178746f722f6c6f636b732f0f02070668616d6c657403010c1ffb95d0cf472ba00000000000000002', NULL, '\x0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203180420f6f89186ae34'),
	(915967992127975549, 221230463406801, 221230463406801, 1, 2304600358393424800, '\x706178746f722f6c6f636b732f0301d61ffb95d0cf472ba00000000000000003', NULL, '\x0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203180620faf89186ae34'),
	(915967992127975549, 221230463406802, 221230463406802, 1, 2304600358393424800, '\x706178746f722f6c6f636b732f07d00f6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6bf35208be7baaee5f699fdacfcce3360fb4573fdd04f2eccb55839aca89611d52', '\x706178746f722f6c6f636b732f07d00f6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b1ffb95d0cf472ba00000000000000004', '\x0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a20318082087f99186ae34'),
	(915967992127975549, 221230463406803, 221230463406803, 1, 2304600358393424800, '\x706178746f722f6e616d65732f742f070974656d706f72617279', NULL, '\x0a1d0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203180112096b65657065722e7631188ff99186ae34'),
	(915967992127975549, 221230463406805, 221230463406805, 1, 2304600358393424800, '\x706178746f722f6c6f636b732f07056f757465721ffb95d0cf472ba00000000000000006', NULL, '\x0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203180c2093f99186ae34'),
	(915967992127975549, 221230463406812, 221230463406812, 1, 2304600358393424800, '\x706178746f722f6c6f636b732f07067368617265649ffb95d0cf472ba00000000000000009', NULL, '\x0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203181220d4909286ae343001'),
	(915967992127975549, 221230463406813, 221230463406813, 1, 2304600358393424800, '\x706178746f722f6c6f636b732f070973656d6170686f72659ffb95d0cf472ba0000000000000000a', NULL, '\x0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203181420d7909286ae3430013805'),
	(915967992127975549, 221230463406814, 221230463406815, 2, 2304600358393424800, '\x706178746f722f6c6f636b732f070875706772616465641ffb95d0cf472ba0000000000000000b', NULL, '\x0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203181620e1909286ae3430024002'),
	(915967992127975549, 221230463406816, 221230463406817, 2, 2304600358393424800, '\x706178746f722f6c6f636b732f07067368617265641ffb95d0cf472ba0000000000000000c', NULL, '\x0a10686f6c646572403132372e302e302e3110b1d6c38fb1f0a203181820e5909286ae343002400152263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e32323e52263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e32303e52263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e31383e52263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e31363e52263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e31343e52263c686f6c646572403132372e302e302e3123313834323234343931383234323039372e31323e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e383e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e363e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e343e52253c686f6c646572403132372e302e302e3123313834323234343931383234323039372e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63');

INSERT INTO paxtor.paxtor_leases VALUES
	(915967992127975549, 2304600358393424800, 1096, '2027-01-04 12:55:03.01407+00', 3600);

ALTER TABLE ONLY paxtor.paxtor_changes
    ADD CONSTRAINT paxtor_changes_pkey PRIMARY KEY (cluster, revision);

ALTER TABLE ONLY paxtor.paxtor_head
    ADD CONSTRAINT paxtor_head_pkey PRIMARY KEY (cluster);

ALTER TABLE ONLY paxtor.paxtor_kv
    ADD CONSTRAINT paxtor_kv_pkey PRIMARY KEY (cluster, key);

ALTER TABLE ONLY paxtor.paxtor_leases
    ADD CONSTRAINT paxtor_leases_pkey PRIMARY KEY (cluster, id);

CREATE INDEX paxtor_kv_lease ON paxtor.paxtor_kv USING btree (lease, created) WHERE (lease <> 0);

CREATE INDEX paxtor_kv_queue ON paxtor.paxtor_kv USING btree ((
CASE
    WHEN (substr(key, 1, 13) = '\x706178746f722f6c6f636b732f'::bytea) THEN (int8send(cluster) || substr(key, '-15'::integer, LEAST(length(key), 2000)))
    ELSE NULL::bytea
END), created) WHERE (
CASE
    WHEN (substr(key, 1, 13) = '\x706178746f722f6c6f636b732f'::bytea) THEN (int8send(cluster) || substr(key, '-15'::integer, LEAST(length(key), 2000)))
    ELSE NULL::bytea
END IS NOT NULL);

