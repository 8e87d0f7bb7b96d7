import type { DatabaseName } from '../../peers/databases.ts'

/** Decides how the texts of two values are compared. */
export type Family =
  | 'number'
  | 'float'
  | 'double'
  | 'boolean'
  | 'text'
  | 'bits'
  | 'time'
  | 'year'
  | 'json'
  | 'point'

/** A column type and its values as SQL. The last value is also tried as the default. */
export type Edges = readonly [
  type: string,
  family: Family,
  values: readonly string[],
  column?: string,
]

/** Turns texts that are separated by `|` into SQL strings. */
const quote = (texts: string) => texts.split('|').map((text) => `'${text.replaceAll("'", "''")}'`)
const signed = (bits: bigint) => quote(`0|${-(2n ** (bits - 1n))}|${2n ** (bits - 1n) - 1n}`)
const nines = (whole: number, places: number) => `${'9'.repeat(whole) || 0}.${'9'.repeat(places)}`
const decimals = (whole: number, places: number) =>
  quote(`0|0.${'0'.repeat(places - 1)}1|-${nines(whole, places)}|${nines(whole, places)}`)

const TEXTS = quote(`|a|A|á|a |NULL|😀|😁|it's "\\\\" é😀`)
const FLOATS = '0|1e-45|16777215|-3.4028234e38|3.4028234e38|1.1'
const DOUBLES =
  '0|5e-324|0.30000000000000004|9007199254740992|-1.7976931348623157e308|1.7976931348623157e308'
const SPECIAL = 'Infinity|-Infinity|NaN'
const TIMESTAMPS =
  '0001-01-01|1582-10-10|1965-01-01 01:02:03.456|1970-01-01|2038-01-19 03:14:08|9999-12-31 23:59:59'
const MICROS = '1969-12-31 23:59:59.999999|9999-12-31 23:59:59.999999'
const FAR = '4713-01-01 BC|10000-01-01|290000-01-01|294276-12-31 23:59:59|-infinity|infinity'
const JSONS = quote(
  'null|[]|""|18446744073709551615|[0.12345678901234567890123]|{"__proto__": "é😀", "a": [1.5, null]}',
)
const NAMES = [
  'n'.repeat(63),
  'Größe',
  'a b-c.d',
  '1st',
  'select',
  'constructor',
  'toString',
  '__proto__',
  'optional',
  'Value',
]

const shared: readonly Edges[] = [
  ['smallint', 'number', signed(16n)],
  ['integer', 'number', signed(32n)],
  ['bigint', 'number', [...quote('9007199254740992|9007199254740993'), ...signed(64n)]],
  ['decimal(10,2)', 'number', decimals(8, 2)],
  ['decimal(65,30)', 'number', decimals(35, 30)],
  ['boolean', 'boolean', ['false', 'true']],
  ['bit(1)', 'boolean', ["b'0'", "b'1'"]],
  ['bit(10)', 'bits', ["b'0000000000'", "b'1000000001'"]],
  ['bit(64)', 'bits', [`b'${'0'.repeat(63)}1'`, `b'${'1'.repeat(64)}'`]],
  ['char(3)', 'text', quote('|a|😀😀😀')],
  ['varchar(20)', 'text', TEXTS],
  ['json', 'json', JSONS],
  ...NAMES.map((name): Edges => ['integer', 'number', ['0', '7'], name]),
]

