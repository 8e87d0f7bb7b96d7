-- The common column types and changes. Everything above the line "-- streamed" exists before the connector starts.
CREATE TYPE mood AS ENUM ('sad', 'fine');
CREATE DOMAIN percent AS numeric(5, 2);
CREATE TABLE kinds (
  id serial PRIMARY KEY,
  c_bool boolean, c_int2 smallint, c_int4 integer DEFAULT 7, c_int8 bigint, c_real real, c_double double precision,
  c_numeric numeric(12, 3), c_numeric_free numeric, c_money money, c_domain percent,
  c_char char(4), c_varchar varchar(20) NOT NULL DEFAULT 'none', c_text text, c_bytea bytea, c_bit1 bit(1), c_bit10 bit(10), c_varbit varbit(16),
  c_date date, c_time3 time(3), c_time time, c_timetz timetz, c_timestamp3 timestamp(3), c_timestamp timestamp, c_timestamptz timestamptz, c_interval interval,
  c_uuid uuid, c_json json, c_jsonb jsonb, c_xml xml, c_enum mood, c_inet inet, c_macaddr macaddr, c_point point,
  c_int4range int4range, c_tstzrange tstzrange, c_ints integer[], c_texts text[], c_numerics numeric(6, 2)[], c_tsvector tsvector
);
INSERT INTO kinds VALUES (
  1, true, -32768, 2147483647, 9007199254740993, 1.1, 0.1,
  -123456.789, 1.50, 12.34, 99.5,
  'ab', 'grüß', E'two\nlines', '\x00ff10', B'1', B'1000000011', B'101',
  '2024-02-29', '13:14:15.123', '13:14:15.123456', '13:14:15.5+02', '2024-02-29 13:14:15.123', '2024-02-29 13:14:15.123456', '2024-02-29 13:14:15.123456+02', '1 year 2 months 3 days 04:05:06.7',
  '0e37df36-f698-11e6-8dd4-cb9ced3df976', '{"b": 1,  "a": 2}', '{"b": 1,  "a": 2}', '<a>1</a>', 'fine', '192.0.2.1/24', '08:00:2b:01:02:03', '(1.5,2)',
  '[1,10]', '[2024-01-01 00:00+00,2024-02-01 00:00+00)', '{1,NULL,3}', '{"a,b",c}', '{1.5,-2}', 'a fat cat'
);
CREATE TABLE notes (id integer PRIMARY KEY, title text NOT NULL, body text);
ALTER TABLE notes ALTER body SET STORAGE EXTERNAL;
-- streamed
INSERT INTO kinds SELECT (jsonb_populate_record(k, '{"id": 2}')).* FROM kinds k;
INSERT INTO kinds (id, c_int4) VALUES (3, NULL);
INSERT INTO kinds (id, c_real, c_double, c_numeric, c_date, c_time, c_timestamp, c_timestamptz)
  VALUES (4, 'NaN', '-Infinity', 'NaN', '0001-01-01', '24:00:00', 'infinity', '-infinity');
INSERT INTO notes VALUES (1, 'first', repeat('x', 3000));
UPDATE notes SET title = 'second' WHERE id = 1;
UPDATE notes SET id = 2, body = 'short' WHERE id = 1;
DELETE FROM notes WHERE id = 2;
ALTER TABLE notes REPLICA IDENTITY FULL;
ALTER TABLE notes ADD stars integer;
INSERT INTO notes VALUES (3, 'third', NULL, 4);
UPDATE notes SET stars = 5 WHERE id = 3;
TRUNCATE notes;
