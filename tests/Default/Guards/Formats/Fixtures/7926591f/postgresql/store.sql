SET check_function_bodies = false;

CREATE SCHEMA paxtor;

CREATE PROCEDURE paxtor.paxtor_commit(IN c bigint, IN known bigint, IN writes boolean, IN answer_limit integer, IN hint text, IN kinds integer[], IN modes integer[], IN jumps integer[], IN args bigint[], IN keys bytea[], IN stops bytea[], IN vals bytea[], INOUT numbers bigint[], INOUT items bytea[])
    LANGUAGE plpgsql
    AS $$
DECLARE
  -- The sections of args.
  steps constant integer := cardinality(kinds);
  is_earlier_node constant boolean := cardinality(args) = steps;
  may_defer_flush constant boolean := args[steps + 1] IS NOT DISTINCT FROM -1;
  deferred constant bigint := nullif(greatest(args[steps + 1], 0), 0);
  floors constant bigint[] := args[steps + 2:2 * steps + 1];
  shortcuts constant bigint[] := args[2 * steps + 2:3 * steps + 1];

  -- The cluster's head.
  head tid;
  began bigint;                    -- the revision before the batch
  last bigint;                     -- the revision before the current transaction
  forgotten bigint;                -- the changes up to this revision are deleted

  -- The current transaction.
  i integer := 1;                  -- the step
  kind text;
  changed boolean := false;
  room bigint := answer_limit;     -- the bytes that it may still read

  -- What the steps gather.
  spent bigint := 0;               -- the bytes that earlier transactions have read
  live_lease bigint := 0;          -- the last lease that was found alive
  longest integer := 0;            -- the longest TTL that was granted
  events bytea[] := '{}';          -- the changes of watched keys
  topics integer := 0;             -- their groups, as bits: 1 locks, 2 claims, 4 others, 8 signals. See KeyGroups.cs.
  released bytea[] := '{}';        -- the deleted entries of locks' queues
  released_floors bigint[];

  -- How the batch becomes durable.
  flushes boolean := false;        -- under the lock, which saves a transaction
  answers_early boolean;           -- the node's next batch flushes it
  pending bigint;                  -- the name of the row that says that it is not durable yet

  -- These have a meaning only within a step.
  done boolean;
  k bytea;
  n bigint;
  queue_floor bigint;
  item bytea;
