import { shareClass } from './shared-class.ts'

/**
 * A failure that may pass by itself, such as a lost connection. If a sink throws it, it gets the same records again.
 * If a source throws it, `read` is called again and resumes from the stored offsets.
 */
export class RetriableError extends Error {
  static {
    shareClass(this, 'RetriableError')
  }

  override readonly name: string = 'RetriableError'
}

/** A record that can never be processed, such as one that does not match its schema. */
export class DataError extends Error {
  static {
    shareClass(this, 'DataError')
  }

  override readonly name: string = 'DataError'
}

/** A config error that the keys' declared types and ranges cannot catch. Validation reports it under its key. */
export class ConfigError extends Error {
  static {
    shareClass(this, 'ConfigError')
  }

  override readonly name: string = 'ConfigError'
  readonly key: string

  constructor(key: string, message: string) {
    super(message)
    this.key = key
  }
}