const postgres: readonly Edges[] = [
  ['oid', 'number', quote('0|4294967295')],
  ['real', 'float', quote(`${SPECIAL}|${FLOATS}`)],
  ['double precision', 'double', quote(`${DOUBLES}|${SPECIAL}`)],
  ['numeric', 'number', quote(`${SPECIAL}|0|1e-40|1e-200|1e200|123456789012.5`)],
  ['numeric(1000,500)', 'number', ['1.5', ...decimals(500, 500)]],
  ['numeric(3,-2)', 'number', quote('0|99900')],
  ['numeric(2,5)', 'number', quote('0|0.00099')],
  ['money', 'number', quote('0|-92233720368547758.08|92233720368547758.07')],
  ['text', 'text', ["repeat('é', 70000)", ...TEXTS]],
  ['bytea', 'text', ["repeat('x', 70000)::bytea", ...quote('|\\x00|\\x0000|\\xff5c27')]],
  ['varbit', 'bits', ["b'0'", `b'${'1'.repeat(70)}'`]],
  [
    'date',
    'time',
    quote('4713-01-01 BC|0001-01-01|1970-01-01|9999-12-31|5874897-12-31|-infinity|infinity'),
  ],
  ['time', 'time', quote('00:00|23:59:59.999999|24:00')],
  ['time(3)', 'time', quote('00:00|23:59:59.999')],
  ['timetz', 'time', quote('00:00+00|24:00+00|23:59:59.999999+15:59')],
  ['timestamp', 'time', quote(`${TIMESTAMPS}|${MICROS}|${FAR}`)],
  ['timestamp(3)', 'time', quote(`${FAR}|${TIMESTAMPS}`)],
  ['timestamptz', 'time', [...quote(`${TIMESTAMPS}|${MICROS}|${FAR}`), "'1960-01-01 00:00+05:30'"]],
  [
    'interval',
    'time',
    quote('0|infinity|178000000 years|1 month|100000000 days|-0.000001 seconds'),
  ],
  ['uuid', 'text', quote(`${'0'.repeat(32)}|${'f'.repeat(32)}`)],
  ['jsonb', 'json', JSONS],
  ['hstore', 'json', quote('|a=>NULL,__proto__=>"é\\""')],
  ['xml', 'text', quote('|<a>é</a>')],
  ['inet', 'text', quote('0.0.0.0/0|::1')],
  ['macaddr', 'text', quote('ff:ff:ff:ff:ff:ff')],
  ['int8range', 'text', quote('empty|(,)')],
  ['tsvector', 'text', quote('|a:1 b:2')],
  ['ltree', 'text', quote('|a.b')],
  ['citext', 'text', quote('|Ab')],
  ['mood', 'text', quote("|a|A|it's")],
  ['odd_mood', 'text', quote('a, b|c |😀')],
  ['comma_mood', 'text', quote('c|a,b')],
  ['point', 'point', quote('(0,0)|(-1e308,5e-324)')],
  ['bigint[]', 'number', quote('{}|{NULL}|{{1},{2}}|{9223372036854775807}')],
  ['real[]', 'float', quote('{NaN,Infinity}|{1.1}')],
  ['numeric[]', 'number', quote('{0.12345678901234567890123}|{0,1.5}')],
  ['text[]', 'text', quote('{NULL}|{"","NULL","a,\\"{}\\\\"}')],
  ['timestamp[]', 'time', quote('{infinity}|{1965-01-01}')],
]

export const POSTGRES_TYPES = `CREATE EXTENSION hstore; CREATE EXTENSION ltree; CREATE EXTENSION citext;
  CREATE TYPE mood AS ENUM ('', 'a', 'A', 'it''s'); CREATE TYPE odd_mood AS ENUM ('a, b', 'c ', '😀');
  CREATE TYPE comma_mood AS ENUM ('a,b', 'c')`