BEGIN
  -- Part 1. A batch that writes takes the cluster's lock, and one that only reads takes a snapshot.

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
  -- While any transaction of the database stays open, the old versions of a row pile up before the newest. So the head
  -- is found by scanning the index backwards, for which the planner needs a range.
  SELECT t.revision, t.compacted, t.ctid INTO began, forgotten, head FROM "paxtor".paxtor_head t
    WHERE t.cluster BETWEEN c AND c AND "paxtor".paxtor_is_current(t, t.xmin, t.tableoid, known)
    ORDER BY t.cluster DESC;
  IF NOT FOUND THEN
    RAISE SQLSTATE 'PX001' USING MESSAGE = 'Paxtor must check the history of this database.';
  END IF;
  last := began;
  numbers := array_fill(0::bigint, ARRAY[steps + 1]);
  items := array_fill(NULL::bytea, ARRAY[steps + 1]);

  -- Part 2. The steps. Sets look each key up in a subquery, since the planner may turn a join into a scan of all keys.

  <<each_step>>
  WHILE i <= steps LOOP

    -- A shortcut either moves i past the steps that it has run, or leaves them to run one by one.
    IF shortcuts[i] > 0 THEN
      DECLARE
        first constant integer := i;
        reach constant integer := args[3 * steps + 1 + i];
      BEGIN
        CASE ('{CompareAll, GetAll, PutAll, DeleteAll, GetLastOfGroups, Announce}'::text[])[shortcuts[i]]
        WHEN 'CompareAll' THEN -- Passes RevisionIs steps, up to the first that fails.
          SELECT coalesce(min(s), reach + 1) INTO i FROM generate_series(first, reach) s
            WHERE args[s] <> coalesce((SELECT CASE modes[s] WHEN 1 THEN created ELSE modified END
              FROM "paxtor".paxtor_kv WHERE cluster = c AND key = keys[s]), 0);

        WHEN 'GetAll' THEN -- GetRange steps for the first keys of a range, and GetKey steps as ranges of one key.
          -- It gives up if a row exceeds its share of the room, with the 40 bytes of its header, or has a long key.
          DECLARE
            share constant bigint := room / (reach - first + 1);
            pages bytea[];
            bytes bigint;
            all_fit boolean;
          BEGIN
            SELECT array_agg(page.item), coalesce(sum(length(page.item)), 0), bool_and(page.fits) IS NOT false
              INTO pages, bytes, all_fit
              FROM generate_series(first, reach) s, LATERAL (
                SELECT string_agg("paxtor".paxtor_item(key, value, created, modified, version, lease), '')
                    FILTER (WHERE fits) AS item,
                  bool_and(fits) AS fits
                FROM (
                  SELECT *,
                    long_key IS NULL AND 40 + length(key) + length(value) <= share / greatest(jumps[s], 1) AS fits
                  FROM "paxtor".paxtor_kv
                  WHERE cluster = c AND key >= keys[s] AND key < coalesce(stops[s], keys[s] || decode('00', 'hex'))
                  ORDER BY key LIMIT greatest(jumps[s], 1)) r) page;
            IF all_fit THEN
              items[first:reach] := pages;
              room := room - bytes;
              i := reach + 1;
            END IF;
          END;

        WHEN 'PutAll' THEN -- Put and Insert steps for distinct keys that nobody watches.
          INSERT INTO "paxtor".paxtor_kv AS t
            SELECT c, last + 1, last + 1, 1, args[s], keys[s], NULL, vals[s] FROM generate_series(first, reach) s
            ON CONFLICT (cluster, key) DO UPDATE
            SET modified = excluded.modified, version = t.version + 1, lease = excluded.lease, value = excluded.value;
          changed := true;
          i := reach + 1;

        WHEN 'DeleteAll' THEN -- DeleteKey steps for distinct keys that nobody watches.
          DECLARE
            places tid[];
            counts bigint[];
          BEGIN
            SELECT array_agg(place), array_agg(num_nonnulls(place)) INTO places, counts
              FROM (SELECT (SELECT ctid FROM "paxtor".paxtor_kv WHERE cluster = c AND key = keys[s])
                FROM generate_series(first, reach) s OFFSET 0) r (place);
            DELETE FROM "paxtor".paxtor_kv WHERE ctid = ANY (places);
            changed := changed OR FOUND;
            numbers[first:reach] := counts;
            i := reach + 1;
          END;

        WHEN 'GetLastOfGroups' THEN -- A GetRange in which no two keys share their first reach bytes.
          -- It reads backwards, and jumps from each key to before its group, over the dead rows of that group.
          WITH RECURSIVE walk (stop, item) AS (
            SELECT stops[first], NULL::bytea
            UNION ALL
            SELECT previous.* FROM walk, LATERAL (
              SELECT substr(key, 1, reach), "paxtor".paxtor_item(key, value, created, modified, version, lease)
              FROM "paxtor".paxtor_kv WHERE cluster = c AND key >= keys[first] AND key < walk.stop
              ORDER BY key DESC LIMIT 1) previous)
          SELECT string_agg(walk.item, '' ORDER BY walk.stop) INTO item FROM walk;
          items[i] := item;
          room := room - coalesce(length(item), 0);
          i := i + 1;

        WHEN 'Announce' THEN -- A Put that only watches see. It leaves no row whose old versions could pile up.
          events := events || "paxtor".paxtor_item(keys[i], vals[i], last + 1, last + 1, 1, args[i]);
          topics := topics | modes[i];
          changed := true;
          i := i + 1;

        ELSE
          NULL; -- One of a later release.
        END CASE;
        CONTINUE WHEN i > first;
      END;
    END IF;

    -- The kinds are numbered from 0. See StepKind.cs.
    kind := ('[0:18]={End, SameAs, LeaseLives, RevisionIs, IsEmpty, Holds, Insert, DeleteKey, GetNewest, GetOldest,
      GetKey, GetRange, Put, Count, DeleteRange, Grant, Revoke, EnterAll, LeaveAll}'::text[])[kinds[i]];
    CASE kind
    WHEN 'End' THEN -- Ends a transaction, and jumps to the next. Its number is the revision.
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

    -- A condition that fails gets the number 1, and jumps. Without a jump, it ends the batch.
    WHEN 'RevisionIs', 'LeaseLives', 'SameAs', 'IsEmpty', 'Holds' THEN
      CASE kind
      WHEN 'RevisionIs' THEN -- The key was created (mode 1) or modified (mode 2) at arg, or is missing if that is 0.
        k := "paxtor".paxtor_index_key(keys[i]);
        SELECT CASE modes[i] WHEN 1 THEN created ELSE modified END INTO n
          FROM "paxtor".paxtor_kv WHERE cluster = c AND key = k;
        done := coalesce(n, 0) = args[i];
      WHEN 'LeaseLives' THEN -- The lease in arg.
        done := args[i] = live_lease;
        IF NOT done THEN
          PERFORM FROM "paxtor".paxtor_leases WHERE cluster = c AND id = args[i] AND ttl > 0;
          done := FOUND;
          live_lease := CASE WHEN done THEN args[i] ELSE 0 END;
        END IF;
      WHEN 'SameAs' THEN -- The verdict of the step in arg.
        done := numbers[args[i]] = 0;
      WHEN 'IsEmpty' THEN -- The range from key to stop.
        IF floors[i] > 0 THEN
          PERFORM FROM "paxtor".paxtor_kv WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || keys[i] AND created >= floors[i] LIMIT 1;
        ELSE
          PERFORM FROM "paxtor".paxtor_kv WHERE cluster = c AND key >= keys[i] AND key < stops[i] LIMIT 1;
        END IF;
        done := NOT FOUND;
      WHEN 'Holds' THEN -- Any other comparison.
        done := "paxtor".paxtor_holds(
          c, keys[i], stops[i], target => modes[i] & 7, op => modes[i] >> 3, number => args[i], operand => vals[i]);
      END CASE;
      IF NOT done THEN
        EXIT WHEN jumps[i] = 0;
        numbers[i] := 1;
        i := jumps[i];
        CONTINUE;
      END IF;

    -- A read's item is what it has found. A read of a range finds the keys from key to stop that were created up to
    -- arg. With a floor, the range lies in a lock's queue. That of GetNewest is the whole queue. For the others, val
    -- names the queue, and the range is compared with an expression, so that the planner cannot prefer the primary key.
    WHEN 'GetKey', 'GetNewest', 'GetOldest', 'GetRange' THEN
      queue_floor := abs(floors[i]);
      CASE
      WHEN room < 0 THEN
        item := NULL;
      WHEN kind = 'GetKey' THEN
        k := "paxtor".paxtor_index_key(keys[i]);
        SELECT "paxtor".paxtor_item(keys[i], value, created, modified, version, lease) INTO item
          FROM "paxtor".paxtor_kv WHERE cluster = c AND key = k;
      WHEN kind = 'GetNewest' AND queue_floor > 0 THEN
        SELECT "paxtor".paxtor_item(key, value, created, modified, version, lease) INTO item FROM "paxtor".paxtor_kv
          WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || keys[i] AND created BETWEEN queue_floor AND args[i]
          ORDER BY created DESC LIMIT 1;
      WHEN kind = 'GetNewest' THEN
        SELECT "paxtor".paxtor_item(coalesce(long_key, key), value, created, modified, version, lease) INTO item
          FROM (SELECT * FROM "paxtor".paxtor_kv
            WHERE cluster = c AND key >= keys[i] AND key < stops[i] AND created <= args[i]
            ORDER BY created DESC LIMIT 1) newest;
      WHEN kind = 'GetOldest' AND queue_floor > 0 AND vals[i] IS NOT NULL THEN
        SELECT "paxtor".paxtor_item(key, value, created, modified, version, lease) INTO item FROM "paxtor".paxtor_kv
          WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || vals[i] AND created BETWEEN queue_floor AND args[i]
            AND coalesce(long_key, key) >= keys[i] AND coalesce(long_key, key) < stops[i]
          ORDER BY created LIMIT 1;
      WHEN kind = 'GetOldest' THEN
        SELECT "paxtor".paxtor_item(coalesce(long_key, key), value, created, modified, version, lease) INTO item
          FROM (SELECT * FROM "paxtor".paxtor_kv
            WHERE cluster = c AND key >= keys[i] AND key < stops[i] AND created <= args[i]
            ORDER BY created LIMIT 1) oldest;
      WHEN kind = 'GetRange' THEN
        DECLARE
          top constant integer := jumps[i]; -- 0 for all
          sort constant integer := modes[i] & 7;
          by_key constant boolean := sort = 0;
          by_age constant boolean := sort = 2;
          descending constant boolean := modes[i] & 8 > 0;
          omit_over constant integer := modes[i] >> 4;
        BEGIN
          IF queue_floor > 0 AND top > 0 AND (by_key OR by_age) AND NOT descending THEN
            SELECT string_agg("paxtor".paxtor_item(key, CASE WHEN length(value) > omit_over THEN '' ELSE value END,
                created, modified, version, lease), '' ORDER BY place, key)
              INTO item
              FROM (SELECT *, CASE WHEN by_age THEN created END AS place FROM "paxtor".paxtor_kv
                WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || vals[i] AND created BETWEEN queue_floor AND args[i]
                  AND coalesce(long_key, key) >= keys[i] AND coalesce(long_key, key) < stops[i]
                ORDER BY place, key LIMIT top) page;
          ELSE
            item := "paxtor".paxtor_get(c, keys[i], stops[i], sort, descending, top, args[i], omit_over, room);
          END IF;
        END;
      END CASE;
      IF item IS NOT NULL THEN
        items[i] := item;
        room := room - length(item);
      END IF;

    -- In a write of one key, mode is the key's topic, or 0 if nobody watches it. In a put, arg is the lease.
    WHEN 'Insert' THEN -- A short key that is known not to exist.
      INSERT INTO "paxtor".paxtor_kv VALUES (c, last + 1, last + 1, 1, args[i], keys[i], NULL, vals[i]);
      changed := true;
      IF modes[i] > 0 THEN
        events := events || "paxtor".paxtor_item(keys[i], vals[i], last + 1, last + 1, 1, args[i]);
        topics := topics | modes[i];
      END IF;

    WHEN 'DeleteKey' THEN -- Its number is 1 if the key existed.
      k := "paxtor".paxtor_index_key(keys[i]);
      DELETE FROM "paxtor".paxtor_kv WHERE cluster = c AND key = k;
      IF FOUND THEN
        changed := true;
        numbers[i] := 1;
        IF modes[i] > 0 THEN
          events := events || "paxtor".paxtor_item(keys[i], '', 0, last + 1, 0, 0);
          topics := topics | modes[i];
          IF modes[i] = 1 THEN -- the topic of locks
            released := released || keys[i];
            released_floors := released_floors || floors[i];
          END IF;
        END IF;
      END IF;

    WHEN 'Put' THEN -- Any key.
      DECLARE
        new_created bigint;
        new_version bigint;
      BEGIN
        INSERT INTO "paxtor".paxtor_kv AS t
          VALUES (c, last + 1, last + 1, 1, args[i], "paxtor".paxtor_index_key(keys[i]),
            CASE WHEN length(keys[i]) > 2000 THEN keys[i] END, vals[i])
          ON CONFLICT (cluster, key) DO UPDATE
          SET modified = excluded.modified, version = t.version + 1, lease = excluded.lease, value = excluded.value
          RETURNING t.created, t.version INTO new_created, new_version;
        changed := true;
        IF modes[i] > 0 THEN
          events := events || "paxtor".paxtor_item(keys[i], vals[i], new_created, last + 1, new_version, args[i]);
          topics := topics | modes[i];
        END IF;
      END;

    -- The steps of these two kinds, up to the one in jump, are each a whole transaction. If one would fail, the batch
    -- ends before all of them. The number is the revision before them. See LockRun.cs.
    WHEN 'EnterAll' THEN -- Each adds its key to a lock's queue. If it has a stop, it first reads the newest entry.
      DECLARE
        j constant integer := jumps[i];
        predecessors bytea[];
        has_entered boolean;
      BEGIN
        SELECT array_agg(newest.item), bool_or((newest.item IS NOT NULL OR u.stop IS NULL) AND (
            SELECT true FROM "paxtor".paxtor_kv t WHERE t.cluster = c AND t.key = u.key))
          INTO predecessors, has_entered
          FROM unnest(keys[i:j], stops[i:j], floors[i:j]) u (key, stop, floor), LATERAL (
            SELECT CASE WHEN u.stop IS NULL THEN NULL WHEN u.floor > 0
              THEN (SELECT "paxtor".paxtor_item(key, value, created, modified, version, lease) FROM "paxtor".paxtor_kv
                WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || substr(u.key, 1, length(u.key) - 16) AND created >= u.floor
                ORDER BY created DESC LIMIT 1)
              ELSE (SELECT "paxtor".paxtor_item(coalesce(long_key, key), value, created, modified, version, lease)
                FROM (SELECT * FROM "paxtor".paxtor_kv t
                  WHERE t.cluster = c AND t.key >= substr(u.key, 1, length(u.key) - 16) AND t.key < u.stop
                  ORDER BY t.created DESC LIMIT 1) entry)
            END OFFSET 0) newest (item);
        EXIT each_step WHEN has_entered;
        items[i:j] := predecessors;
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
      END;

    WHEN 'LeaveAll' THEN -- Each deletes its key from a lock's queue.
      DECLARE
        j constant integer := jumps[i];
        places tid[];
      BEGIN
        SELECT array_agg((SELECT t.ctid FROM "paxtor".paxtor_kv t WHERE t.cluster = c AND t.key = u.key)),
            string_agg("paxtor".paxtor_item(u.key, '', 0, last + u.n, 0, 0), '')
          INTO places, item FROM unnest(keys[i:j]) WITH ORDINALITY u (key, n);
        EXIT each_step WHEN array_position(places, NULL) > 0;
        DELETE FROM "paxtor".paxtor_kv WHERE ctid = ANY (places);
        released := released || keys[i:j];
        released_floors := released_floors || floors[i:j];
        events := events || item;
        topics := topics | 1;
        numbers[i] := last;
        last := last + j - i + 1;
        i := j;
      END;

    WHEN 'Count' THEN -- The keys of a range, which is given as for a read.
      IF floors[i] <> 0 THEN
        SELECT count(*) INTO n FROM "paxtor".paxtor_kv
          WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || vals[i] AND created >= abs(floors[i])
            AND coalesce(long_key, key) >= keys[i] AND coalesce(long_key, key) < stops[i];
      ELSE
        SELECT count(*) INTO n FROM "paxtor".paxtor_range(c, keys[i], stops[i]);
      END IF;
      numbers[i] := n;

    WHEN 'DeleteRange' THEN -- Its number is that of the keys.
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
        topics := 7; -- locks, claims and others
      END IF;

    -- A change of the lease in arg is flushed under the lock, since no revision stands for it.
    WHEN 'Grant' THEN -- Its number is 0 if the lease exists.
      DECLARE
        seconds constant integer := jumps[i];
        granted constant integer := 1;
        paused constant integer := 2;
      BEGIN
        UPDATE "paxtor".paxtor_leases SET ttl = greatest(ttl, seconds) WHERE cluster = c AND id = 0;
        IF FOUND THEN
          numbers[i] := paused;
        ELSE
          INSERT INTO "paxtor".paxtor_leases
            VALUES (c, args[i], pg_current_xact_id()::text::bigint, clock_timestamp(), seconds) ON CONFLICT DO NOTHING;
          numbers[i] := CASE WHEN FOUND THEN granted ELSE 0 END;
        END IF;
        flushes := true;
        longest := greatest(longest, CASE WHEN seconds <= 3600 THEN seconds END);
      END;

    WHEN 'Revoke' THEN -- With a val, only at that renewal. The oldest key, that of the session, goes last.
      DECLARE
        max_keys constant integer := 5000;
        revoked constant integer := 1;
        keys_left constant integer := 2;
      BEGIN
        UPDATE "paxtor".paxtor_leases SET ttl = 0
          WHERE cluster = c AND id = args[i]
            AND (vals[i] IS NULL OR ttl = 0 OR int8send(renewal) || int4send(ttl) = vals[i]);
        IF FOUND THEN
          live_lease := 0;
          flushes := true;
          WITH gone AS (
            DELETE FROM "paxtor".paxtor_kv WHERE ctid = ANY (ARRAY(
                SELECT ctid FROM "paxtor".paxtor_kv WHERE lease = args[i] AND lease <> 0 AND cluster + 0 = c
                ORDER BY created DESC LIMIT max_keys))
              RETURNING coalesce(long_key, key) AS key)
          SELECT count(*), string_agg("paxtor".paxtor_item(key, '', 0, last + 1, 0, 0), '' ORDER BY key)
              FILTER (WHERE "paxtor".paxtor_is_watched(key))
            INTO n, item FROM gone;
          changed := n > 0;
          room := room - n * (answer_limit / max_keys + 1);
          numbers[i] := keys_left;
          IF n < max_keys THEN
            DELETE FROM "paxtor".paxtor_leases WHERE cluster = c AND id = args[i];
            numbers[i] := revoked;
          END IF;
          IF item IS NOT NULL THEN
            events := events || item;
            topics := 7; -- locks, claims and others
          END IF;
        END IF;
      END;
    END CASE;
    i := i + 1;
  END LOOP;
  numbers[steps + 1] := i;

  -- Part 3. A batch that has changed something updates the head, and tells the watches.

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

    DECLARE
      successors bytea; -- Events without a revision, which name the first entry of each queue that was left.
    BEGIN
      IF hint = '' AND is_earlier_node THEN
        NULL; -- No waiter watches any of the keys, and the node keeps no floors.
      ELSIF cardinality(released) = 1 THEN -- The statement for several takes longer to start.
        k := substr(released[1], 1, length(released[1]) - 16);
        IF released_floors[1] > 0 THEN
          SELECT created INTO n FROM "paxtor".paxtor_kv
            WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || k AND created >= released_floors[1] ORDER BY created LIMIT 1;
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
          FROM (SELECT DISTINCT substr(r, 1, length(r) - 16), f FROM unnest(released, released_floors) u (r, f))
              queues (q, floor),
            LATERAL (SELECT CASE WHEN floor > 0
              THEN (SELECT created FROM "paxtor".paxtor_kv
                WHERE CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END = int8send(c) || q AND created >= floor ORDER BY created LIMIT 1)
              ELSE (SELECT min(created) FROM "paxtor".paxtor_kv WHERE cluster = c
                AND key > substr(q, 1, 2000) AND key < substr(q, 1, 2000) || decode(repeat('ff', 49), 'hex'))
            END OFFSET 0) oldest (first);
        items[steps + 1] := item;
      END IF;

      -- A notification wakes every listener of the database. So it is sent for the topics of others and signals, but
      -- for a release only if its queue has more entries.
      IF successors IS NOT NULL OR topics >= 4 THEN
        events := events || coalesce(successors, '');
        done := pg_notify('paxtor_' || to_hex(c), last || ' ' || topics || ' ' || hint) IS NULL;
      ELSIF may_defer_flush THEN
        answers_early := true;
      ELSIF began = known OR began = deferred AND deferred = known + 1 THEN
        -- No other node has written since this one last looked, so probably none waits for the lock. A single release
        -- that is yet to be flushed may have come between.
        flushes := true;
      END IF;
    END;
    IF topics > 0 THEN
      INSERT INTO "paxtor".paxtor_changes VALUES (c, last, topics, events);
    END IF;
    pending := last;
  ELSIF writes AND current_setting('synchronous_standby_names') <> '' THEN
    -- A commit whose wait for the standby was cancelled is visible. Its retry finds it and changes nothing, and only a
    -- commit that writes waits for the standby. So it writes a row, under a name that no revision has.
    pending := -pg_current_xact_id()::text::bigint;
  END IF;

  -- Part 4. The flush, which StoreRoutines.cs explains. A row of paxtor_changes under ~c, the complement of the
  -- cluster, marks a batch that is visible but may not be durable. That of a deferred flush has the batch's first key,
  -- which the batch that flushes it repeats.

  IF flushes THEN
    IF deferred IS NOT NULL THEN
      DELETE FROM "paxtor".paxtor_changes t WHERE cluster = ~c AND revision = deferred AND t.events = keys[1:1];
      IF NOT FOUND THEN
        RAISE SQLSTATE 'PX003' USING MESSAGE = 'A release may be lost: the server has restarted.';
      END IF;
    END IF;
    COMMIT;
    RETURN;
  END IF;

  -- Otherwise the lock ends before the flush, which the writers of all nodes then share.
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
  IF pending IS NULL AND deferred IS NULL THEN
    -- It has changed nothing, but what it has read must be durable, for which this target waits.
    done := began = known OR "paxtor".paxtor_holds(
      c, NULL, NULL, target => -1, op => 0, number => began, operand => NULL);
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
  ELSIF target IN (-2, -3) THEN
    RETURN number <= 2 AND to_regclass('"paxtor".paxtor_kv_queue') IS NOT NULL;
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
	(915967992127975549, 221680785511289, 4, '{"\\x0000c99e147953790000c99e1479537900000000000000011b5439ee0823ff3b00000020000000e1706178746f722f73657373696f6e732f316235343339656530383233666633620a0e686f7374403132372e302e302e3110a0a6f9e7e6fda2031a0f3132372e302e302e313a33343434312228f3dbd4ee2de6660754cfee325c1fa5682a267d6a4cbc0e77bdf7aff2b765278639391b3b3490ece8520f0954cfee325c1fa5681a043c18b84a521509f3dbd4ee2de6660710021a0832c59615598adc52521309bdf7aff2b76527861a0801000000c4f3ee215221092a267d6a4cbc0e7710031a1401000000559d240b80a22143f1f920bc9df547e3522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0","\\x"}'),
	(915967992127975549, 221680785511290, 4, '{"\\x0000c99e1479537a0000c99e1479537a00000000000000011b5439ee0823ff3b0000001a00000030706178746f722f6e616d65732f702f636c61696d2f07036164610a1b0a0e686f7374403132372e302e302e3110a0a6f9e7e6fda2031801120a677265657465722e763118f783eddcaf34","\\x0000c99e1479537a0000c99e1479537a00000000000000010000000000000000000000190000001f706178746f722f6e616d65732f702f737065632f07036164610a0a677265657465722e763112090a0568656c6c6f1000180120e0d4032801","\\x"}'),
	(915967992127975549, 221680785511291, 2, '{"\\x0000c99e1479537b0000c99e1479537b00000000000000011b5439ee0823ff3b0000001f0000002d706178746f722f6e616d65732f742f0f020707636172742e763107036164610a1b0a0e686f7374403132372e302e302e3110a0a6f9e7e6fda20318031207636172742e7631188284eddcaf34"}'),
	(915967992127975549, 221680785511296, 4, '{"\\x0000c99e147953800000c99e1479538000000000000000011b5439ee0823ff3b0000001800000030706178746f722f6e616d65732f702f636c61696d2f0301d60a1b0a0e686f7374403132372e302e302e3110a0a6f9e7e6fda2031805120a677265657465722e7631188d84eddcaf34","\\x0000c99e147953800000c99e1479538000000000000000010000000000000000000000170000001b706178746f722f6e616d65732f702f737065632f0301d60a0a677265657465722e763112090a0568656c6c6f100420b0e403","\\x"}'),
	(915967992127975549, 221680785511297, 2, '{"\\x0000c99e147953810000c99e1479538100000000000000011b5439ee0823ff3b0000001d0000002e706178746f722f6e616d65732f742f0f020707636172742e76310301d60a1c0a0e686f7374403132372e302e302e3110a0a6f9e7e6fda2031881081207636172742e7631189184eddcaf34"}'),
	(915967992127975549, 221680785511299, 2, '{"\\x0000c99e147953830000c99e1479538300000000000000011b5439ee0823ff3b000000230000002d706178746f722f6e616d65732f742f0f020707636172742e7631070764656c657465640a1b0a0e686f7374403132372e302e302e3110a0a6f9e7e6fda20318071207636172742e763118a684eddcaf34"}'),
	(915967992127975549, 221680785511301, 2, '{"\\x0000c99e147953850000c99e1479538500000000000000011b5439ee0823ff3b000000230000002d706178746f722f6e616d65732f742f0f020707636172742e763107076368616e6765640a1b0a0e686f7374403132372e302e302e3110a0a6f9e7e6fda20318091207636172742e763118b684eddcaf34"}'),
	(915967992127975549, 221680785511303, 4, '{"\\x0000c99e147953870000c99e1479538700000000000000011b5439ee0823ff3b0000002200000031706178746f722f6e616d65732f702f636c61696d2f0f02070668616d6c657403010c0a1c0a0e686f7374403132372e302e302e3110a0a6f9e7e6fda203188308120a677265657465722e763118ba84eddcaf34","\\x0000c99e147953870000c99e1479538700000000000000010000000000000000000000210000001b706178746f722f6e616d65732f702f737065632f0f02070668616d6c657403010c0a0a677265657465722e763112090a0568656c6c6f100220c8dc03","\\x"}'),
	(915967992127975549, 221680785511304, 2, '{"\\x0000c99e147953880000c99e1479538800000000000000011b5439ee0823ff3b000000270000002e706178746f722f6e616d65732f742f0f020707636172742e76310f02070668616d6c657403010c0a1c0a0e686f7374403132372e302e302e3110a0a6f9e7e6fda2031885081207636172742e763118c584eddcaf34"}'),
	(915967992127975549, 221680785511311, 2, '{"\\x0000c99e1479538f0000c99e1479538f00000000000000011b5439ee0823ff3b000000160000002e706178746f722f6e616d65732f742f0705616c61726d0a1b0a0e686f7374403132372e302e302e3110a0a6f9e7e6fda203180b1208616c61726d2e763118d984eddcaf34"}'),
	(915967992127975549, 221680785511314, 2, '{"\\x00000000000000000000c99e14795392000000000000000000000000000000000000001600000000706178746f722f6e616d65732f742f0705616c61726d"}'),
	(915967992127975549, 221680785511315, 4, '{"\\x0000c99e147953930000c99e1479539300000000000000017e853b7914c6c5a20000002000000021706178746f722f73657373696f6e732f376538353362373931346336633561320a16506178746f722e436c692d633666616531303840766d10e582e1e8e6fda203","\\x"}'),
	(915967992127975549, 221680785511316, 4, '{"\\x0000c99e147953930000c99e1479539400000000000000027e853b7914c6c5a20000002000000023706178746f722f73657373696f6e732f376538353362373931346336633561320a16506178746f722e436c692d633666616531303840766d10e582e1e8e6fda2034001","\\x"}'),
	(915967992127975549, 221680785511317, 7, '{"\\x00000000000000000000c99e14795395000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f37653835336237393134633663356132","\\x"}'),
	(915967992127975549, 221680785511318, 4, '{"\\x0000c99e147953960000c99e1479539600000000000000015c088b93171ee468000000200000002c706178746f722f73657373696f6e732f356330383862393331373165653436380a1072756e6e6572403132372e302e302e311097e5a3ece6fda2031a0f3132372e302e302e313a3334343432","\\x"}'),
	(915967992127975549, 221680785511322, 1, '{"\\x0000c99e147953970000c99e1479539700000000000000015c088b93171ee4680000002a00000052706178746f722f6c6f636b732f070b696e7465727275707465645c088b93171ee46800000000000000010a1072756e6e6572403132372e302e302e311097e5a3ece6fda203180220a2c6eddcaf3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b456e646c6573730000c99e147953980000c99e1479539800000000000000015c088b93171ee4680000002700000052706178746f722f6c6f636b732f07087265747279696e675c088b93171ee46800000000000000020a1072756e6e6572403132372e302e302e311097e5a3ece6fda203180420a2c6eddcaf3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b4661696c696e670000c99e147953990000c99e1479539900000000000000015c088b93171ee4680000002800000052706178746f722f6c6f636b732f07096578686175737465645c088b93171ee46800000000000000030a1072756e6e6572403132372e302e302e311097e5a3ece6fda203180620a2c6eddcaf3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b4661696c696e670000c99e1479539a0000c99e1479539a00000000000000015c088b93171ee4680000002500000055706178746f722f6c6f636b732f07067061757365645c088b93171ee46800000000000000040a1072756e6e6572403132372e302e302e311097e5a3ece6fda203180820a2c6eddcaf3460016a2d466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b53756363656564696e67"}'),
	(915967992127975549, 221680785511343, 1, '{"\\x00000000000000000000c99e147953ae000000000000000000000000000000000000002700000000706178746f722f6c6f636b732f07087265747279696e675c088b93171ee4680000000000000002","\\x00000000000000000000c99e147953af000000000000000000000000000000000000002800000000706178746f722f6c6f636b732f07096578686175737465645c088b93171ee4680000000000000003"}'),
	(915967992127975549, 221680785511345, 1, '{"\\x0000c99e147953b00000c99e147953b000000000000000015c088b93171ee4680000002700000052706178746f722f6c6f636b732f07087265747279696e675c088b93171ee46800000000000000050a1072756e6e6572403132372e302e302e311097e5a3ece6fda203180a20e7c6eddcaf3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b4661696c696e67","\\x0000c99e147953b10000c99e147953b100000000000000015c088b93171ee4680000002800000052706178746f722f6c6f636b732f07096578686175737465645c088b93171ee46800000000000000060a1072756e6e6572403132372e302e302e311097e5a3ece6fda203180c20e7c6eddcaf3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b4661696c696e67"}'),
	(915967992127975549, 221680785511350, 4, '{"\\x0000c99e147953b60000c99e147953b6000000000000000100000000000000000000001600000000706178746f722f6a6f62732f07087265747279696e67","\\x"}'),
	(915967992127975549, 221680785511353, 1, '{"\\x00000000000000000000c99e147953b9000000000000000000000000000000000000002700000000706178746f722f6c6f636b732f07087265747279696e675c088b93171ee4680000000000000005"}'),
	(915967992127975549, 221680785511354, 1, '{"\\x0000c99e147953ba0000c99e147953ba00000000000000015c088b93171ee4680000002700000052706178746f722f6c6f636b732f07087265747279696e675c088b93171ee46800000000000000070a1072756e6e6572403132372e302e302e311097e5a3ece6fda203180e20f2c7eddcaf3460016a2a466978747572655772697465722f506178746f722e46697874757265732e4a6f62732b4661696c696e67"}'),
	(915967992127975549, 221680785511355, 4, '{"\\x0000c99e147953b60000c99e147953bb000000000000000200000000000000000000001600000000706178746f722f6a6f62732f07087265747279696e67","\\x"}'),
	(915967992127975549, 221680785511356, 4, '{"\\x0000c99e147953b60000c99e147953bc000000000000000300000000000000000000001600000000706178746f722f6a6f62732f07087265747279696e67","\\x"}'),
	(915967992127975549, 221680785511357, 4, '{"\\x0000c99e147953bd0000c99e147953bd000000000000000100000000000000000000001400000000706178746f722f6a6f62732f0706706175736564","\\x"}'),
	(915967992127975549, 221680785511360, 1, '{"\\x00000000000000000000c99e147953be000000000000000000000000000000000000002700000000706178746f722f6c6f636b732f07087265747279696e675c088b93171ee468000000000000000700000000000000000000c99e147953bf000000000000000000000000000000000000002800000000706178746f722f6c6f636b732f07096578686175737465645c088b93171ee468000000000000000600000000000000000000c99e147953c0000000000000000000000000000000000000002500000000706178746f722f6c6f636b732f07067061757365645c088b93171ee4680000000000000004"}'),
	(915967992127975549, 221680785511362, 1, '{"\\x00000000000000000000c99e147953c2000000000000000000000000000000000000002a00000000706178746f722f6c6f636b732f070b696e7465727275707465645c088b93171ee4680000000000000001"}'),
	(915967992127975549, 221680785511363, 4, '{"\\x0000c99e147953960000c99e147953c300000000000000025c088b93171ee468000000200000002e706178746f722f73657373696f6e732f356330383862393331373165653436380a1072756e6e6572403132372e302e302e311097e5a3ece6fda2031a0f3132372e302e302e313a33343434324001","\\x"}'),
	(915967992127975549, 221680785511364, 7, '{"\\x00000000000000000000c99e147953c4000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f35633038386239333137316565343638","\\x"}'),
	(915967992127975549, 221680785511365, 4, '{"\\x0000c99e147953bd0000c99e147953c5000000000000000200000000000000000000001400000000706178746f722f6a6f62732f0706706175736564","\\x"}'),
	(915967992127975549, 221680785511366, 4, '{"\\x0000c99e147953c60000c99e147953c6000000000000000147977c981247130b000000200000002c706178746f722f73657373696f6e732f343739373763393831323437313330620a1062696c6c6572403132372e302e302e3110eea0baf6e6fda2031a0f3132372e302e302e313a3334343430","\\x"}'),
	(915967992127975549, 221680785511368, 8, '{"\\x0000c99e147953c80000c99e147953c8000000000000000147977c981247130b0000001500000002706178746f722f7175657565732f62696c6c696e671801","\\x"}'),
	(915967992127975549, 221680785511369, 8, '{"\\x0000c99e147953c90000c99e147953c9000000000000000147977c981247130b0000001500000008706178746f722f7175657565732f62696c6c696e6710c7c8c3e6939001","\\x"}'),
	(915967992127975549, 221680785511370, 8, '{"\\x0000c99e147953ca0000c99e147953ca00000000000000011b5439ee0823ff3b000000150000005d706178746f722f7175657565732f62696c6c696e67088aeaeedcaf3422046b6570742a4e080312197b224974656d223a226b657074222c22436f756e74223a317d22071880e0d489e45b280138c7e8eedcaf34408aeaeedcaf34488aeaeedcaf345001a801c7c8c3e6939001b00101c00101","\\x"}'),
	(915967992127975549, 221680785511372, 8, '{"\\x0000c99e147953cc0000c99e147953cc000000000000000147977c981247130b0000001500000008706178746f722f7175657565732f62696c6c696e6710c7c8c3e6939001","\\x"}'),
	(915967992127975549, 221680785511373, 8, '{"\\x0000c99e147953cd0000c99e147953cd00000000000000011b5439ee0823ff3b0000001500000063706178746f722f7175657565732f62696c6c696e67089feaeedcaf3422076661696c696e672a510803121c7b224974656d223a226661696c696e67222c22436f756e74223a317d22071880e0d489e45b280138c7e8eedcaf34409feaeedcaf34489feaeedcaf345002a801c7c8c3e6939001b00101c00101","\\x"}'),
	(915967992127975549, 221680785511374, 8, '{"\\x0000c99e147953ce0000c99e147953ce00000000000000011b5439ee0823ff3b0000001500000008706178746f722f7175657565732f62696c6c696e6710b9cac3e6939001","\\x"}'),
	(915967992127975549, 221680785511375, 8, '{"\\x0000c99e147953cf0000c99e147953cf00000000000000011b5439ee0823ff3b0000001500000092706178746f722f7175657565732f62696c6c696e6708bceaeedcaf342209706f7374706f6e65642a7e0803121e7b224974656d223a22706f7374706f6e6564222c22436f756e74223a317d2801323e20633933376266633364656138636530652043675a305a573568626e5153426d647362324a6c65416f4564584e6c63684949576d2f44717944696771773d38bceaeedcaf3440bceaeedcaf3448bceaeedcaf345004b00101","\\x"}'),
	(915967992127975549, 221680785511383, 8, '{"\\x0000c99e147953d70000c99e147953d700000000000000011b5439ee0823ff3b0000001500000086706178746f722f7175657565732f62696c6c696e6708b6eceedcaf34220572656164792a760803121a7b224974656d223a227265616479222c22436f756e74223a317d2801323a20623436646564323439306232656333622043675a305a573568626e51534247466a6257554b4248567a5a5849534346707677367367346f4b7338b6eceedcaf3440b6eceedcaf3448b6eceedcaf345005b00101","\\x"}'),
	(915967992127975549, 221680785511384, 8, '{"\\x0000c99e147953d80000c99e147953d800000000000000011b5439ee0823ff3b0000001500000008706178746f722f7175657565732f62696c6c696e6710c1ccc3e6939001","\\x"}'),
	(915967992127975549, 221680785511385, 8, '{"\\x0000c99e147953d90000c99e147953d900000000000000011b5439ee0823ff3b0000001200000046706178746f722f7175657565732f6d61696c08ddeceedcaf3422046c6f73742a37080312197b224974656d223a226c6f7374222c22436f756e74223a317d280138ddeceedcaf3440ddeceedcaf3448ddeceedcaf34b00101","\\x"}'),
	(915967992127975549, 221680785511397, 8, '{"\\x0000c99e147953e50000c99e147953e500000000000000011b5439ee0823ff3b0000001200000052706178746f722f7175657565732f6d61696c08f68bf0dcaf342209636f6d706c657465642a3e0803121e7b224974656d223a22636f6d706c65746564222c22436f756e74223a317d280138f68bf0dcaf3440f68bf0dcaf3448f68bf0dcaf345001b00101","\\x"}'),
	(915967992127975549, 221680785511400, 8, '{"\\x0000c99e147953e80000c99e147953e800000000000000011b5439ee0823ff3b000000120000004c706178746f722f7175657565732f6d61696c08d78df0dcaf3422066661696c65642a3b0803121b7b224974656d223a226661696c6564222c22436f756e74223a317d280138d78df0dcaf3440d78df0dcaf3448d78df0dcaf345002b00101","\\x"}'),
	(915967992127975549, 221680785511403, 8, '{"\\x0000c99e147953eb0000c99e147953eb00000000000000011b5439ee0823ff3b0000001200000070706178746f722f7175657565732f6d61696c08a98ff0dcaf3422066661696c65642a5f0803121b7b224974656d223a226661696c6564222c22436f756e74223a317d280138d78df0dcaf3440d78df0dcaf3448a98ff0dcaf34500368017a0d4f7574206f662070617065722e920110776f726b6572403132372e302e302e31b00101","\\x"}'),
	(915967992127975549, 221680785511406, 8, '{"\\x0000c99e147953ee0000c99e147953ee00000000000000011b5439ee0823ff3b0000001200000007706178746f722f7175657565732f6d61696c1088f9ca94b377","\\x"}'),
	(915967992127975549, 221680785511408, 8, '{"\\x0000c99e147953f00000c99e147953f000000000000000011b5439ee0823ff3b0000001200000062706178746f722f7175657565732f6d61696c088591f0dcaf3422087265747279696e672a4f0803121d7b224974656d223a227265747279696e67222c22436f756e74223a317d1a06676c6f626578280138fc90f0dcaf3440fc90f0dcaf34488591f0dcaf34500658efa7e5a3e1b3326001b00101","\\x"}'),
	(915967992127975549, 221680785511411, 8, '{"\\x0000c99e147953f30000c99e147953f300000000000000011b5439ee0823ff3b0000001200000007706178746f722f7175657565732f6d61696c10b080f9bab535","\\x"}'),
	(915967992127975549, 221680785511412, 8, '{"\\x0000c99e147953f40000c99e147953f400000000000000011b5439ee0823ff3b0000001200000008706178746f722f7175657565732f6d61696c1081f3c4e6939001","\\x"}'),
	(915967992127975549, 221680785511413, 8, '{"\\x0000c99e147953f50000c99e147953f500000000000000011b5439ee0823ff3b0000001200000076706178746f722f7175657565732f6d61696c088693f0dcaf342212726563757272696e672d7265747279696e672a59080312277b224974656d223a22726563757272696e672d7265747279696e67222c22436f756e74223a317d22071880e0d489e45b2801388193f0dcaf34408693f0dcaf34488693f0dcaf345009a80181f3c4e6939001b00101","\\x"}'),
	(915967992127975549, 221680785511377, 8, '{"\\x0000c99e147953d10000c99e147953d1000000000000000147977c981247130b0000001500000007706178746f722f7175657565732f62696c6c696e6710b3aaf1e5bd34","\\x"}'),
	(915967992127975549, 221680785511379, 8, '{"\\x0000c99e147953d30000c99e147953d3000000000000000147977c981247130b0000001500000007706178746f722f7175657565732f62696c6c696e6710d5c2e79abe34","\\x"}'),
	(915967992127975549, 221680785511381, 4, '{"\\x0000c99e147953c60000c99e147953d5000000000000000247977c981247130b000000200000002e706178746f722f73657373696f6e732f343739373763393831323437313330620a1062696c6c6572403132372e302e302e3110eea0baf6e6fda2031a0f3132372e302e302e313a33343434304001","\\x"}'),
	(915967992127975549, 221680785511382, 7, '{"\\x00000000000000000000c99e147953d6000000000000000000000000000000000000001500000000706178746f722f7175657565732f62696c6c696e6700000000000000000000c99e147953d6000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f34373937376339383132343731333062","\\x"}'),
	(915967992127975549, 221680785511386, 4, '{"\\x0000c99e147953da0000c99e147953da00000000000000013162b85a170fa651000000200000002c706178746f722f73657373696f6e732f333136326238356131373066613635310a10776f726b6572403132372e302e302e3110eea599f8e6fda2031a0f3132372e302e302e313a3334343430","\\x"}'),
	(915967992127975549, 221680785511387, 8, '{"\\x0000c99e147953db0000c99e147953db00000000000000013162b85a170fa6510000001200000002706178746f722f7175657565732f6d61696c1801","\\x"}'),
	(915967992127975549, 221680785511389, 4, '{"\\x0000c99e147953dd0000c99e147953dd00000000000000014a3aabfdc25b6c650000002000000021706178746f722f73657373696f6e732f346133616162666463323562366336350a16506178746f722e436c692d313539386466353040766d10db81a9fce6fda203","\\x"}'),
	(915967992127975549, 221680785511390, 7, '{"\\x00000000000000000000c99e147953de000000000000000000000000000000000000001200000000706178746f722f7175657565732f6d61696c00000000000000000000c99e147953de000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f33313632623835613137306661363531","\\x"}'),
	(915967992127975549, 221680785511391, 4, '{"\\x0000c99e147953dd0000c99e147953df00000000000000024a3aabfdc25b6c650000002000000023706178746f722f73657373696f6e732f346133616162666463323562366336350a16506178746f722e436c692d313539386466353040766d10db81a9fce6fda2034001","\\x"}'),
	(915967992127975549, 221680785511392, 7, '{"\\x00000000000000000000c99e147953e0000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f34613361616266646332356236633635","\\x"}'),
	(915967992127975549, 221680785511393, 4, '{"\\x0000c99e147953e10000c99e147953e100000000000000011ef2e9ce02171b86000000200000002c706178746f722f73657373696f6e732f316566326539636530323137316238360a10776f726b6572403132372e302e302e31108bd0b1fee6fda2031a0f3132372e302e302e313a3334343430","\\x"}'),
	(915967992127975549, 221680785511394, 8, '{"\\x0000c99e147953e20000c99e147953e200000000000000011ef2e9ce02171b860000001200000002706178746f722f7175657565732f6d61696c1801","\\x"}'),
	(915967992127975549, 221680785511395, 8, '{"\\x0000c99e147953e30000c99e147953e300000000000000011ef2e9ce02171b860000001200000096706178746f722f7175657565732f6d61696c08ddeceedcaf3422046c6f73742a8601080312197b224974656d223a226c6f7374222c22436f756e74223a317d280138ddeceedcaf3440ddeceedcaf3448ddeceedcaf34680170017a36546865206e6f646520776f726b6572403132372e302e302e312063726173686564206f72206c6f7374206974732073657373696f6e2e920110776f726b6572403132372e302e302e31b00101","\\x"}'),
	(915967992127975549, 221680785511402, 8, '{"\\x0000c99e147953ea0000c99e147953ea00000000000000011ef2e9ce02171b860000001200000007706178746f722f7175657565732f6d61696c10d8aaacc2bb34","\\x"}'),
	(915967992127975549, 221680785511410, 8, '{"\\x0000c99e147953f20000c99e147953f200000000000000011ef2e9ce02171b860000001200000007706178746f722f7175657565732f6d61696c109a9c81f8bc34","\\x"}'),
	(915967992127975549, 221680785511415, 8, '{"\\x0000c99e147953f70000c99e147953f700000000000000011ef2e9ce02171b860000001200000007706178746f722f7175657565732f6d61696c108eb19684be34","\\x"}'),
	(915967992127975549, 221680785511416, 8, '{"\\x0000c99e147953f80000c99e147953f800000000000000011b5439ee0823ff3b0000001200000008706178746f722f7175657565732f6d61696c10dcf4c4e6939001","\\x"}'),
	(915967992127975549, 221680785511417, 8, '{"\\x0000c99e147953f90000c99e147953f900000000000000011b5439ee0823ff3b0000001200000072706178746f722f7175657565732f6d61696c08f594f0dcaf342210726563757272696e672d6661696c65642a57080312257b224974656d223a22726563757272696e672d6661696c6564222c22436f756e74223a317d22071880e0d489e45b280138dc94f0dcaf3440f594f0dcaf3448f594f0dcaf34500ba801dcf4c4e6939001b00101","\\x"}'),
	(915967992127975549, 221680785511419, 8, '{"\\x0000c99e147953fb0000c99e147953fb00000000000000011ef2e9ce02171b860000001200000007706178746f722f7175657565732f6d61696c10ece7dbc1bd34","\\x"}'),
	(915967992127975549, 221680785511420, 8, '{"\\x0000c99e147953fc0000c99e147953fc00000000000000011b5439ee0823ff3b00000012000000a5706178746f722f7175657565732f6d61696c08d296f0dcaf342210726563757272696e672d6661696c65642a8901080312257b224974656d223a22726563757272696e672d6661696c6564222c22436f756e74223a317d22071880e0d489e45b280138dc94f0dcaf3440f594f0dcaf3448d296f0dcaf34500c68017a0d4f7574206f662070617065722e920110776f726b6572403132372e302e302e31a801dcf4c4e6939001b00101ba010b089595f0dcaf3410181801","\\x"}'),
	(915967992127975549, 221680785511422, 8, '{"\\x0000c99e147953fe0000c99e147953fe00000000000000011ef2e9ce02171b860000001200000008706178746f722f7175657565732f6d61696c10dcf4c4e6939001","\\x"}'),
	(915967992127975549, 221680785511423, 8, '{"\\x0000c99e147953ff0000c99e147953ff00000000000000011b5439ee0823ff3b000000120000005e706178746f722f7175657565732f6d61696c08af98f0dcaf34220772756e6e696e672a4c0803121c7b224974656d223a2272756e6e696e67222c22436f756e74223a317d1a0461636d65280138a398f0dcaf3440a398f0dcaf3448af98f0dcaf34500d58fea7e5a3e1b3326001b00101","\\x"}'),
	(915967992127975549, 221680785511425, 8, '{"\\x0000c99e147954010000c99e1479540100000000000000011b5439ee0823ff3b0000001200000054706178746f722f7175657565732f6d61696c08c098f0dcaf34220a63616e63656c6c696e672a3f0803121f7b224974656d223a2263616e63656c6c696e67222c22436f756e74223a317d280138c098f0dcaf3440c098f0dcaf3448c098f0dcaf34500eb00101","\\x"}'),
	(915967992127975549, 221680785511427, 8, '{"\\x0000c99e147954030000c99e1479540300000000000000011b5439ee0823ff3b0000001200000050706178746f722f7175657565732f6d61696c08b0a0f0dcaf34220864656c6574696e672a3d0803121d7b224974656d223a2264656c6574696e67222c22436f756e74223a317d280138b0a0f0dcaf3440b0a0f0dcaf3448b0a0f0dcaf34500fb00101","\\x"}'),
	(915967992127975549, 221680785511429, 8, '{"\\x0000c99e147954050000c99e1479540500000000000000011b5439ee0823ff3b0000001200000050706178746f722f7175657565732f6d61696c0889a2f0dcaf3422087265706c616365642a3d0803121d7b224974656d223a227265706c61636564222c22436f756e74223a317d28013889a2f0dcaf344089a2f0dcaf344889a2f0dcaf345010b00101","\\x"}'),
	(915967992127975549, 221680785511431, 8, '{"\\x0000c99e147954070000c99e1479540700000000000000011b5439ee0823ff3b0000001200000002706178746f722f7175657565732f6d61696c1801","\\x"}'),
	(915967992127975549, 221680785511432, 8, '{"\\x0000c99e147954080000c99e1479540800000000000000011b5439ee0823ff3b0000001200000002706178746f722f7175657565732f6d61696c1801","\\x"}'),
	(915967992127975549, 221680785511434, 8, '{"\\x0000c99e1479540a0000c99e1479540a000000000000000100000000000000000000001400000002706178746f722f7175657565732f7061757365641801","\\x"}'),
	(915967992127975549, 221680785511435, 8, '{"\\x0000c99e1479540b0000c99e1479540b00000000000000011b5439ee0823ff3b000000140000005d706178746f722f7175657565732f70617573656408a1a5f0dcaf34221b3161326662396331323939366166386162643337376638306235382a37080312197b224974656d223a2268656c64222c22436f756e74223a317d3899a5f0dcaf344099a5f0dcaf3448a1a5f0dcaf345001b00101","\\x"}'),
	(915967992127975549, 221680785511436, 8, '{"\\x0000c99e1479540c0000c99e1479540c00000000000000011b5439ee0823ff3b0000001200000007706178746f722f7175657565732f6d61696c1088f9ca94b377","\\x"}'),
	(915967992127975549, 221680785511441, 8, '{"\\x0000c99e147954110000c99e1479541100000000000000011b5439ee0823ff3b0000001200000072706178746f722f7175657565732f6d61696c0885a7f0dcaf34220e72656164792d776974682d6b65792a59080312237b224974656d223a2272656164792d776974682d6b6579222c22436f756e74223a317d1a0a5a6fc3ab27732fe282ac28013883a7f0dcaf344083a7f0dcaf344885a7f0dcaf3450195890a8e5a3e1b3326001b00101","\\x"}'),
	(915967992127975549, 221680785511442, 8, '{"\\x0000c99e147954120000c99e1479541200000000000000011b5439ee0823ff3b0000001200000069706178746f722f7175657565732f6d61696c0888a7f0dcaf34221b3161326662396331333838366231663265383534323031313063362a43080312257b224974656d223a2272656164792d776974686f75742d6964222c22436f756e74223a317d3888a7f0dcaf344088a7f0dcaf344888a7f0dcaf34501ab00101","\\x"}'),
	(915967992127975549, 221680785511443, 8, '{"\\x0000c99e147954130000c99e1479541300000000000000011b5439ee0823ff3b0000001200000083706178746f722f7175657565732f6d61696c08b6a7f0dcaf34220572656164792a730803121a7b224974656d223a227265616479222c22436f756e74223a317d2801323730302d30396236313239636238653838373037623736396238633266303530633036312d613238346361353262653536386164632d303238b6a7f0dcaf3440b6a7f0dcaf3448b6a7f0dcaf34501bb00101","\\x"}'),
	(915967992127975549, 221680785511444, 4, '{"\\x0000c99e147954140000c99e1479541400000000000000017d658383545c61620000002000000021706178746f722f73657373696f6e732f376436353833383335343563363136320a16506178746f722e436c692d373565656136643640766d10fd83d183e7fda203","\\x"}'),
	(915967992127975549, 221680785511445, 7, '{"\\x00000000000000000000c99e14795415000000000000000000000000000000000000001200000000706178746f722f7175657565732f6d61696c00000000000000000000c99e14795415000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f31656632653963653032313731623836","\\x"}'),
	(915967992127975549, 221680785511446, 4, '{"\\x0000c99e147954140000c99e1479541600000000000000027d658383545c61620000002000000023706178746f722f73657373696f6e732f376436353833383335343563363136320a16506178746f722e436c692d373565656136643640766d10fd83d183e7fda2034001","\\x"}'),
	(915967992127975549, 221680785511447, 7, '{"\\x00000000000000000000c99e14795417000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f37643635383338333534356336313632","\\x"}'),
	(915967992127975549, 221680785511455, 6, '{"\\x00000000000000000000c99e14795418000000000000000000000000000000000000001a00000000706178746f722f6e616d65732f702f636c61696d2f0703616461","\\x00000000000000000000c99e14795419000000000000000000000000000000000000001f00000000706178746f722f6e616d65732f742f0f020707636172742e76310703616461","\\x00000000000000000000c99e1479541a000000000000000000000000000000000000001800000000706178746f722f6e616d65732f702f636c61696d2f0301d6","\\x00000000000000000000c99e1479541b000000000000000000000000000000000000002300000000706178746f722f6e616d65732f742f0f020707636172742e7631070764656c65746564","\\x00000000000000000000c99e1479541c000000000000000000000000000000000000002300000000706178746f722f6e616d65732f742f0f020707636172742e763107076368616e676564","\\x00000000000000000000c99e1479541d000000000000000000000000000000000000001d00000000706178746f722f6e616d65732f742f0f020707636172742e76310301d6","\\x00000000000000000000c99e1479541e000000000000000000000000000000000000002200000000706178746f722f6e616d65732f702f636c61696d2f0f02070668616d6c657403010c","\\x00000000000000000000c99e1479541f000000000000000000000000000000000000002700000000706178746f722f6e616d65732f742f0f020707636172742e76310f02070668616d6c657403010c","\\x"}'),
	(915967992127975549, 221680785511456, 4, '{"\\x0000c99e147953790000c99e1479542000000000000000021b5439ee0823ff3b00000020000000e3706178746f722f73657373696f6e732f316235343339656530383233666633620a0e686f7374403132372e302e302e3110a0a6f9e7e6fda2031a0f3132372e302e302e313a33343434312228f3dbd4ee2de6660754cfee325c1fa5682a267d6a4cbc0e77bdf7aff2b765278639391b3b3490ece84001520f0954cfee325c1fa5681a043c18b84a521509f3dbd4ee2de6660710021a0832c59615598adc52521309bdf7aff2b76527861a0801000000c4f3ee215221092a267d6a4cbc0e7710031a1401000000559d240b80a22143f1f920bc9df547e3522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0","\\x"}'),
	(915967992127975549, 221680785511457, 7, '{"\\x00000000000000000000c99e14795421000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f31623534333965653038323366663362","\\x"}'),
	(915967992127975549, 221680785511458, 4, '{"\\x0000c99e147954220000c99e14795422000000000000000176742a93bb8da3b30000002000000021706178746f722f73657373696f6e732f373637343261393362623864613362330a16506178746f722e436c692d613637303265633340766d10b5cef089e7fda203","\\x"}'),
	(915967992127975549, 221680785511459, 4, '{"\\x0000c99e147954220000c99e14795423000000000000000276742a93bb8da3b30000002000000023706178746f722f73657373696f6e732f373637343261393362623864613362330a16506178746f722e436c692d613637303265633340766d10b5cef089e7fda2034001","\\x"}'),
	(915967992127975549, 221680785511460, 7, '{"\\x00000000000000000000c99e14795424000000000000000000000000000000000000002000000000706178746f722f73657373696f6e732f37363734326139336262386461336233","\\x"}'),
	(915967992127975549, 221680785511461, 4, '{"\\x0000c99e147954250000c99e14795425000000000000000178392245c92f7297000000200000007c706178746f722f73657373696f6e732f373833393232343563393266373239370a10686f6c646572403132372e302e302e3110848bb88de7fda2031a0f3132372e302e302e313a333434343322103a211a80d67e72ce39391b3b3490ece8520f093a211a80d67e72ce1a043c18b84a522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0","\\x"}'),
	(915967992127975549, 221680785511462, 1, '{"\\x0000c99e147954260000c99e14795426000000000000000178392245c92f72970000002200000024706178746f722f6c6f636b732f070361646178392245c92f729700000000000000010a10686f6c646572403132372e302e302e3110848bb88de7fda20318022090a6f2dcaf34"}'),
	(915967992127975549, 221680785511463, 1, '{"\\x0000c99e147954270000c99e14795427000000000000000178392245c92f72970000002a00000024706178746f722f6c6f636b732f0f02070668616d6c657403010c78392245c92f729700000000000000020a10686f6c646572403132372e302e302e3110848bb88de7fda203180420aaa6f2dcaf34"}'),
	(915967992127975549, 221680785511464, 1, '{"\\x0000c99e147954280000c99e14795428000000000000000178392245c92f72970000002000000024706178746f722f6c6f636b732f0301d678392245c92f729700000000000000030a10686f6c646572403132372e302e302e3110848bb88de7fda203180620b1a6f2dcaf34"}'),
	(915967992127975549, 221680785511465, 1, '{"\\x0000c99e147954290000c99e14795429000000000000000178392245c92f7297000007f000000024706178746f722f6c6f636b732f07d00f6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b78392245c92f729700000000000000040a10686f6c646572403132372e302e302e3110848bb88de7fda203180820bda6f2dcaf34"}'),
	(915967992127975549, 221680785511466, 2, '{"\\x0000c99e1479542a0000c99e1479542a000000000000000178392245c92f72970000001a00000031706178746f722f6e616d65732f742f070974656d706f726172790a1d0a10686f6c646572403132372e302e302e3110848bb88de7fda203180112096b65657065722e763118d2a6f2dcaf34"}'),
	(915967992127975549, 221680785511467, 1, '{"\\x0000c99e1479542b0000c99e1479542b000000000000000178392245c92f72970000002400000024706178746f722f6c6f636b732f0705717565756578392245c92f729700000000000000050a10686f6c646572403132372e302e302e3110848bb88de7fda203180a20dda6f2dcaf34"}'),
	(915967992127975549, 221680785511468, 1, '{"\\x0000c99e1479542c0000c99e1479542c000000000000000178392245c92f72970000002400000024706178746f722f6c6f636b732f07056f7574657278392245c92f729700000000000000060a10686f6c646572403132372e302e302e3110848bb88de7fda203180c20f5a6f2dcaf34"}'),
	(915967992127975549, 221680785511470, 1, '{"\\x0000c99e1479542d0000c99e1479542d000000000000000178392245c92f72970000002400000024706178746f722f6c6f636b732f0705717565756578392245c92f729700000000000000070a10686f6c646572403132372e302e302e3110848bb88de7fda203180e2083a7f2dcaf34","\\x0000c99e1479542e0000c99e1479542e000000000000000178392245c92f72970000002400000024706178746f722f6c6f636b732f0705717565756578392245c92f729700000000000000080a10686f6c646572403132372e302e302e3110848bb88de7fda20318102083a7f2dcaf34"}'),
	(915967992127975549, 221680785511472, 1, '{"\\x0000c99e1479542d0000c99e1479542f000000000000000278392245c92f72970000002400000112706178746f722f6c6f636b732f0705717565756578392245c92f729700000000000000070a10686f6c646572403132372e302e302e3110848bb88de7fda203180e2083a7f2dcaf3452263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e31323e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e383e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e363e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e343e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63","\\x0000c99e1479542e0000c99e14795430000000000000000278392245c92f7297000000240000013a706178746f722f6c6f636b732f0705717565756578392245c92f729700000000000000080a10686f6c646572403132372e302e302e3110848bb88de7fda20318102083a7f2dcaf3452263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e31343e52263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e31323e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e383e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e363e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e343e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63"}'),
	(915967992127975549, 221680785511473, 1, '{"\\x00000000000000000000c99e14795431000000000000000000000000000000000000002400000000706178746f722f6c6f636b732f0705717565756578392245c92f72970000000000000005"}'),
	(915967992127975549, 221680785511474, 1, '{"\\x0000c99e1479542d0000c99e14795432000000000000000378392245c92f72970000002400000119706178746f722f6c6f636b732f0705717565756578392245c92f729700000000000000070a10686f6c646572403132372e302e302e3110848bb88de7fda203180e2083a7f2dcaf3428d9bff2dcaf3452263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e31323e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e383e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e363e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e343e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63"}'),
	(915967992127975549, 221680785511475, 1, '{"\\x0000c99e147954330000c99e14795433000000000000000178392245c92f72970000002500000026706178746f722f6c6f636b732f0706736861726564f8392245c92f729700000000000000090a10686f6c646572403132372e302e302e3110848bb88de7fda203181220edbff2dcaf343001"}'),
	(915967992127975549, 221680785511476, 1, '{"\\x0000c99e147954340000c99e14795434000000000000000178392245c92f72970000002800000028706178746f722f6c6f636b732f070973656d6170686f7265f8392245c92f7297000000000000000a0a10686f6c646572403132372e302e302e3110848bb88de7fda203181420bcc1f2dcaf3430013805"}'),
	(915967992127975549, 221680785511477, 1, '{"\\x0000c99e147954350000c99e14795435000000000000000178392245c92f72970000002700000026706178746f722f6c6f636b732f0708757067726164656478392245c92f7297000000000000000b0a10686f6c646572403132372e302e302e3110848bb88de7fda203181620c1c1f2dcaf343002"}'),
	(915967992127975549, 221680785511478, 1, '{"\\x0000c99e147954350000c99e14795436000000000000000278392245c92f72970000002700000028706178746f722f6c6f636b732f0708757067726164656478392245c92f7297000000000000000b0a10686f6c646572403132372e302e302e3110848bb88de7fda203181620c1c1f2dcaf3430024002"}'),
	(915967992127975549, 221680785511479, 1, '{"\\x0000c99e147954370000c99e14795437000000000000000178392245c92f72970000002500000026706178746f722f6c6f636b732f070673686172656478392245c92f7297000000000000000c0a10686f6c646572403132372e302e302e3110848bb88de7fda203181820f9c1f2dcaf343002"}'),
	(915967992127975549, 221680785511480, 1, '{"\\x0000c99e147954370000c99e14795438000000000000000278392245c92f729700000025000001de706178746f722f6c6f636b732f070673686172656478392245c92f7297000000000000000c0a10686f6c646572403132372e302e302e3110848bb88de7fda203181820f9c1f2dcaf343002400152263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e32323e52263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e32303e52263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e31383e52263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e31363e52263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e31343e52263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e31323e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e383e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e363e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e343e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63"}'),
	(915967992127975549, 221680785511481, 1, '{"\\x0000c99e147954390000c99e14795439000000000000000178392245c92f72970000002900000024706178746f722f6c6f636b732f070a6e65787420746f6b656e78392245c92f7297000000000000000d0a10686f6c646572403132372e302e302e3110848bb88de7fda203181a20e0c5f2dcaf34"}'),
	(915967992127975549, 221680785511482, 1, '{"\\x00000000000000000000c99e1479543a000000000000000000000000000000000000002900000000706178746f722f6c6f636b732f070a6e65787420746f6b656e78392245c92f7297000000000000000d"}');

