import type { ClientError, RejectedError } from '@samsa/client'
import { CommandError } from '../frame/command-error.ts'
import { defaultMessages, exceptionNames } from './java-exceptions.table.ts'

const ERRORS_PACKAGE = 'org.apache.kafka.common.errors'

/** A failure under the name of the exception that Apache Kafka's tool throws for it, which scripts search for. */
export class JavaException extends CommandError {
  /** The class name with its package. */
  readonly className: string

  /** A class name without a package is one of Kafka's client errors, such as `TimeoutException`. */
  constructor(className: string, message: string, options?: ErrorOptions) {
    super(message, options)
    this.className = className.includes('.') ? className : `${ERRORS_PACKAGE}.${className}`
  }

  /** Java's `Throwable.toString`, which is also the message of an `ExecutionException` that wraps this exception. */
  override toString(): string {
    return `${this.className}: ${this.message}`
  }
}

export function illegalArgument(message: string): JavaException {
  return new JavaException('java.lang.IllegalArgumentException', message)
}

export function configException(message: string): JavaException {
  return new JavaException('org.apache.kafka.common.config.ConfigException', message)
}

/** The error for a request that a controller listener does not serve. Apache Kafka's tools fail for the same ones. */
export function needsBrokers(what: string, alternative = ''): JavaException {
  return new JavaException(
    'UnsupportedEndpointTypeException',
    `A controller cannot ${what}: use --bootstrap-server${alternative}.`,
  )
}

/** Returns the exception that the Java client throws for a Kafka error code. */
export function exceptionForCode(errorCode: number, message?: string | null): JavaException {
  const name = exceptionNames[errorCode] ?? 'UnknownServerException'
  return new JavaException(name, message ?? defaultMessages[name] ?? `Error code ${errorCode}.`)
}

/** Converts a client's error to the exception that the Java client throws in its place. */
export function toJavaException(error: Error): JavaException {
  if (error instanceof JavaException) return error
  const { code, errorCode = 0, brokerMessage } = error as Partial<ClientError & RejectedError>
  if (code === 'CLIENT_TIMED_OUT') return new JavaException('TimeoutException', error.message)
  if (errorCode !== 0) {
    const hasDefault = (exceptionNames[errorCode] ?? '') in defaultMessages
    return exceptionForCode(errorCode, brokerMessage || (hasDefault ? null : error.message))
  }
  const name = code === 'CLIENT_UNSUPPORTED' ? 'UnsupportedVersionException' : undefined
  return new JavaException(name ?? 'org.apache.kafka.common.KafkaException', error.message)
}

/** The line that reports an error on stderr. An error that only Samsa's tools have gets no exception name. */
export function describeException(error: Error): string {
  const isSamsaOnly = error instanceof CommandError && !(error instanceof JavaException)
  return isSamsaOnly ? error.message : toJavaException(error).toString()
}
