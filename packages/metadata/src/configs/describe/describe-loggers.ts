import type { NamedLoggers } from '@samsa/base'
import {
  describeConfigsResponseResultConfig,
  type DescribeConfigsResponseResultConfig,
} from '@samsa/protocol'
import { configSource } from '@samsa/config'
import { selectNames } from './entry.ts'

/**
 * Describes the effective levels of a node's loggers (KIP-412). The entries have no type, synonyms or
 * documentation.
 */
export function describeLoggers(
  { levels }: NamedLoggers,
  keys: readonly string[] | null,
): DescribeConfigsResponseResultConfig[] {
  return selectNames(levels.keys(), keys).map((name) =>
    describeConfigsResponseResultConfig({
      name,
      value: levels.get(name)?.toUpperCase() ?? null,
      configSource: configSource.brokerLogger,
      documentation: null,
    }),
  )
}
