-- Types, defaults, keys and changes beyond postgres-common.sql. The line "-- streamed" separates the snapshot's part.
CREATE EXTENSION hstore;
CREATE EXTENSION ltree;
CREATE EXTENSION citext;
CREATE TYPE color AS ENUM ('red', 'green');
CREATE TYPE pair AS (a int, b text);
CREATE TABLE edges (
  id bigserial PRIMARY KEY, o oid, nm name, ch "char", ci citext, h hstore, lt ltree, p pair, vb varbit, b8 bit(8),
  n numeric, n0 numeric(10), m money, d date, t0 time(0), tz timetz, ts0 timestamp(0), ts timestamp,
  tz0 timestamptz(0), tz3 timestamptz(3), tz6 timestamptz, i interval, f4 real, f8 float8,
  bx box, ls lseg, pa path, pg polygon, cr circle, ln line,
  a_bool bool[], a_big bigint[], a_text text[], a_uuid uuid[], a_date date[], a_ts timestamp[], a_tz timestamptz[],
  a_json jsonb[], a_color color[], a_bytes bytea[], a_num numeric[]
);
INSERT INTO edges VALUES (
  1, 4000000000, 'name', 'c', 'MiXed', 'a=>1, b=>NULL', 'top.mid', (1, 'x'), B'0000000100000001', B'00000000',
  1200, -42, -1234567.89, '1969-12-31', '23:59:59', '01:00:00+05:30', '1900-01-01 00:00:01', '1969-12-31 23:59:59.999999',
  '2020-01-01 00:00:00+00', '2020-01-01 00:00:00.1+00', '2020-01-01 00:00:00+00', '-1 month 2 days -00:00:01.5', 3.4e38, 1e-7,
  '(1,2),(3,4)', '[(1,2),(3,4)]', '[(1,2),(3,4),(5,6)]', '((0,0),(1,0),(0,1))', '<(1,2),3>', '{1,2,3}',
  '{t,f,NULL}', '{-9223372036854775808}', ARRAY['', 'NULL', NULL, 'q"\ {,}'], '{0e37df36-f698-11e6-8dd4-cb9ced3df976}',
  '{2024-02-29}', '{"2024-02-29 13:14:15.5"}', '{"2024-02-29 13:14:15.5+00"}',
  ARRAY['{"a": [1]}'::jsonb], '{red}', ARRAY['\x01ff'::bytea], '{0.000,12.50}'
);
CREATE TABLE defaults (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(), b bool DEFAULT true, i int DEFAULT -1, big bigint DEFAULT 9007199254740993,
  n numeric(6, 2) DEFAULT 1.5, free numeric DEFAULT 2, f float8 DEFAULT 0.5, t text DEFAULT 'it''s', v varchar(5) DEFAULT NULL,
  j jsonb DEFAULT '{"a": 1}', c color DEFAULT 'green', d date DEFAULT '2020-02-03', today date DEFAULT current_date,
  ts timestamp NOT NULL DEFAULT now(), tz timestamptz NOT NULL DEFAULT current_timestamp, fixed timestamp DEFAULT '2020-02-03 04:05:06',
  tm time DEFAULT '04:05:06', span interval DEFAULT '1 hour', list int[] DEFAULT '{}', counted int GENERATED ALWAYS AS IDENTITY
);
INSERT INTO defaults DEFAULT VALUES;
CREATE TABLE required (
  b int, a text, n numeric(4, 1) NOT NULL, free numeric NOT NULL, tz timestamptz NOT NULL, d date NOT NULL, u uuid NOT NULL,
  j jsonb NOT NULL, list text[] NOT NULL, raw bytea NOT NULL, flag bool NOT NULL, c color NOT NULL, PRIMARY KEY (a, b)
);
CREATE TABLE generated (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (id * 2) STORED);
INSERT INTO generated VALUES (1);
CREATE TABLE keyless (a int, b text);
ALTER TABLE keyless REPLICA IDENTITY FULL;
CREATE TABLE "Odd name" ("1st col" int NOT NULL UNIQUE, "a-b" text);
CREATE TABLE toasted (id int PRIMARY KEY, n int, t text, raw bytea, j jsonb, texts text[], ints int[]);
ALTER TABLE toasted ALTER t SET STORAGE EXTERNAL, ALTER raw SET STORAGE EXTERNAL, ALTER j SET STORAGE EXTERNAL,
  ALTER texts SET STORAGE EXTERNAL, ALTER ints SET STORAGE EXTERNAL;
CREATE TABLE people (id int PRIMARY KEY, secret text, card varchar(20), mail varchar(30), phone text, bio text);
INSERT INTO people VALUES (1, 's', '4111', 'a@example.com', 'grüß', 'a long story'), (2, NULL, NULL, NULL, NULL, NULL), (3, 's', '', '', '', '');
-- streamed
INSERT INTO edges SELECT (jsonb_populate_record(e, '{"id": 2}')).* FROM edges e;
INSERT INTO edges (id, n, a_text, h) VALUES (3, 0.00, '{}', '');
INSERT INTO edges (id, d, ts0, ts, tz6, n) VALUES (4, 'infinity', 'infinity', '-infinity', 'infinity', 'NaN'),
  (5, '0044-03-15 BC', '-infinity', '12000-01-01', '0044-03-15 12:00:00+00 BC', 'Infinity');
INSERT INTO defaults DEFAULT VALUES;
BEGIN;
INSERT INTO required VALUES (1, 'k', 1.5, 2, '2020-01-01', '2020-01-01', '0e37df36-f698-11e6-8dd4-cb9ced3df976', '1', '{a}', 'x', true, 'red');
DELETE FROM required;
INSERT INTO keyless VALUES (1, 'a');
UPDATE keyless SET b = 'b';
DELETE FROM keyless;
COMMIT;
INSERT INTO "Odd name" VALUES (1, 'x');
INSERT INTO toasted SELECT 1, 0, t, t::bytea, to_jsonb(t), ARRAY[t], array_fill(7, '{600}') FROM repeat('x', 2100) t;
UPDATE toasted SET n = 1;
ALTER TABLE toasted REPLICA IDENTITY FULL;
UPDATE toasted SET n = 2;
UPDATE people SET id = 4 WHERE id = 1;
SELECT pg_logical_emit_message(true, 'audit', 'inside');
INSERT INTO generated VALUES (2);
