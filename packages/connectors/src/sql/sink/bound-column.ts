import type { Value } from '@samsa/connect/api'
import type { Dialect } from '../database/jdbc-url.ts'
import type { Parameter, TableColumn } from '../database/session.ts'
import type { SinkSettings } from './settings.ts'

/** Converts a field's value to a statement's parameter. Throws if the value does not fit the column. */
export type Binder = (value: NonNullable<Value>) => Parameter

/** The target column of a record's field, with the sink's settings that affect how values are converted for it. */
export interface BoundColumn extends Omit<TableColumn, 'name'> {
  readonly dialect: Dialect
  readonly settings: SinkSettings
  /** Reports that the column would silently alter a value, such as by rounding. Throws if that is not allowed. */
  reportChange(reason: string): void
}