INSERT INTO paxtor.paxtor_head VALUES
	(915967992127975549, 'paxtor', 221680785511482, 221680785511288, 0, 221680785511288, 3600, '7728868360515266009/00000001', '2027-01-09 17:56:36.891633+00', 16437, '1185');

INSERT INTO paxtor.paxtor_kv VALUES
	(-915967992127975550, 0, 0, 723, 0, '\x6f726967696e', NULL, '\x352f35343332'),
	(915967992127975549, 221680785511290, 221680785511290, 1, 0, '\x706178746f722f6e616d65732f702f737065632f0703616461', NULL, '\x0a0a677265657465722e763112090a0568656c6c6f1000180120e0d4032801'),
	(915967992127975549, 221680785511350, 221680785511356, 3, 0, '\x706178746f722f6a6f62732f07087265747279696e67', NULL, '\x'),
	(915967992127975549, 221680785511293, 221680785511293, 1, 0, '\x706178746f722f77616b652f3030313833353431363830303030302f0f020707636172742e76310703616461', NULL, '\x0a100f020707636172742e763107036164611207636172742e7631308827'),
	(915967992127975549, 221680785511292, 221680785511295, 4, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e76310703616461', NULL, '\x0a07636172742e76311003197b5379149ec900002104000000000000002a1b7b224974656d223a226170706c6573222c22436f756e74223a307d322a0a0463726f6e121b0a0a3020372032392032202a120d4575726f70652f4265726c696e188096f7bab53532170a05657665727912071880c0ddeec102188ac4cacbf13632160a046f6e636512072088f9ca94b3771888f9ca94b3773a1e0a100f020707636172742e763107036164611207636172742e7631308827'),
	(915967992127975549, 221680785511296, 221680785511296, 1, 0, '\x706178746f722f6e616d65732f702f737065632f0301d6', NULL, '\x0a0a677265657465722e763112090a0568656c6c6f100420b0e403'),
	(915967992127975549, 221680785511298, 221680785511298, 1, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e76310301d6', NULL, '\x0a07636172742e7631100319815379149ec900002101000000000000002a1b7b224974656d223a226170706c6573222c22436f756e74223a327d'),
	(915967992127975549, 221680785511303, 221680785511303, 1, 0, '\x706178746f722f6e616d65732f702f737065632f0f02070668616d6c657403010c', NULL, '\x0a0a677265657465722e763112090a0568656c6c6f100220c8dc03'),
	(915967992127975549, 221680785511369, 221680785511372, 4, 0, '\x706178746f722f77616b652f712f62696c6c696e672f726563757272696e672f6b657074', NULL, '\x6b657074'),
	(915967992127975549, 221680785511306, 221680785511306, 1, 0, '\x706178746f722f77616b652f3030313833353431363830303030302f0f020707636172742e76310f02070668616d6c657403010c', NULL, '\x0a180f020707636172742e76310f02070668616d6c657403010c1207636172742e7631308827'),
	(915967992127975549, 221680785511357, 221680785511365, 2, 0, '\x706178746f722f6a6f62732f0706706175736564', NULL, '\x'),
	(915967992127975549, 221680785511305, 221680785511308, 4, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e76310f02070668616d6c657403010c', NULL, '\x0a07636172742e7631100319885379149ec900002104000000000000002a1b7b224974656d223a226170706c6573222c22436f756e74223a317d322a0a0463726f6e121b0a0a3020372032392032202a120d4575726f70652f4265726c696e188096f7bab53532170a05657665727912071880c0ddeec10218cac4cacbf13632160a046f6e636512072088f9ca94b3771888f9ca94b3773a260a180f020707636172742e76310f02070668616d6c657403010c1207636172742e7631308827'),
	(915967992127975549, 221680785511302, 221680785511310, 2, 0, '\x706178746f722f73746174652f6e2f0f020707636172742e763107076368616e676564', NULL, '\x0a07636172742e7631100319855379149ec900002102000000000000002a1a7b224974656d223a22706c756d73222c22436f756e74223a317d'),
	(915967992127975549, 221680785511312, 221680785511312, 1, 0, '\x706178746f722f77616b652f3030313739393531373538363031352f0705616c61726d', NULL, '\x0a070705616c61726d1208616c61726d2e763130882760a0f7366801'),
	(915967992127975549, 221680785511312, 221680785511313, 2, 0, '\x706178746f722f73746174652f6e2f0705616c61726d', NULL, '\x0a08616c61726d2e7631198f5379149ec90000210200000000000000321f0a0472696e67120720df84eddcaf3418df84eddcaf34200128e2bc8686b0343a1c0a070705616c61726d1208616c61726d2e763130882760a0f7366801'),
	(915967992127975549, 221680785511416, 221680785511422, 7, 0, '\x706178746f722f77616b652f712f6d61696c2f726563757272696e672f726563757272696e672d6661696c6564', NULL, '\x726563757272696e672d6661696c6564'),
	(915967992127975549, 221680785511369, 221680785511369, 1, 0, '\x706178746f722f73746174652f772f62696c6c696e672f6465636c617265642f6b657074', NULL, '\x0a0742696c6c696e67113273f85d6308faf1'),
	(915967992127975549, 221680785511369, 221680785511369, 1, 0, '\x706178746f722f73746174652f772f62696c6c696e672f6465636c617265642f6661696c696e67', NULL, '\x0a0742696c6c696e6711f8a9505b52958390'),
	(915967992127975549, 221680785511369, 221680785511369, 1, 0, '\x706178746f722f73746174652f772f62696c6c696e672f6465636c617265642f6368616e676564', NULL, '\x0a0742696c6c696e6711d8fc19725455f553'),
	(915967992127975549, 221680785511369, 221680785511369, 1, 0, '\x706178746f722f73746174652f772f62696c6c696e672f6465636c617265642f64726f70706564', NULL, '\x0a0742696c6c696e671196961bca17336c69'),
	(915967992127975549, 221680785511369, 221680785511369, 1, 0, '\x706178746f722f73746174652f772f62696c6c696e672f6a6f622f6368616e676564', NULL, '\x0801121c7b224974656d223a226368616e676564222c22436f756e74223a317d22071880e0d489e45b280138c7e8eedcaf3440c7c8c3e693900148c7c8c3e69390015006b00101c00101'),
	(915967992127975549, 221680785511369, 221680785511369, 1, 0, '\x706178746f722f77616b652f712f62696c6c696e672f7363686564756c65642f000004813cd0e44700000000000000066368616e676564', NULL, '\x6368616e676564'),
	(915967992127975549, 221680785511416, 221680785511422, 7, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f726563757272696e672d6661696c6564', NULL, '\x080112257b224974656d223a22726563757272696e672d6661696c6564222c22436f756e74223a317d22071880e0d489e45b280138dc94f0dcaf3440dcf4c4e693900148dcf4c4e6939001500c7a0d4f7574206f662070617065722e920110776f726b6572403132372e302e302e31b00101ba010b08dd96f0dcaf3410061801'),
	(915967992127975549, 221680785511369, 221680785511377, 4, 0, '\x706178746f722f73746174652f772f62696c6c696e672f6a6f622f6661696c696e67', NULL, '\x0801121c7b224974656d223a226661696c696e67222c22436f756e74223a317d22071880e0d489e45b280138c7e8eedcaf34409feaeedcaf3448b3aaf1e5bd34500268017a0d4f7574206f662070617065722e92011062696c6c6572403132372e302e302e31a801c7c8c3e6939001b00101ba010b08c9eaeedcaf3410071801c00101'),
	(915967992127975549, 221680785511369, 221680785511372, 4, 0, '\x706178746f722f73746174652f772f62696c6c696e672f6a6f622f6b657074', NULL, '\x080112197b224974656d223a226b657074222c22436f756e74223a317d22071880e0d489e45b280138c7e8eedcaf3440c7c8c3e693900148c7c8c3e6939001500192011062696c6c6572403132372e302e302e31b00101ba0109089deaeedcaf341007c00101'),
	(915967992127975549, 221680785511368, 221680785511374, 2, 0, '\x706178746f722f73746174652f77712f62696c6c696e67', NULL, '\x108080808010'),
	(915967992127975549, 221680785511369, 221680785511377, 4, 0, '\x706178746f722f77616b652f712f62696c6c696e672f726563757272696e672f6661696c696e67', NULL, '\x6661696c696e67'),
	(915967992127975549, 221680785511330, 221680785511330, 1, 0, '\x706178746f722f73746174652f732f0706706175736564', NULL, '\x0a0a53756363656564696e67199a5379149ec9000021010000000000000042220a072088f9ca94b3771090c3eddcaf34190000000000000000210000000000000000'),
	(915967992127975549, 221680785511329, 221680785511349, 4, 0, '\x706178746f722f73746174652f732f0709657868617573746564', NULL, '\x0a074661696c696e6719b15379149ec9000021040000000000000042220a07208899d7a1f62d108899d7a1f62d196c639bfba20100002175639bfba2010000'),
	(915967992127975549, 221680785511422, 221680785511422, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f7363686564756c65642f000004813cd13a5c000000000000000c726563757272696e672d6661696c6564', NULL, '\x726563757272696e672d6661696c6564'),
	(915967992127975549, 221680785511327, 221680785511336, 2, 0, '\x706178746f722f73746174652f732f070b696e746572727570746564', NULL, '\x0a07456e646c65737319975379149ec9000021020000000000000042220a07208899d7a1f62d108899d7a1f62d194e639bfba2010000210000000000000000'),
	(915967992127975549, 221680785511328, 221680785511337, 2, 0, '\x706178746f722f73746174652f732f07087265747279696e67', NULL, '\x0a074661696c696e6719985379149ec9000021020000000000000042220a07208899d7a1f62d108899d7a1f62d194e639bfba2010000210000000000000000'),
	(915967992127975549, 221680785511419, 221680785511422, 4, 0, '\x706178746f722f77616b652f712f6d61696c2f6661696c696e672f726563757272696e672d6661696c6564', NULL, '\x726563757272696e672d6661696c6564'),
	(915967992127975549, 221680785511424, 221680785511424, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72756e6e696e672f1ef2e9ce02171b860000000000000003', NULL, '\x72756e6e696e67'),
	(915967992127975549, 221680785511426, 221680785511426, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72756e6e696e672f1ef2e9ce02171b860000000000000002', NULL, '\x63616e63656c6c696e67'),
	(915967992127975549, 221680785511324, 221680785511356, 8, 0, '\x706178746f722f73746174652f6a2f07087265747279696e67', NULL, '\x09b05379149ec9000011050000000000000019b8649bfba201000021c3649bfba201000029e3639bfba2010000300039000000000000000041000000000000000060014a280988cc35646f010000100019010000000000000021010000000000000029accc5100a30100003001522809e3639bfba201000010011901000000000000002101000000000000002957f50e00a301000030015a5b08e3c7eddcaf3410eac7eddcaf3419420d0000000000002002280130013a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e48005a5b088899d7a1f62d10cec6eddcaf341914450000000000002002280030013a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e4800'),
	(915967992127975549, 221680785511325, 221680785511348, 5, 0, '\x706178746f722f73746174652f6a2f0709657868617573746564', NULL, '\x09b15379149ec90000110500000000000000190000000000000000210000000000000000290000000000000000300039000000000000000041000000000000000060014a280988cc35646f010000100019020000000000000021020000000000000029000000000000000030015228090000000000000000100019000000000000000021000000000000000029000000000000000030005a5b088899d7a1f62d10ecc6eddcaf3419cd0b0000000000002002280030023a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e48015a5b088899d7a1f62d10cec6eddcaf3419d5160000000000002002280030013a1072756e6e6572403132372e302e302e314228496e76616c69644f7065726174696f6e457863657074696f6e3a204f7574206f662070617065722e4800'),
	(915967992127975549, 221680785511428, 221680785511428, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72756e6e696e672f1ef2e9ce02171b860000000000000001', NULL, '\x64656c6574696e67'),
	(915967992127975549, 221680785511323, 221680785511361, 3, 0, '\x706178746f722f73746174652f6a2f070b696e746572727570746564', NULL, '\x09975379149ec90000110300000000000000190000000000000000210000000000000000290000000000000000300039000000000000000041000000000000000060014a280988cc35646f010000100019010000000000000021000000000000000029f9b29bfba201000030005228090000000000000000100019000000000000000021000000000000000029000000000000000030005a31088899d7a1f62d10cec6eddcaf34190beb260c000000002003280030013a1072756e6e6572403132372e302e302e314800'),
	(915967992127975549, 221680785511326, 221680785511365, 6, 0, '\x706178746f722f73746174652f6a2f0706706175736564', NULL, '\x099a5379149ec9000011040000000000000019ce649bfba2010000210000000000000000298db39bfba201000030013901000000000000004183e2dabee123164660014a28090000000000000000100019000000000000000021000000000000000029000000000000000030005228090000000000000000100019000000000000000021000000000000000029000000000000000030005a3108cec6eddcaf3410d1c6eddcaf3419cb3d0000000000002001280230013a1072756e6e6572403132372e302e302e314800'),
	(915967992127975549, 221680785511430, 221680785511430, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72756e6e696e672f1ef2e9ce02171b860000000000000000', NULL, '\x7265706c61636564'),
	(915967992127975549, 221680785511424, 221680785511430, 4, 0, '\x706178746f722f77616b652f712f6d61696c2f636f756e742f00000000000000580000000000000001', NULL, '\x080518f5ffffffffffffffff01200428013001384c'),
	(915967992127975549, 221680785511369, 221680785511369, 1, 0, '\x706178746f722f77616b652f712f62696c6c696e672f726563757272696e672f6368616e676564', NULL, '\x6368616e676564'),
	(915967992127975549, 221680785511369, 221680785511369, 1, 0, '\x706178746f722f73746174652f772f62696c6c696e672f6a6f622f64726f70706564', NULL, '\x0801121c7b224974656d223a2264726f70706564222c22436f756e74223a317d1a0461636d6522071880e0d489e45b280138c7e8eedcaf3440c7c8c3e693900148c7c8c3e69390015007b00101c00101'),
	(915967992127975549, 221680785511369, 221680785511369, 1, 0, '\x706178746f722f77616b652f712f62696c6c696e672f7363686564756c65642f000004813cd0e447000000000000000764726f70706564', NULL, '\x64726f70706564'),
	(915967992127975549, 221680785511369, 221680785511369, 1, 0, '\x706178746f722f77616b652f712f62696c6c696e672f726563757272696e672f64726f70706564', NULL, '\x64726f70706564'),
	(915967992127975549, 221680785511369, 221680785511369, 1, 0, '\x706178746f722f77616b652f712f62696c6c696e672f636f756e742f0000000000000044', NULL, '\x080438b914'),
	(915967992127975549, 221680785511423, 221680785511423, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f676174652f61636d65', NULL, '\x08011001'),
	(915967992127975549, 221680785511372, 221680785511372, 1, 0, '\x706178746f722f77616b652f712f62696c6c696e672f7363686564756c65642f000004813cd0e44700000000000000016b657074', NULL, '\x6b657074'),
	(915967992127975549, 221680785511423, 221680785511424, 2, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f72756e6e696e67', NULL, '\x0804121c7b224974656d223a2272756e6e696e67222c22436f756e74223a317d1a0461636d65280138a398f0dcaf3440a398f0dcaf3448b498f0dcaf34500d58fea7e5a3e1b33260016801800186b7dc90e0b9baf91e880103920110776f726b6572403132372e302e302e31b00101'),
	(915967992127975549, 221680785511377, 221680785511377, 1, 0, '\x706178746f722f77616b652f712f62696c6c696e672f7363686564756c65642f000001a3dcbc553300000000000000026661696c696e67', NULL, '\x6661696c696e67'),
	(915967992127975549, 221680785511377, 221680785511377, 1, 0, '\x706178746f722f77616b652f712f62696c6c696e672f6661696c696e672f6661696c696e67', NULL, '\x6661696c696e67'),
	(915967992127975549, 221680785511379, 221680785511379, 1, 0, '\x706178746f722f77616b652f712f62696c6c696e672f7363686564756c65642f000001a3e359e1550000000000000004706f7374706f6e6564', NULL, '\x706f7374706f6e6564'),
	(915967992127975549, 221680785511371, 221680785511379, 6, 0, '\x706178746f722f77616b652f712f62696c6c696e672f636f756e742f0000000000000041', NULL, '\x080318fdffffffffffffffff01380d'),
	(915967992127975549, 221680785511380, 221680785511380, 1, 0, '\x706178746f722f77616b652f712f62696c6c696e672f686973746f7279', NULL, '\x0a090898c8a60e100118011208089ac11e10011801'),
	(915967992127975549, 221680785511425, 221680785511431, 3, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f63616e63656c6c696e67', NULL, '\x0804121f7b224974656d223a2263616e63656c6c696e67222c22436f756e74223a317d280138c098f0dcaf3440c098f0dcaf3448e998f0dcaf34500e6801800186b7dc90e0b9baf91e880102920110776f726b6572403132372e302e302e31980101b00101'),
	(915967992127975549, 221680785511427, 221680785511432, 3, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f64656c6574696e67', NULL, '\x0804121d7b224974656d223a2264656c6574696e67222c22436f756e74223a317d280138b0a0f0dcaf3440b0a0f0dcaf3448dfa0f0dcaf34500f6801800186b7dc90e0b9baf91e880101920110776f726b6572403132372e302e302e31980102b00101'),
	(915967992127975549, 221680785511429, 221680785511433, 3, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f7265706c61636564', NULL, '\x0804121d7b224974656d223a227265706c61636564222c22436f756e74223a317d28013889a2f0dcaf344089a2f0dcaf3448d7a2f0dcaf3450106801800186b7dc90e0b9baf91e920110776f726b6572403132372e302e302e31a201350801121e7b224974656d223a22737563636573736f72222c22436f756e74223a317d280138efa4f0dcaf3440efa4f0dcaf34b00101b00101'),
	(915967992127975549, 221680785511434, 221680785511434, 1, 0, '\x706178746f722f7175657565732f706175736564', NULL, '\x1801'),
	(915967992127975549, 221680785511435, 221680785511435, 1, 0, '\x706178746f722f73746174652f772f7061757365642f6a6f622f316132666239633132393936616638616264333737663830623538', NULL, '\x080312197b224974656d223a2268656c64222c22436f756e74223a317d3899a5f0dcaf344099a5f0dcaf3448a1a5f0dcaf345001b00101'),
	(915967992127975549, 221680785511435, 221680785511435, 1, 0, '\x706178746f722f77616b652f712f7061757365642f72656164792f000001a2fb9c12a10000000000000001316132666239633132393936616638616264333737663830623538', NULL, '\x316132666239633132393936616638616264333737663830623538'),
	(915967992127975549, 221680785511434, 221680785511435, 2, 0, '\x706178746f722f73746174652f77712f706175736564', NULL, '\x0801108080808010'),
	(915967992127975549, 221680785511435, 221680785511435, 1, 0, '\x706178746f722f77616b652f712f7061757365642f636f756e742f000000000000007a', NULL, '\x180138dd05'),
	(915967992127975549, 221680785511436, 221680785511436, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f7363686564756c6564', NULL, '\x0801121e7b224974656d223a227363686564756c6564222c22436f756e74223a317d280138c1a5f0dcaf344088f9ca94b3774888f9ca94b3775014b00101'),
	(915967992127975549, 221680785511429, 221680785511443, 12, 0, '\x706178746f722f77616b652f712f6d61696c2f636f756e742f00000000000000410000000000000001', NULL, '\x1004180f280138f76e'),
	(915967992127975549, 221680785511400, 221680785511405, 6, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f6661696c6564', NULL, '\x0805121b7b224974656d223a226661696c6564222c22436f756e74223a317d280138d78df0dcaf3440d78df0dcaf3448c68ff0dcaf34500368027a0d4f7574206f662070617065722e920110776f726b6572403132372e302e302e31b00101'),
	(915967992127975549, 221680785511374, 221680785511374, 1, 0, '\x706178746f722f73746174652f772f62696c6c696e672f6a6f622f616e6f6e796d6f7573', NULL, '\x0801121e7b224974656d223a22616e6f6e796d6f7573222c22436f756e74223a317d22071880e0d489e45b280138b9eaeedcaf3440b9cac3e693900148b9cac3e69390015003b00101'),
	(915967992127975549, 221680785511374, 221680785511374, 1, 0, '\x706178746f722f77616b652f712f62696c6c696e672f7363686564756c65642f000004813cd0e5390000000000000003616e6f6e796d6f7573', NULL, '\x616e6f6e796d6f7573'),
	(915967992127975549, 221680785511374, 221680785511374, 1, 0, '\x706178746f722f77616b652f712f62696c6c696e672f726563757272696e672f616e6f6e796d6f7573', NULL, '\x616e6f6e796d6f7573'),
	(915967992127975549, 221680785511375, 221680785511379, 3, 0, '\x706178746f722f73746174652f772f62696c6c696e672f6a6f622f706f7374706f6e6564', NULL, '\x0801121e7b224974656d223a22706f7374706f6e6564222c22436f756e74223a317d2801323e20633933376266633364656138636530652043675a305a573568626e5153426d647362324a6c65416f4564584e6c63684949576d2f44717944696771773d38bceaeedcaf3440bceaeedcaf3448d5c2e79abe34500492011062696c6c6572403132372e302e302e31b00101c80101'),
	(915967992127975549, 221680785511383, 221680785511383, 1, 0, '\x706178746f722f73746174652f772f62696c6c696e672f6a6f622f7265616479', NULL, '\x0803121a7b224974656d223a227265616479222c22436f756e74223a317d2801323a20623436646564323439306232656333622043675a305a573568626e51534247466a6257554b4248567a5a5849534346707677367367346f4b7338b6eceedcaf3440b6eceedcaf3448b6eceedcaf345005b00101'),
	(915967992127975549, 221680785511383, 221680785511383, 1, 0, '\x706178746f722f77616b652f712f62696c6c696e672f72656164792f000001a2fb9bb63600000000000000057265616479', NULL, '\x7265616479'),
	(915967992127975549, 221680785511397, 221680785511399, 3, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f636f6d706c65746564', NULL, '\x0806280138f68bf0dcaf3440f68bf0dcaf344894e5e89abe3450016801920110776f726b6572403132372e302e302e31b00101'),
	(-915967992127975550, 1124, 5927343165074675025, 9015, 0, '\x52422734481d9551', NULL, '\x'),
	(915967992127975549, 221680785511384, 221680785511384, 1, 0, '\x706178746f722f73746174652f772f62696c6c696e672f6a6f622f726563757272696e67', NULL, '\x0801121e7b224974656d223a22726563757272696e67222c22436f756e74223a317d22071880e0d489e45b2801323a20353830663936636534383634353638622043675a305a573568626e51534247466a6257554b4248567a5a5849534346707677367367346f4b7338c1eceedcaf3440c1ccc3e693900148c1ccc3e69390015006b00101'),
	(915967992127975549, 221680785511384, 221680785511384, 1, 0, '\x706178746f722f77616b652f712f62696c6c696e672f7363686564756c65642f000004813cd0e6410000000000000006726563757272696e67', NULL, '\x726563757272696e67'),
	(915967992127975549, 221680785511384, 221680785511384, 1, 0, '\x706178746f722f77616b652f712f62696c6c696e672f726563757272696e672f726563757272696e67', NULL, '\x726563757272696e67'),
	(915967992127975549, 221680785511370, 221680785511384, 6, 0, '\x706178746f722f77616b652f712f62696c6c696e672f636f756e742f0000000000000055', NULL, '\x180438d414'),
	(915967992127975549, 221680785511385, 221680785511385, 1, 0, '\x706178746f722f73746174652f77712f6d61696c', NULL, '\x108080808010'),
	(915967992127975549, 221680785511388, 221680785511388, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f636f756e742f000000000000006b', NULL, '\x18ffffffffffffffffff012001'),
	(915967992127975549, 221680785511406, 221680785511407, 2, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f63616e63656c6c6564', NULL, '\x0805121e7b224974656d223a2263616e63656c6c6564222c22436f756e74223a317d280138f590f0dcaf344088f9ca94b37748fb90f0dcaf3450047a16546865206a6f62207761732063616e63656c6c65642eb00101'),
	(915967992127975549, 221680785511407, 221680785511407, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f6661696c65642f000001a2fb9c087b000000000000000463616e63656c6c6564', NULL, '\x63616e63656c6c6564'),
	(915967992127975549, 221680785511385, 221680785511396, 4, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f6c6f7374', NULL, '\x080412197b224974656d223a226c6f7374222c22436f756e74223a317d280138ddeceedcaf3440ddeceedcaf3448de8af0dcaf34680270017a36546865206e6f646520776f726b6572403132372e302e302e312063726173686564206f72206c6f7374206974732073657373696f6e2e800186b7dc90e0b9baf91e880104920110776f726b6572403132372e302e302e31b00101'),
	(915967992127975549, 221680785511408, 221680785511408, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f676174652f676c6f626578', NULL, '\x08011001'),
	(915967992127975549, 221680785511436, 221680785511436, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f7363686564756c65642f000003bb3292bc8800000000000000147363686564756c6564', NULL, '\x7363686564756c6564'),
	(915967992127975549, 221680785511437, 221680785511437, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f626568696e642d7265747279', NULL, '\x080212217b224974656d223a22626568696e642d7265747279222c22436f756e74223a317d1a06676c6f626578280138d4a5f0dcaf3440d4a5f0dcaf3448d4a5f0dcaf345015588ca8e5a3e1b332b00101'),
	(915967992127975549, 221680785511437, 221680785511437, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f626c6f636b65642f000001a2fb9c12d40000000000000015626568696e642d7265747279', NULL, '\x626568696e642d7265747279'),
	(915967992127975549, 221680785511437, 221680785511437, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f6c696e652f676c6f626578ff0000c99e1479540c0000000000000015626568696e642d7265747279', NULL, '\x626568696e642d7265747279'),
	(915967992127975549, 221680785511408, 221680785511410, 3, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f7265747279696e67', NULL, '\x0801121d7b224974656d223a227265747279696e67222c22436f756e74223a317d1a06676c6f626578280138fc90f0dcaf3440fc90f0dcaf34489a9c81f8bc34500658efa7e5a3e1b332600168017a0d4f7574206f662070617065722e920110776f726b6572403132372e302e302e31b00101'),
	(915967992127975549, 221680785511396, 221680785511396, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72756e6e696e672f1ef2e9ce02171b860000000000000004', NULL, '\x6c6f7374'),
	(915967992127975549, 221680785511475, 221680785511475, 1, 8662993041347277463, '\x706178746f722f6c6f636b732f0706736861726564f8392245c92f72970000000000000009', NULL, '\x0a10686f6c646572403132372e302e302e3110848bb88de7fda203181220edbff2dcaf343001'),
	(915967992127975549, 221680785511476, 221680785511476, 1, 8662993041347277463, '\x706178746f722f6c6f636b732f070973656d6170686f7265f8392245c92f7297000000000000000a', NULL, '\x0a10686f6c646572403132372e302e302e3110848bb88de7fda203181420bcc1f2dcaf3430013805'),
	(915967992127975549, 221680785511399, 221680785511399, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f636f6d706c657465642f000001a3e35a32940000000000000001636f6d706c65746564', NULL, '\x636f6d706c65746564'),
	(915967992127975549, 221680785511477, 221680785511478, 2, 8662993041347277463, '\x706178746f722f6c6f636b732f0708757067726164656478392245c92f7297000000000000000b', NULL, '\x0a10686f6c646572403132372e302e302e3110848bb88de7fda203181620c1c1f2dcaf3430024002'),
	(915967992127975549, 221680785511438, 221680785511438, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f626c6f636b65642d7a', NULL, '\x0802121e7b224974656d223a22626c6f636b65642d7a222c22436f756e74223a317d1a0461636d65280138a6a6f0dcaf3440a6a6f0dcaf3448a6a6f0dcaf345016588da8e5a3e1b332b00101'),
	(915967992127975549, 221680785511438, 221680785511438, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f626c6f636b65642f000001a2fb9c13260000000000000016626c6f636b65642d7a', NULL, '\x626c6f636b65642d7a'),
	(915967992127975549, 221680785511438, 221680785511438, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f6c696e652f61636d65ff0000c99e1479540d0000000000000016626c6f636b65642d7a', NULL, '\x626c6f636b65642d7a'),
	(915967992127975549, 221680785511439, 221680785511439, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f626c6f636b65642d61', NULL, '\x0802121e7b224974656d223a22626c6f636b65642d61222c22436f756e74223a317d1a0461636d65280138c3a6f0dcaf3440c3a6f0dcaf3448c3a6f0dcaf345017588ea8e5a3e1b332b00101'),
	(915967992127975549, 221680785511439, 221680785511439, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f626c6f636b65642f000001a2fb9c13430000000000000017626c6f636b65642d61', NULL, '\x626c6f636b65642d61'),
	(915967992127975549, 221680785511439, 221680785511439, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f6c696e652f61636d65ff0000c99e1479540e0000000000000017626c6f636b65642d61', NULL, '\x626c6f636b65642d61'),
	(915967992127975549, 221680785511405, 221680785511405, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f6661696c65642f000001a2fb9c07c600000000000000036661696c6564', NULL, '\x6661696c6564'),
	(915967992127975549, 221680785511440, 221680785511440, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f626c6f636b65642d6d', NULL, '\x0802121e7b224974656d223a22626c6f636b65642d6d222c22436f756e74223a317d1a0461636d65280138cfa6f0dcaf3440cfa6f0dcaf3448cfa6f0dcaf345018588fa8e5a3e1b332b00101'),
	(915967992127975549, 221680785511440, 221680785511440, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f626c6f636b65642f000001a2fb9c134f0000000000000018626c6f636b65642d6d', NULL, '\x626c6f636b65642d6d'),
	(915967992127975549, 221680785511440, 221680785511440, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f6c696e652f61636d65ff0000c99e1479540f0000000000000018626c6f636b65642d6d', NULL, '\x626c6f636b65642d6d'),
	(915967992127975549, 221680785511410, 221680785511410, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f7363686564756c65642f000001a3cf004e1a00000000000000067265747279696e67', NULL, '\x7265747279696e67'),
	(915967992127975549, 221680785511441, 221680785511441, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f676174652f5a6fc3ab27732fe282ac', NULL, '\x08011001'),
	(915967992127975549, 221680785511441, 221680785511441, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f72656164792d776974682d6b6579', NULL, '\x080312237b224974656d223a2272656164792d776974682d6b6579222c22436f756e74223a317d1a0a5a6fc3ab27732fe282ac28013883a7f0dcaf344083a7f0dcaf344885a7f0dcaf3450195890a8e5a3e1b3326001b00101'),
	(915967992127975549, 221680785511441, 221680785511441, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72656164792f000001a2fb9c1385000000000000001972656164792d776974682d6b6579', NULL, '\x72656164792d776974682d6b6579005a6fc3ab27732fe282ac'),
	(915967992127975549, 221680785511415, 221680785511415, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f7363686564756c65642f000001a3e085988e0000000000000009726563757272696e672d7265747279696e67', NULL, '\x726563757272696e672d7265747279696e67'),
	(915967992127975549, 221680785511415, 221680785511415, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f6661696c696e672f726563757272696e672d7265747279696e67', NULL, '\x726563757272696e672d7265747279696e67'),
	(915967992127975549, 221680785511442, 221680785511442, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f316132666239633133383836623166326538353432303131306336', NULL, '\x080312257b224974656d223a2272656164792d776974686f75742d6964222c22436f756e74223a317d3888a7f0dcaf344088a7f0dcaf344888a7f0dcaf34501ab00101'),
	(915967992127975549, 221680785511442, 221680785511442, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72656164792f000001a2fb9c1388000000000000001a316132666239633133383836623166326538353432303131306336', NULL, '\x316132666239633133383836623166326538353432303131306336'),
	(915967992127975549, 221680785511443, 221680785511443, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f7265616479', NULL, '\x0803121a7b224974656d223a227265616479222c22436f756e74223a317d2801323730302d30396236313239636238653838373037623736396238633266303530633036312d613238346361353262653536386164632d303238b6a7f0dcaf3440b6a7f0dcaf3448b6a7f0dcaf34501bb00101'),
	(915967992127975549, 221680785511443, 221680785511443, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f72656164792f000001a2fb9c13b6000000000000001b7265616479', NULL, '\x7265616479'),
	(915967992127975549, 221680785511461, 221680785511461, 1, 8662993041347277463, '\x706178746f722f73657373696f6e732f37383339323234356339326637323937', NULL, '\x0a10686f6c646572403132372e302e302e3110848bb88de7fda2031a0f3132372e302e302e313a333434343322103a211a80d67e72ce39391b3b3490ece8520f093a211a80d67e72ce1a043c18b84a522b0939391b3b3490ece81a2026778d19dc79301a191d032001216436dcc60b38c6ee203943a36196610524a0'),
	(915967992127975549, 221680785511462, 221680785511462, 1, 8662993041347277463, '\x706178746f722f6c6f636b732f070361646178392245c92f72970000000000000001', NULL, '\x0a10686f6c646572403132372e302e302e3110848bb88de7fda20318022090a6f2dcaf34'),
	(915967992127975549, 221680785511463, 221680785511463, 1, 8662993041347277463, '\x706178746f722f6c6f636b732f0f02070668616d6c657403010c78392245c92f72970000000000000002', NULL, '\x0a10686f6c646572403132372e302e302e3110848bb88de7fda203180420aaa6f2dcaf34'),
	(915967992127975549, 221680785511464, 221680785511464, 1, 8662993041347277463, '\x706178746f722f6c6f636b732f0301d678392245c92f72970000000000000003', NULL, '\x0a10686f6c646572403132372e302e302e3110848bb88de7fda203180620b1a6f2dcaf34'),
	(915967992127975549, 221680785511465, 221680785511465, 1, 8662993041347277463, '\x706178746f722f6c6f636b732f07d00f6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b5e83507b28fe31f51dc029dfb73bf4a887e7f455363d08bca21180accc56f1c9', '\x706178746f722f6c6f636b732f07d00f6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b78392245c92f72970000000000000004', '\x0a10686f6c646572403132372e302e302e3110848bb88de7fda203180820bda6f2dcaf34'),
	(915967992127975549, 221680785511466, 221680785511466, 1, 8662993041347277463, '\x706178746f722f6e616d65732f742f070974656d706f72617279', NULL, '\x0a1d0a10686f6c646572403132372e302e302e3110848bb88de7fda203180112096b65657065722e763118d2a6f2dcaf34'),
	(915967992127975549, 221680785511468, 221680785511468, 1, 8662993041347277463, '\x706178746f722f6c6f636b732f07056f7574657278392245c92f72970000000000000006', NULL, '\x0a10686f6c646572403132372e302e302e3110848bb88de7fda203180c20f5a6f2dcaf34'),
	(915967992127975549, 221680785511479, 221680785511480, 2, 8662993041347277463, '\x706178746f722f6c6f636b732f070673686172656478392245c92f7297000000000000000c', NULL, '\x0a10686f6c646572403132372e302e302e3110848bb88de7fda203181820f9c1f2dcaf343002400152263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e32323e52263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e32303e52263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e31383e52263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e31363e52263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e31343e52263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e31323e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e383e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e363e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e343e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63'),
	(915967992127975549, 221680785511470, 221680785511472, 2, 8662993041347277463, '\x706178746f722f6c6f636b732f0705717565756578392245c92f72970000000000000008', NULL, '\x0a10686f6c646572403132372e302e302e3110848bb88de7fda20318102083a7f2dcaf3452263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e31343e52263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e31323e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e383e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e363e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e343e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63'),
	(915967992127975549, 221680785511469, 221680785511474, 3, 8662993041347277463, '\x706178746f722f6c6f636b732f0705717565756578392245c92f72970000000000000007', NULL, '\x0a10686f6c646572403132372e302e302e3110848bb88de7fda203180e2083a7f2dcaf3428d9bff2dcaf3452263c686f6c646572403132372e302e302e3123313834323730363038353937313333322e31323e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e383e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e363e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e343e52253c686f6c646572403132372e302e302e3123313834323730363038353937313333322e323e5a28506178746f722e46697874757265732e436c75737465725772697465722e51756575654173796e63'),
	(915967992127975549, 221680785511411, 221680785511411, 1, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f726563757272696e67', NULL, '\x0801121e7b224974656d223a22726563757272696e67222c22436f756e74223a317d221e0a0d3330203020372032392032202a120d4575726f70652f4265726c696e280138e392f0dcaf3440b080f9bab53548b080f9bab5355007b00101'),
	(915967992127975549, 221680785511411, 221680785511411, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f7363686564756c65642f000001ab575e40300000000000000007726563757272696e67', NULL, '\x726563757272696e67'),
	(915967992127975549, 221680785511411, 221680785511411, 1, 0, '\x706178746f722f77616b652f712f6d61696c2f726563757272696e672f726563757272696e67', NULL, '\x726563757272696e67'),
	(915967992127975549, 221680785511412, 221680785511415, 4, 0, '\x706178746f722f73746174652f772f6d61696c2f6a6f622f726563757272696e672d7265747279696e67', NULL, '\x080112277b224974656d223a22726563757272696e672d7265747279696e67222c22436f756e74223a317d22071880e0d489e45b2801388193f0dcaf34408693f0dcaf34488eb19684be34500968017a0d4f7574206f662070617065722e920110776f726b6572403132372e302e302e31a80181f3c4e6939001b00101ba010b08ab93f0dcaf34100d1801'),
	(915967992127975549, 221680785511412, 221680785511415, 4, 0, '\x706178746f722f77616b652f712f6d61696c2f726563757272696e672f726563757272696e672d7265747279696e67', NULL, '\x726563757272696e672d7265747279696e67');

INSERT INTO paxtor.paxtor_leases VALUES
	(915967992127975549, 8662993041347277463, 1153, '2027-01-09 18:01:02.214602+00', 3600);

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

