CREATE TABLE public.paxtor_fences (
    key text NOT NULL COLLATE pg_catalog."C",
    token bigint NOT NULL,
    used timestamp with time zone NOT NULL
);
CREATE TABLE public.paxtor_state (
    name text NOT NULL COLLATE pg_catalog."C",
    token bigint NOT NULL,
    number bigint NOT NULL,
    record bytea NOT NULL
);
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('"ada"', 100, '2027-01-01 12:05:31.51409+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('("hamlet", 12)', 101, '2027-01-01 12:05:31.528276+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('-42', 102, '2027-01-01 12:05:31.529373+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('1000000000000000000000000000000', 103, '2027-01-01 12:05:31.530059+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('false', 104, '2027-01-01 12:05:31.530669+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('true', 105, '2027-01-01 12:05:31.53132+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('-1.5m', 106, '2027-01-01 12:05:31.531983+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('0.1d', 107, '2027-01-01 12:05:31.532628+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('''é''', 108, '2027-01-01 12:05:31.533325+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('"Zoë''s \"€\"\u000a"', 109, '2027-01-01 12:05:31.536585+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('0x0001FF', 110, '2027-01-01 12:05:31.537395+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('guid(00112233-4455-6677-8899-aabbccddeeff)', 111, '2027-01-01 12:05:31.538114+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('instant(2026-03-04T03:06:07.0080000Z)', 112, '2027-01-01 12:05:31.538794+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('wall(2026-03-04T05:06:07.0000000)', 113, '2027-01-01 12:05:31.543545+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('date(2026-03-04)', 114, '2027-01-01 12:05:31.546279+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('time(05:06:07.0000000)', 115, '2027-01-01 12:05:31.547109+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('span(01:30:00)', 116, '2027-01-01 12:05:31.54789+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('[1, "two", (3, 4)]', 117, '2027-01-01 12:05:31.548551+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('@"seat"{"hamlet", 12}', 118, '2027-01-01 12:05:31.549369+00');
INSERT INTO public.paxtor_fences (key, token, used) VALUES ('@"suit"{2}', 119, '2027-01-01 12:05:31.550328+00');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('id of this table', 0, 0, '\x8a28d9033f3ea4fe14931c9b4dbeffa1');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", "ada")', 103, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1a7b224974656d223a22636f696e73222c22436f756e74223a307d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", ("hamlet", 12))', 105, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1a7b224974656d223a22636f696e73222c22436f756e74223a317d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", -42)', 106, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1a7b224974656d223a22636f696e73222c22436f756e74223a327d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", 1000000000000000000000000000000)', 107, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1a7b224974656d223a22636f696e73222c22436f756e74223a337d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", false)', 108, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1a7b224974656d223a22636f696e73222c22436f756e74223a347d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", true)', 109, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1a7b224974656d223a22636f696e73222c22436f756e74223a357d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", -1.5m)', 110, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1a7b224974656d223a22636f696e73222c22436f756e74223a367d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", 0.1d)', 111, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1a7b224974656d223a22636f696e73222c22436f756e74223a377d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", ''é'')', 112, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1a7b224974656d223a22636f696e73222c22436f756e74223a387d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", "Zoë''s \"€\"\u000a")', 113, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1a7b224974656d223a22636f696e73222c22436f756e74223a397d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", 0x0001FF)', 114, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1b7b224974656d223a22636f696e73222c22436f756e74223a31307d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", guid(00112233-4455-6677-8899-aabbccddeeff))', 115, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1b7b224974656d223a22636f696e73222c22436f756e74223a31317d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", instant(2026-03-04T03:06:07.0080000Z))', 116, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1b7b224974656d223a22636f696e73222c22436f756e74223a31327d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", wall(2026-03-04T05:06:07.0000000))', 117, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1b7b224974656d223a22636f696e73222c22436f756e74223a31337d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", date(2026-03-04))', 118, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1b7b224974656d223a22636f696e73222c22436f756e74223a31347d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", time(05:06:07.0000000))', 119, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1b7b224974656d223a22636f696e73222c22436f756e74223a31357d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", span(01:30:00))', 120, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1b7b224974656d223a22636f696e73222c22436f756e74223a31367d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", [1, "two", (3, 4)])', 121, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1b7b224974656d223a22636f696e73222c22436f756e74223a31377d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", @"seat"{"hamlet", 12})', 122, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1b7b224974656d223a22636f696e73222c22436f756e74223a31387d');
INSERT INTO public.paxtor_state (name, token, number, record) VALUES ('("ledger.v1", @"suit"{2})', 123, 1, '\x0a096c65646765722e763110021900000000000000002100000000000000002a1b7b224974656d223a22636f696e73222c22436f756e74223a31397d');
ALTER TABLE ONLY public.paxtor_fences
    ADD CONSTRAINT paxtor_fences_pkey PRIMARY KEY (key);
ALTER TABLE ONLY public.paxtor_state
    ADD CONSTRAINT paxtor_state_pkey PRIMARY KEY (name);