const mysql: readonly Edges[] = [
  ['tinyint', 'number', signed(8n)],
  ['mediumint', 'number', signed(24n)],
  ['tinyint unsigned', 'number', quote('0|255')],
  ['smallint unsigned', 'number', quote('0|65535')],
  ['mediumint unsigned', 'number', quote('0|16777215')],
  ['int unsigned zerofill', 'number', quote('0|4294967295')],
  ['bigint unsigned', 'number', quote('0|9223372036854775807|18446744073709551615')],
  ['decimal(65,0)', 'number', quote(`0|${'9'.repeat(65)}`)],
  ['float', 'float', quote(FLOATS)],
  ['double', 'double', quote(DOUBLES)],
  ['longtext', 'text', ["repeat('é', 70000)", "'a\\0b'", ...TEXTS]],
  ['varchar(5) CHARACTER SET latin1', 'text', quote('|é€')],
  ['binary(3)', 'text', ["x''", "x'ff5c'"]],
  ['varbinary(3)', 'text', ["x''", "x'00'", "x'0000'", "x'ff5c27'"]],
  ['longblob', 'text', ["repeat('x', 70000)", "x''"]],
  ['date', 'time', quote('0000-00-00|2020-05-00|0001-01-01|1970-01-01|9999-12-31')],
  ['time(6)', 'time', quote('00:00|-00:00:00.000001|23:59:59.999999|24:00|-838:59:59|838:59:59')],
  ['datetime(3)', 'time', quote(`${TIMESTAMPS}|0000-00-00`)],
  ['datetime(6)', 'time', quote(`${TIMESTAMPS}|${MICROS}`)],
  ['timestamp(6)', 'time', quote('1970-01-01 00:00:01|2038-01-19 03:14:07.999999|0000-00-00')],
  ['year', 'year', ['1901', '2155', '0']],
  ["enum('a','b,c','it''s')", 'text', quote("not a member|a|b,c|it's")],
  ["set('a','b')", 'text', quote('|a,b')],
  ['point', 'point', ["ST_GeomFromText('POINT(1 2)', 3857)", 'POINT(-1e308, 0)']],
  ['geometry', 'text', ["ST_GeomFromText('LINESTRING(0 0,1 1)', 3857)"]],
  ['integer', 'number', ['7'], 'n'.repeat(64)],
]

export const edges: Readonly<Record<DatabaseName, readonly Edges[]>> = {
  postgres: [...shared, ...postgres],
  mysql: [...shared, ...mysql],
  mariadb: [
    ...shared,
    ...mysql,
    ['decimal(65,38)', 'number', decimals(27, 38)],
    [
      'uuid',
      'text',
      quote('00000000-0000-0000-0000-000000000000|123e4567-e89b-12d3-a456-426614174000'),
    ],
    ['inet6', 'text', quote('::|2001:db8::1')],
  ],
}

/** The values that may be rejected, or changed with a warning. All others must arrive unchanged on every path. */
export const mayBeReported: readonly RegExp[] = [
  // Names that Avro, Protobuf or PostgreSQL do not allow
  /^column (1st|Größe|__proto__|a b-c\.d|n{64}) /,
  // Numbers that MySQL or Connect's types lack
  /^(real|double precision|numeric) '(NaN|-?Infinity)'|^numeric '1e|^numeric\(1000|^decimal\(65,38|^bigint unsigned '1844/,
  // Times beyond the range of a database or a format
  /^(date|timestamp|interval)\S* '(-?infinity|4713|\d{5,}-|178000000 |2020-05-00)|^time\(6\) '(-|838)/,
  // A zero date becomes null, which a key cannot be
  /('0000-00-00'|^year 0): rejected on \d+ paths key/,
  // Change capture replaces a zero date in a NOT NULL column outside the key
  /'0000-00-00': warned/,
  // SHOW CREATE TABLE prints a question mark for an emoji or a binary byte in a default
  /^(var)?(char|binary)\(.*: warned on \d+ paths default/s,
  // The SQL source's milliseconds, and the doubles of MySQL's JSON
  /\.999999.*: warned on \d+ paths poll|0\.1234567890.*: warned/,
  // Arrays and maps in Protobuf, and arrays of two dimensions
  /^(\w+\[\]|hstore) .* Protobuf$|'\{\{1/,
  // PostgreSQL's text cannot hold a NUL
  /^longtext 'a\\0b': rejected .* postgres$/,
  // Long keys and odd enums in MySQL, and geometries without PostGIS
  /repeat.* key mysql$|^comma_mood 'a,b'|'not a member'|ST_GeomFromText|^geometry/,
]
