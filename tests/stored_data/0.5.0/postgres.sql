SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
CREATE FUNCTION public.caf_gossip_drop_json() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
  NEW.json_id := CASE WHEN octet_length(NEW.state) > 0 THEN NEW.json_id END;
  NEW.json_state := NULL;
  NEW.json_problem := NULL;
  NEW.json_format := NULL;
  NEW.json_tag := NULL;
  RETURN NEW;
END $$;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE public.caf_gossip_group_meta (
    format bigint NOT NULL
);
CREATE TABLE public.caf_gossip_inbox (
    type bytea NOT NULL,
    key_hash bytea NOT NULL,
    "position" bigint NOT NULL,
    key bytea NOT NULL,
    shard smallint NOT NULL,
    sender_type bytea NOT NULL,
    sender_key bytea NOT NULL,
    sender_tag bigint NOT NULL,
    payload bytea NOT NULL,
    mark smallint DEFAULT 0 NOT NULL
);
ALTER TABLE public.caf_gossip_inbox ALTER COLUMN "position" ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.caf_gossip_inbox_position_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.caf_gossip_items (
    type bytea NOT NULL,
    key_hash bytea NOT NULL,
    name_hash bytea NOT NULL,
    name bytea NOT NULL,
    value bytea NOT NULL
)
WITH (fillfactor='80');
CREATE TABLE public.caf_gossip_states (
    type bytea NOT NULL,
    key_hash bytea NOT NULL,
    key bytea NOT NULL,
    shard smallint NOT NULL,
    tag bigint NOT NULL,
    previous_tag bigint NOT NULL,
    state bytea NOT NULL,
    wake_at bigint,
    is_live boolean GENERATED ALWAYS AS ((octet_length(state) > 0)) STORED,
    json_tag bigint,
    json_format bigint,
    json_id text,
    json_problem text,
    json_state jsonb
)
WITH (fillfactor='80');
CREATE VIEW public.caf_gossip_json AS
 SELECT caf_gossip_states.type,
    caf_gossip_states.json_id AS id,
    caf_gossip_states.json_state AS state,
    caf_gossip_states.json_problem AS problem,
    caf_gossip_states.key
   FROM public.caf_gossip_states
  WHERE (caf_gossip_states.is_live AND ((caf_gossip_states.json_id IS NULL) OR ((caf_gossip_states.json_tag = caf_gossip_states.tag) IS NOT FALSE)));
