-- Runs a batch of transactions, which a node has compiled to steps. It works in four parts: it begins, runs the steps,
-- records the new revision, and makes it durable. It commits before it answers, so a stalled client holds no lock.
--
-- A step is one element of each array from kinds to vals: its kind, mode, jump, arg, key, stop and val. After the args
-- of the steps, these sections follow, of which all but the first are optional:
--
--   flush      one number: -1 if the batch may be answered before its flush, or the revision of such a batch, which
--              this one flushes, or 0. See DeferredFlush.cs.
--   floors     for each step, a revision below which its lock's queue has no entries, or 0. Only steps with a floor use
--              the index paxtor_kv_queue. The sign is ignored. See LockQueueFloors.cs.
--   shortcuts  for each step, a faster way to run it, numbered from 1, or 0. See Shortcut.cs.
--   reaches    for each step, the last step of the set that it begins, or the operand of another shortcut.
--
-- The answer has a number and an item for each step, and then:
--
--   numbers    the first step that did not run, and the batch's revision if its flush is deferred.
--   items      the new floors of the queues that the batch has left.
CREATE OR REPLACE PROCEDURE {schema}.paxtor_commit(
  c bigint, known bigint, writes boolean, answer_limit integer, hint text,
  kinds integer[], modes integer[], jumps integer[], args bigint[], keys bytea[], stops bytea[], vals bytea[],
  INOUT numbers bigint[], INOUT items bytea[]
) LANGUAGE plpgsql AS $$
DECLARE
  -- The sections of args.
  steps constant integer := cardinality(kinds);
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
  -- While any transaction of the database stays open, the old versions of a row pile up before the newest. So the head
  -- is found by scanning the index backwards, for which the planner needs a range.
  SELECT t.revision, t.compacted, t.ctid INTO began, forgotten, head FROM {schema}.paxtor_head t
    WHERE t.cluster BETWEEN c AND c AND {schema}.paxtor_is_current(t, t.xmin, t.tableoid, known)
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
              FROM {schema}.paxtor_kv WHERE cluster = c AND key = keys[s]), 0);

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
                SELECT string_agg({schema}.paxtor_item(key, value, created, modified, version, lease), '')
                    FILTER (WHERE fits) AS item,
                  bool_and(fits) AS fits
                FROM (
                  SELECT *,
                    long_key IS NULL AND 40 + length(key) + length(value) <= share / greatest(jumps[s], 1) AS fits
                  FROM {schema}.paxtor_kv
                  WHERE cluster = c AND key >= keys[s] AND key < coalesce(stops[s], keys[s] || decode('00', 'hex'))
                  ORDER BY key LIMIT greatest(jumps[s], 1)) r) page;
            IF all_fit THEN
              items[first:reach] := pages;
              room := room - bytes;
              i := reach + 1;
            END IF;
          END;

        WHEN 'PutAll' THEN -- Put and Insert steps for distinct keys that nobody watches.
          INSERT INTO {schema}.paxtor_kv AS t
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
              FROM (SELECT (SELECT ctid FROM {schema}.paxtor_kv WHERE cluster = c AND key = keys[s])
                FROM generate_series(first, reach) s OFFSET 0) r (place);
            DELETE FROM {schema}.paxtor_kv WHERE ctid = ANY (places);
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
              SELECT substr(key, 1, reach), {schema}.paxtor_item(key, value, created, modified, version, lease)
              FROM {schema}.paxtor_kv WHERE cluster = c AND key >= keys[first] AND key < walk.stop
              ORDER BY key DESC LIMIT 1) previous)
          SELECT string_agg(walk.item, '' ORDER BY walk.stop) INTO item FROM walk;
          items[i] := item;
          room := room - coalesce(length(item), 0);
          i := i + 1;

        WHEN 'Announce' THEN -- A Put that only watches see. It leaves no row whose old versions could pile up.
          events := events || {schema}.paxtor_item(keys[i], vals[i], last + 1, last + 1, 1, args[i]);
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
        k := {schema}.paxtor_index_key(keys[i]);
        SELECT CASE modes[i] WHEN 1 THEN created ELSE modified END INTO n
          FROM {schema}.paxtor_kv WHERE cluster = c AND key = k;
        done := coalesce(n, 0) = args[i];
      WHEN 'LeaseLives' THEN -- The lease in arg.
        done := args[i] = live_lease;
        IF NOT done THEN
          PERFORM FROM {schema}.paxtor_leases WHERE cluster = c AND id = args[i] AND ttl > 0;
          done := FOUND;
          live_lease := CASE WHEN done THEN args[i] ELSE 0 END;
        END IF;
      WHEN 'SameAs' THEN -- The verdict of the step in arg.
        done := numbers[args[i]] = 0;
      WHEN 'IsEmpty' THEN -- The range from key to stop.
        IF floors[i] > 0 THEN
          PERFORM FROM {schema}.paxtor_kv WHERE {queue} = int8send(c) || keys[i] AND created >= floors[i] LIMIT 1;
        ELSE
          PERFORM FROM {schema}.paxtor_kv WHERE cluster = c AND key >= keys[i] AND key < stops[i] LIMIT 1;
        END IF;
        done := NOT FOUND;
      WHEN 'Holds' THEN -- Any other comparison.
        done := {schema}.paxtor_holds(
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
        k := {schema}.paxtor_index_key(keys[i]);
        SELECT {schema}.paxtor_item(keys[i], value, created, modified, version, lease) INTO item
          FROM {schema}.paxtor_kv WHERE cluster = c AND key = k;
      WHEN kind = 'GetNewest' AND queue_floor > 0 THEN
        SELECT {schema}.paxtor_item(key, value, created, modified, version, lease) INTO item FROM {schema}.paxtor_kv
          WHERE {queue} = int8send(c) || keys[i] AND created BETWEEN queue_floor AND args[i]
          ORDER BY created DESC LIMIT 1;
      WHEN kind = 'GetNewest' THEN
        SELECT {schema}.paxtor_item(coalesce(long_key, key), value, created, modified, version, lease) INTO item
          FROM (SELECT * FROM {schema}.paxtor_kv
            WHERE cluster = c AND key >= keys[i] AND key < stops[i] AND created <= args[i]
            ORDER BY created DESC LIMIT 1) newest;
      WHEN kind = 'GetOldest' AND queue_floor > 0 AND vals[i] IS NOT NULL THEN
        SELECT {schema}.paxtor_item(key, value, created, modified, version, lease) INTO item FROM {schema}.paxtor_kv
          WHERE {queue} = int8send(c) || vals[i] AND created BETWEEN queue_floor AND args[i]
            AND coalesce(long_key, key) >= keys[i] AND coalesce(long_key, key) < stops[i]
          ORDER BY created LIMIT 1;
      WHEN kind = 'GetOldest' THEN
        SELECT {schema}.paxtor_item(coalesce(long_key, key), value, created, modified, version, lease) INTO item
          FROM (SELECT * FROM {schema}.paxtor_kv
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
            SELECT string_agg({schema}.paxtor_item(key, CASE WHEN length(value) > omit_over THEN '' ELSE value END,
                created, modified, version, lease), '' ORDER BY place, key)
              INTO item
              FROM (SELECT *, CASE WHEN by_age THEN created END AS place FROM {schema}.paxtor_kv
                WHERE {queue} = int8send(c) || vals[i] AND created BETWEEN queue_floor AND args[i]
                  AND coalesce(long_key, key) >= keys[i] AND coalesce(long_key, key) < stops[i]
                ORDER BY place, key LIMIT top) page;
          ELSE
            item := {schema}.paxtor_get(c, keys[i], stops[i], sort, descending, top, args[i], omit_over, room);
          END IF;
        END;
      END CASE;
      IF item IS NOT NULL THEN
        items[i] := item;
        room := room - length(item);
      END IF;

    -- In a write of one key, mode is the key's topic, or 0 if nobody watches it. In a put, arg is the lease.
    WHEN 'Insert' THEN -- A short key that is known not to exist.
      INSERT INTO {schema}.paxtor_kv VALUES (c, last + 1, last + 1, 1, args[i], keys[i], NULL, vals[i]);
      changed := true;
      IF modes[i] > 0 THEN
        events := events || {schema}.paxtor_item(keys[i], vals[i], last + 1, last + 1, 1, args[i]);
        topics := topics | modes[i];
      END IF;

    WHEN 'DeleteKey' THEN -- Its number is 1 if the key existed.
      k := {schema}.paxtor_index_key(keys[i]);
      DELETE FROM {schema}.paxtor_kv WHERE cluster = c AND key = k;
      IF FOUND THEN
        changed := true;
        numbers[i] := 1;
        IF modes[i] > 0 THEN
          events := events || {schema}.paxtor_item(keys[i], '', 0, last + 1, 0, 0);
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
        INSERT INTO {schema}.paxtor_kv AS t
          VALUES (c, last + 1, last + 1, 1, args[i], {schema}.paxtor_index_key(keys[i]),
            CASE WHEN length(keys[i]) > 2000 THEN keys[i] END, vals[i])
          ON CONFLICT (cluster, key) DO UPDATE
          SET modified = excluded.modified, version = t.version + 1, lease = excluded.lease, value = excluded.value
          RETURNING t.created, t.version INTO new_created, new_version;
        changed := true;
        IF modes[i] > 0 THEN
          events := events || {schema}.paxtor_item(keys[i], vals[i], new_created, last + 1, new_version, args[i]);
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
            SELECT true FROM {schema}.paxtor_kv t WHERE t.cluster = c AND t.key = u.key))
          INTO predecessors, has_entered
          FROM unnest(keys[i:j], stops[i:j], floors[i:j]) u (key, stop, floor), LATERAL (
            SELECT CASE WHEN u.stop IS NULL THEN NULL WHEN u.floor > 0
              THEN (SELECT {schema}.paxtor_item(key, value, created, modified, version, lease) FROM {schema}.paxtor_kv
                WHERE {queue} = int8send(c) || substr(u.key, 1, length(u.key) - 16) AND created >= u.floor
                ORDER BY created DESC LIMIT 1)
              ELSE (SELECT {schema}.paxtor_item(coalesce(long_key, key), value, created, modified, version, lease)
                FROM (SELECT * FROM {schema}.paxtor_kv t
                  WHERE t.cluster = c AND t.key >= substr(u.key, 1, length(u.key) - 16) AND t.key < u.stop
                  ORDER BY t.created DESC LIMIT 1) entry)
            END OFFSET 0) newest (item);
        EXIT each_step WHEN has_entered;
        items[i:j] := predecessors;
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
      END;

    WHEN 'LeaveAll' THEN -- Each deletes its key from a lock's queue.
      DECLARE
        j constant integer := jumps[i];
        places tid[];
      BEGIN
        SELECT array_agg((SELECT t.ctid FROM {schema}.paxtor_kv t WHERE t.cluster = c AND t.key = u.key)),
            string_agg({schema}.paxtor_item(u.key, '', 0, last + u.n, 0, 0), '')
          INTO places, item FROM unnest(keys[i:j]) WITH ORDINALITY u (key, n);
        EXIT each_step WHEN array_position(places, NULL) > 0;
        DELETE FROM {schema}.paxtor_kv WHERE ctid = ANY (places);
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
        SELECT count(*) INTO n FROM {schema}.paxtor_kv
          WHERE {queue} = int8send(c) || vals[i] AND created >= abs(floors[i])
            AND coalesce(long_key, key) >= keys[i] AND coalesce(long_key, key) < stops[i];
      ELSE
        SELECT count(*) INTO n FROM {schema}.paxtor_range(c, keys[i], stops[i]);
      END IF;
      numbers[i] := n;

    WHEN 'DeleteRange' THEN -- Its number is that of the keys.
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
        topics := 7; -- locks, claims and others
      END IF;

    -- A change of the lease in arg is flushed under the lock, since no revision stands for it.
    WHEN 'Grant' THEN -- Its number is 0 if the lease exists.
      DECLARE
        seconds constant integer := jumps[i];
        granted constant integer := 1;
        paused constant integer := 2;
      BEGIN
        UPDATE {schema}.paxtor_leases SET ttl = greatest(ttl, seconds) WHERE cluster = c AND id = 0;
        IF FOUND THEN
          numbers[i] := paused;
        ELSE
          INSERT INTO {schema}.paxtor_leases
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
        UPDATE {schema}.paxtor_leases SET ttl = 0
          WHERE cluster = c AND id = args[i]
            AND (vals[i] IS NULL OR ttl = 0 OR int8send(renewal) || int4send(ttl) = vals[i]);
        IF FOUND THEN
          live_lease := 0;
          flushes := true;
          WITH gone AS (
            DELETE FROM {schema}.paxtor_kv WHERE ctid = ANY (ARRAY(
                SELECT ctid FROM {schema}.paxtor_kv WHERE lease = args[i] AND lease <> 0 AND cluster + 0 = c
                ORDER BY created DESC LIMIT max_keys))
              RETURNING coalesce(long_key, key) AS key)
          SELECT count(*), string_agg({schema}.paxtor_item(key, '', 0, last + 1, 0, 0), '' ORDER BY key)
              FILTER (WHERE {schema}.paxtor_is_watched(key))
            INTO n, item FROM gone;
          changed := n > 0;
          room := room - n * (answer_limit / max_keys + 1);
          numbers[i] := keys_left;
          IF n < max_keys THEN
            DELETE FROM {schema}.paxtor_leases WHERE cluster = c AND id = args[i];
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

    DECLARE
      successors bytea; -- Events without a revision, which name the first entry of each queue that was left.
    BEGIN
      IF cardinality(released) = 1 THEN -- The statement for several takes longer to start.
        k := substr(released[1], 1, length(released[1]) - 16);
        IF released_floors[1] > 0 THEN
          SELECT created INTO n FROM {schema}.paxtor_kv
            WHERE {queue} = int8send(c) || k AND created >= released_floors[1] ORDER BY created LIMIT 1;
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
          FROM (SELECT DISTINCT substr(r, 1, length(r) - 16), f FROM unnest(released, released_floors) u (r, f))
              queues (q, floor),
            LATERAL (SELECT CASE WHEN floor > 0
              THEN (SELECT created FROM {schema}.paxtor_kv
                WHERE {queue} = int8send(c) || q AND created >= floor ORDER BY created LIMIT 1)
              ELSE (SELECT min(created) FROM {schema}.paxtor_kv WHERE cluster = c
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
      INSERT INTO {schema}.paxtor_changes VALUES (c, last, topics, events);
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
      DELETE FROM {schema}.paxtor_changes t WHERE cluster = ~c AND revision = deferred AND t.events = keys[1:1];
      IF NOT FOUND THEN
        RAISE SQLSTATE 'PX003' USING MESSAGE = 'A release may be lost: the server has restarted.';
      END IF;
    END IF;
    COMMIT;
    RETURN;
  END IF;

  -- Otherwise the lock ends before the flush, which the writers of all nodes then share.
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
  IF pending IS NULL AND deferred IS NULL THEN
    -- It has changed nothing, but what it has read must be durable, for which this target waits.
    done := began = known OR {schema}.paxtor_holds(
      c, NULL, NULL, target => -1, op => 0, number => began, operand => NULL);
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
