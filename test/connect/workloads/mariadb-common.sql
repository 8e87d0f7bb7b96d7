-- The common column types and changes. Everything above the line "-- streamed" exists before the connector starts.
SET NAMES utf8mb4, time_zone = '+00:00', sql_mode = '';
CREATE TABLE kinds (
  id int AUTO_INCREMENT PRIMARY KEY,
  c_bool boolean, c_tiny tinyint, c_tiny_u tinyint unsigned, c_small smallint, c_medium mediumint, c_int int DEFAULT 7, c_int_u int unsigned, c_big bigint, c_big_u bigint unsigned,
  c_float float, c_double double, c_decimal decimal(12, 3), c_bit1 bit(1), c_bit10 bit(10),
  c_char char(4), c_varchar varchar(20) NOT NULL DEFAULT 'none', c_latin1 varchar(8) CHARACTER SET latin1, c_text text, c_binary binary(4), c_varbinary varbinary(8), c_blob blob,
  c_date date, c_time time, c_time6 time(6), c_datetime datetime, c_datetime6 datetime(6), c_timestamp timestamp NULL, c_timestamp6 timestamp(6) NULL, c_year year,
  c_enum enum('sad', 'fine'), c_set set('a', 'b', 'c'), c_json json, c_point point
) CHARACTER SET utf8mb4;
INSERT INTO kinds VALUES (
  1, true, -128, 255, -32768, -8388608, 2147483647, 4294967295, 9007199254740993, 18446744073709551615,
  1.1, 0.1, -123456.789, b'1', b'1000000011',
  'ab', 'grüß 🙂', 'grüß', 'two\nlines', x'00ff', x'00ff10', x'00ff10',
  '2024-02-29', '-838:59:59', '13:14:15.123456', '2024-02-29 13:14:15', '2024-02-29 13:14:15.123456', '2024-02-29 13:14:15', '2024-02-29 13:14:15.123456', 2024,
  'fine', 'a,c', '{"b": 1,  "a": 2}', POINT(1.5, 2)
);
CREATE TABLE notes (id int PRIMARY KEY, title varchar(20) NOT NULL, body text);
-- streamed
SET NAMES utf8mb4, time_zone = '+00:00', sql_mode = '';
INSERT INTO kinds SELECT 2, c_bool, c_tiny, c_tiny_u, c_small, c_medium, c_int, c_int_u, c_big, c_big_u, c_float, c_double, c_decimal, c_bit1, c_bit10,
  c_char, c_varchar, c_latin1, c_text, c_binary, c_varbinary, c_blob, c_date, c_time, c_time6, c_datetime, c_datetime6, c_timestamp, c_timestamp6, c_year,
  c_enum, c_set, c_json, c_point FROM kinds;
INSERT INTO kinds (id, c_int) VALUES (3, NULL);
INSERT INTO kinds (id, c_date, c_datetime, c_timestamp, c_year, c_enum, c_set) VALUES (4, '0000-00-00', '0000-00-00 00:00:00', '0000-00-00 00:00:00', 0, 'other', '');
INSERT INTO notes VALUES (1, 'first', 'text');
UPDATE notes SET title = 'second' WHERE id = 1;
UPDATE notes SET id = 2 WHERE id = 1;
DELETE FROM notes WHERE id = 2;
ALTER TABLE notes ADD stars int AFTER title;
INSERT INTO notes VALUES (3, 'third', 4, NULL);
TRUNCATE notes;