CREATE TABLE public.caf_gossip_key_types (
    type bytea NOT NULL,
    key_type bytea NOT NULL
);
CREATE TABLE public.caf_gossip_leases (
    name bytea NOT NULL,
    holder bytea NOT NULL,
    token bigint NOT NULL,
    expires timestamp with time zone NOT NULL
);
CREATE TABLE public.caf_gossip_meta (
    format integer,
    id uuid
);
ALTER TABLE ONLY public.caf_gossip_meta REPLICA IDENTITY FULL;
CREATE TABLE public.caf_gossip_receipts (
    type bytea NOT NULL,
    key_hash bytea NOT NULL,
    id_hash bytea NOT NULL,
    expires_at bigint NOT NULL,
    value bytea NOT NULL
);
COPY public.caf_gossip_group_meta (format) FROM stdin;
1
\.
COPY public.caf_gossip_inbox (type, key_hash, "position", key, shard, sender_type, sender_key, sender_tag, payload, mark) FROM stdin;
\\x6163636f756e74	\\x599d1b2f2bb95673b4092146eca43619a6d165bcd3bbf303b67de4c7882537cd	1	\\x03726f62	3933	\\x6163636f756e74	\\x0373616d	-3456512278449643671	\\x7602044073747200000000000000000403726f6207636f6d6d616e6466700002d171145915076465706f736974036f6e65000000000000000a00	0
\\x6163636f756e74	\\x599d1b2f2bb95673b4092146eca43619a6d165bcd3bbf303b67de4c7882537cd	2	\\x03726f62	3933	\\x6163636f756e74	\\x0373616d	-3456512088473738277	\\x7602044073747200000000000000000403726f6207636f6d6d616e6466700002d171145915076465706f7369740374776f000000000000001400	0
\\x6163636f756e74	\\x599d1b2f2bb95673b4092146eca43619a6d165bcd3bbf303b67de4c7882537cd	3	\\x03726f62	3933	\\x6163636f756e74	\\x0373616d	-3456511944866632812	\\x7602044073747200000000000000000403726f6207636f6d6d616e6466700002d171145915076465706f73697403626164ffffffffffffffff00	0
\\x6163636f756e74	\\x599d1b2f2bb95673b4092146eca43619a6d165bcd3bbf303b67de4c7882537cd	4	\\x03726f62	3933	\\x6163636f756e74	\\x0373616d	-3456511423256676201	\\x7602044073747200000000000000000403726f6207636f6d6d616e6466700002d171145917076465706f736974057468726565000000000000001e00	0
\.
COPY public.caf_gossip_items (type, key_hash, name_hash, name, value) FROM stdin;
\\x6163636f756e74	\\x92b08b6ec9863602ccbc4be1e8717a8945f8c945d4cf0477c81580fe258472da	\\xfe81f9390ffe3dc8daa4888a7dc430ce4a41f164281d15449a24840a70b5f2c2	\\x707269636573	\\x737472696e67
\\x6163636f756e74	\\x92b08b6ec9863602ccbc4be1e8717a8945f8c945d4cf0477c81580fe258472da	\\x18869ece5d6233b899897e2bf788de0774b9c9cb86b6579216fe8803f45ef350	\\x7072696365730003746561	\\xffffffff7fc6677209000000d11b0afa00b57ee256020070660000000000000003
\\x6163636f756e74	\\x92b08b6ec9863602ccbc4be1e8717a8945f8c945d4cf0477c81580fe258472da	\\x388b1b6a9aec7f94a455d21747e66369ee750fe20e8595ad9db985d59b53597e	\\x70726963657300036a616d	\\xffffffff7fc6677209000000d11b0afa00b57ee256020070660000000000000004
\.
COPY public.caf_gossip_key_types (type, key_type) FROM stdin;
\\x706f6c6c6572	\\x737472696e67
\\x6163636f756e74	\\x737472696e67
\.
COPY public.caf_gossip_leases (name, holder, token, expires) FROM stdin;
\\x6361662e636c7573746572096163636f756e74	\\x6361662d676f73736970	0	2025-01-05 20:21:22.785574+00
\\x6361662e636c757374657209706f6c6c6572	\\x6361662d676f73736970	0	2025-01-05 20:21:22.785574+00
\.
COPY public.caf_gossip_meta (format, id) FROM stdin;
2	3f6562c7-2282-4fc3-abe5-a8c1f5ae4dbb
\.
COPY public.caf_gossip_receipts (type, key_hash, id_hash, expires_at, value) FROM stdin;
\\x6163636f756e74	\\x1a0554110a3db7f721906c28426c9bbad2f39303feb2157668c61954c383866a	\\xadd074e77fc013edc2a3bba129432683cb47215a1616bd68f1a0600f06e06e96	4858172451573	\\x59932aebeb6b361b3d76010440737472000000000000000003023130
\\x6163636f756e74	\\x1a0554110a3db7f721906c28426c9bbad2f39303feb2157668c61954c383866a	\\x4933c0c075cfef802e7c527129009483a086dc30ba87230d0a419d17522831cb	4858172451792	\\x7e807a5b7703a97b3d760104407374720000000000000000020135
\\x6163636f756e74	\\x1a0554110a3db7f721906c28426c9bbad2f39303feb2157668c61954c383866a	\\x86e5eca22a6813dcc8f9c3cd98c284d12a88d592577c1a55d819d23b4f514d03	4858172451829	\\x4941b55045f208c43d650303407538000000000000000001430440753634000000000000000008000000fb34e38bb50440737472000000000000000009086e65676174697665
\.
COPY public.caf_gossip_states (type, key_hash, key, shard, tag, previous_tag, state, wake_at, json_tag, json_format, json_id, json_problem, json_state) FROM stdin;
\\x6163636f756e74	\\x942a39fc508b974a53be451fec0ad82413b4b8640c9f2901576ae3fcb7ec4e1d	\\x04616e6e61	3157	-5786960497647476056	-5786961524457254258	\\xffffffff7fc6677209000000c2cae5a0009df929250200706600000000000004b002056669727374067365636f6e64	\N	-5786960497647476056	1	anna	\N	[1200, ["first", "second"]]
\\x6163636f756e74	\\x90c16b920a7b8906c9445c2c4623379baf994aec192a4fc2af86332717e9c43c	\\x0b7a6fc3ab2fe69db1e4baac	4011	-8366150584656362867	0	\\xffffffff7fc6677209000000d8e48509006168275a02007066400000000000000001076772c3b6c39f65	\N	-8366150584656362867	1	zoë/東京	\N	[4611686018427387904, ["größe"]]
\\x6163636f756e74	\\x344554722b8342fb415dabe1e0970621d01e38aa0006fd77eb045ea71a7118bc	\\xac026b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b	3504	-7290529731245737112	0	\\xffffffff7fc6677209000000d8e48509006168275a02007066000000000000000101046c6f6e67	\N	-7290529731245737112	1	kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk	\N	[1, ["long"]]
\\x6163636f756e74	\\xd95a6fbeda20c0f9017d6756753fc79ce198553694f710cc3834bb97d7de16c7	\\x036b6169	3141	-6179062412547838033	0	\\xffffffff7fc667720900000068d1fb760052abc10e02007066000000000000000500	\N	-6179062412547838033	1	kai	\N	[5, []]
\\x6163636f756e74	\\x1a0554110a3db7f721906c28426c9bbad2f39303feb2157668c61954c383866a	\\x036b696d	3895	-7365538883978950981	-7365539894772862049	\\xffffffff7fc6677209000000c2cae5a0009df9292502007066000000000000000602056b65796564056c61746572	\N	-7365538883978950981	1	kim	\N	[6, ["keyed", "later"]]
\\x6163636f756e74	\\x92b08b6ec9863602ccbc4be1e8717a8945f8c945d4cf0477c81580fe258472da	\\x0473686f70	945	-8857636179118491466	-8857636776094135612	\\xffffffffffffffffffffffffff7fc66772260000000090cdbf0252abc10e0200706600ffffffffffffff7f00000000000000000000000081629709796ba895000000000000000000	\N	-8857636179118491466	1	shop	\N	[0, []]
\\x6163636f756e74	\\x43a15a54d09ea37f522d67cd98567f85c874000ee1192568fc950c2ae181f065	\\x	3323	-5212688712195135661	-2305843004918726654	\\x	\N	\N	\N	\N	\N	\N
\\x6163636f756e74	\\x07f0203a4d53677a7c9ee867b94103c54ac5edec46ef2bb942501d80048ef803	\\x	1456	-8031305108497243210	-2305843004918726654	\\x	\N	\N	\N	\N	\N	\N
\\x6163636f756e74	\\x	\\x	0	-2305843009213693950	1736108452203	\\x	\N	\N	\N	\N	\N	\N
\\x6163636f756e74	\\x6f9d01054e2f2352d57f8c38c02f34927d8f2d4a837108818590b4ca5e5f401e	\\x	3496	-7741923238592015585	-7741924066684996581	\\x	\N	\N	\N	\N	\N	\N
\\x6163636f756e74	\\x0d1aedead83456a9b59f41465a46095d25782c29b90d916386d8acedad748474	\\x	116	-9221098984234229157	-9221099969216295097	\\x	\N	\N	\N	\N	\N	\N
\\x6163636f756e74	\\x5c7232c3b0a8f66fcaf2eefd7facbfb97f71913b24c402b3604d8f7feded8ecd	\\x0472697461	2593	-3456512294141294033	-2305843009213693950	\\xffffffffffffffffffffffffff7fc6677268000000bcc314c30152abc10e0200706600b8ac2038940100000000000001000000070000006f766572647565b8ac20389401000000000000000000002b0000000107636f6d6d616e6466700002d171145919076465706f736974076f76657264756500000000000000050000000000000000000000000000	1736108453048	-3456512294141294033	1	rita	\N	[0, []]
\\x6163636f756e74	\\xc9940f127bac2514204e9049b295f57956595975fcfdcf1b447e515ea2072717	\\x047061756c	2593	-3456512033362302189	-2305843009213693950	\\xffffffffffffffffffffffffff7fc667726700000056ac20200152abc10e0200706600bdb0203894010000000000000100000008000000706572696f646963bdb0203894010000e803000000000000290000000107636f6d6d616e6466700002d171145917047469636b08706572696f64696300000000000000060000000000000000000000000000	1736108454077	-3456512033362302189	1	paul	\N	[0, []]
\\x6163636f756e74	\\x61fb759c2b93191cf951c44de2fe5b59271784ba13a6e680ce93742ab9c0d75e	\\x0464616e61	451	-3456512386440419090	-2305843009213693950	\\xffffffffffffffffffffffffff7fc66772660000001946ec570152abc10e020070660000a891e99906000000000000010000000700000064697374616e7400a891e9990600000000000000000000290000000107636f6d6d616e6466700002d171145917076465706f736974056561726c7900000000000000070000000000000000000000000000	7258118400000	-3456512386440419090	1	dana	\N	[0, []]
\\x706f6c6c6572	\\xad80f314d7c3950dc50cc867d92cfc32ded0213bdc74507f65d9b371e3411f27	\\x0a72656d656d6265726564	2229	-6970314162197316549	0	\\xffffffffffffffffffffffffffffffffffffff7fc667721e0000008f88976d016168275a0200706601ffffffffffffff7f020000000000000000000000000000000000000301056669727374	1838647439	\N	\N	\N	\N	\N
\\x6163636f756e74	\\x2a3ecf77c74a74f6ecbe3087e0cd759008f09f424c168aa30dcf285dc3923429	\\x0a73756273637269626572	1350	-3456512212738416900	-2305843009213693950	\\xffffffffffffffffffffffffff7fc667722700000017d7cb690152abc10e0200706602ffffffffffffff7f000000000000000001000000050000007261746573000000000000000000	1774966551	-3456512212738416900	1	subscriber	\N	[0, []]
\\x6163636f756e74	\\x6f30ac99bfb805158a0910166ae8c823cf30e50785fedc38056bc590535ff6bd	\\x0373616d	892	-3456511423256676201	-3456511944866632812	\\xffffffff7fc6677209000000d8e48509006168275a02007066000000000000000101056669727374	\N	-3456511423256676201	1	sam	\N	[1, ["first"]]
\.
SELECT pg_catalog.setval('public.caf_gossip_inbox_position_seq', 4, true);
ALTER TABLE ONLY public.caf_gossip_group_meta
    ADD CONSTRAINT caf_gossip_group_meta_pkey PRIMARY KEY (format);
