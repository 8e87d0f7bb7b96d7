export type ColumnKind =
  | 'integer'
  | 'boolean'
  | 'float'
  | 'double'
  | 'decimal'
  | 'bit'
  | 'text'
  | 'binary'
  | 'date'
  | 'time'
  | 'datetime'
  | 'timestamp'
  | 'year'
  | 'enum'
  | 'set'
  | 'json'
  | 'point'
  | 'geometry'
  | 'vector'
  | 'uuid'
  | 'inet4'
  | 'inet6'

export interface SqlType {
  /** The column type's name and its synonyms in DDL, separated by commas. */
  readonly names: string
  readonly kind: ColumnKind
  /** The constant of `java.sql.Types` that Debezium puts in schema change events. */
  readonly jdbcType: number
  /** The size in bytes of an integer column type. */
  readonly bytes?: number
  /** The column type's default length, for DDL that gives none. */
  readonly length?: number
  readonly charset?: string
}

export const sqlTypes: readonly SqlType[] = [
  { names: 'TINYINT,INT1', kind: 'integer', jdbcType: -6, bytes: 1 },
  { names: 'SMALLINT,INT2', kind: 'integer', jdbcType: 5, bytes: 2 },
  { names: 'MEDIUMINT,INT3,MIDDLEINT', kind: 'integer', jdbcType: 4, bytes: 3 },
  { names: 'INT,INTEGER,INT4', kind: 'integer', jdbcType: 4, bytes: 4 },
  { names: 'BIGINT,INT8,SERIAL', kind: 'integer', jdbcType: -5, bytes: 8 },
  { names: 'BOOL,BOOLEAN', kind: 'boolean', jdbcType: 16, bytes: 1 },
  { names: 'FLOAT,FLOAT4', kind: 'float', jdbcType: 6 },
  { names: 'DOUBLE,DOUBLE PRECISION,FLOAT8', kind: 'double', jdbcType: 8 },
  { names: 'REAL', kind: 'double', jdbcType: 7 },
  { names: 'DECIMAL,DEC,FIXED', kind: 'decimal', jdbcType: 3, length: 10 },
  { names: 'NUMERIC', kind: 'decimal', jdbcType: 2, length: 10 },
  { names: 'BIT', kind: 'bit', jdbcType: -7, length: 1 },
  { names: 'CHAR,CHARACTER', kind: 'text', jdbcType: 1, length: 1 },
  { names: 'VARCHAR,CHAR VARYING,CHARACTER VARYING,VARCHARACTER', kind: 'text', jdbcType: 12 },
  {
    names:
      'TINYTEXT,TEXT,MEDIUMTEXT,LONGTEXT,LONG,LONG VARCHAR,LONG VARCHARACTER,LONG CHAR VARYING,LONG CHARACTER VARYING',
    kind: 'text',
    jdbcType: 12,
  },
  {
    names: 'NCHAR,NATIONAL CHAR,NATIONAL CHARACTER',
    kind: 'text',
    jdbcType: -15,
    length: 1,
    charset: 'utf8',
  },
  {
    names:
      'NVARCHAR,NCHAR VARYING,NCHAR VARCHAR,NCHAR VARCHARACTER,NATIONAL VARCHARACTER,NATIONAL VARCHAR,NATIONAL CHAR VARYING,NATIONAL CHARACTER VARYING',
    kind: 'text',
    jdbcType: -9,
    charset: 'utf8',
  },
  { names: 'BINARY', kind: 'binary', jdbcType: -2, length: 1 },
  { names: 'VARBINARY', kind: 'binary', jdbcType: -3 },
  { names: 'TINYBLOB,BLOB,MEDIUMBLOB,LONGBLOB,LONG VARBINARY', kind: 'binary', jdbcType: 2004 },
  { names: 'DATE', kind: 'date', jdbcType: 91 },
  { names: 'TIME', kind: 'time', jdbcType: 92 },
  { names: 'DATETIME', kind: 'datetime', jdbcType: 93 },
  { names: 'TIMESTAMP', kind: 'timestamp', jdbcType: 2014 },
  { names: 'YEAR,SQL_TSI_YEAR', kind: 'year', jdbcType: 4 },
  { names: 'ENUM', kind: 'enum', jdbcType: 1 },
  { names: 'SET', kind: 'set', jdbcType: 1 },
  { names: 'JSON', kind: 'json', jdbcType: 1111 },
  { names: 'POINT', kind: 'point', jdbcType: 1111 },
  {
    names:
      'GEOMETRY,LINESTRING,POLYGON,MULTIPOINT,MULTILINESTRING,MULTIPOLYGON,GEOMETRYCOLLECTION,GEOMCOLLECTION',
    kind: 'geometry',
    jdbcType: 1111,
  },
  { names: 'VECTOR', kind: 'vector', jdbcType: 1111, length: 2048 },
  { names: 'UUID', kind: 'uuid', jdbcType: 1111 },
  { names: 'INET4', kind: 'inet4', jdbcType: 1111 },
  { names: 'INET6', kind: 'inet6', jdbcType: 1111 },
]
