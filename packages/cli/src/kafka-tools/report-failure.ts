import { BrokerError } from '@samsa/base'
import { ExitCode } from '../frame/exit-code.ts'
import { UsageError } from '../frame/usage-error.ts'
import { describeException, toJavaException } from './java-exception.ts'
import type { ToolContext } from './tool.ts'

/** Prints a failed admin call as Apache Kafka's newer tools do, and returns the exit code. Rethrows any other error. */
export function reportFailure(
  { print, warn }: ToolContext,
  command: string,
  error: unknown,
): number {
  if (!(error instanceof BrokerError) || error instanceof UsageError) throw error
  print(`Error while executing ${command} command : ${toJavaException(error).message}`)
  warn(describeException(error))
  return ExitCode.failed
}