ALTER TABLE ONLY public.caf_gossip_inbox
    ADD CONSTRAINT caf_gossip_inbox_pkey PRIMARY KEY (type, key_hash, "position");
ALTER TABLE ONLY public.caf_gossip_items
    ADD CONSTRAINT caf_gossip_items_pkey PRIMARY KEY (type, key_hash, name_hash);
ALTER TABLE ONLY public.caf_gossip_key_types
    ADD CONSTRAINT caf_gossip_key_types_pkey PRIMARY KEY (type);
ALTER TABLE ONLY public.caf_gossip_leases
    ADD CONSTRAINT caf_gossip_leases_pkey PRIMARY KEY (name);
ALTER TABLE ONLY public.caf_gossip_receipts
    ADD CONSTRAINT caf_gossip_receipts_pkey PRIMARY KEY (type, key_hash, id_hash);
ALTER TABLE ONLY public.caf_gossip_states
    ADD CONSTRAINT caf_gossip_states_pkey PRIMARY KEY (type, key_hash);
ALTER TABLE public.caf_gossip_states
    ADD CONSTRAINT "erasure needs a caf_gossip newer than 0.4.0" CHECK (((current_setting('caf_gossip.knows_erasure'::text, true) = 'on'::text) IS TRUE)) NOT VALID;
CREATE INDEX caf_gossip_live_keys ON public.caf_gossip_states USING btree (type, key_hash) WHERE is_live;
CREATE INDEX caf_gossip_receipts_by_expiry ON public.caf_gossip_receipts USING btree (expires_at);
CREATE INDEX caf_gossip_wakeups ON public.caf_gossip_states USING btree (type, wake_at, key_hash) INCLUDE (shard) WHERE (wake_at IS NOT NULL);
CREATE TRIGGER caf_gossip_drop_json BEFORE UPDATE OF tag, state ON public.caf_gossip_states FOR EACH ROW WHEN (((new.json_id IS NOT NULL) AND ((new.json_tag IS DISTINCT FROM new.tag) OR ((new.tag = old.tag) AND (new.state <> old.state))))) EXECUTE FUNCTION public.caf_gossip_drop_json();
