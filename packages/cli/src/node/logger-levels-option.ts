import { type LogLevel, logLevels } from '@samsa/base'
import { loggerNames } from '@samsa/broker'
import type { Option } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'

export const loggerLevelsOption: Option<ReadonlyMap<string, LogLevel>> = {
  kind: 'many',
  value: 'NAME=LEVEL',
  about: 'set the level of one logger and its children, such as kafka.controller=debug',
  read: (texts, label) => new Map(texts.map((text) => parseLoggerLevel(text, label))),
}

function parseLoggerLevel(text: string, label: string): [string, LogLevel] {
  const name = loggerNames.find((one) => text.startsWith(`${one}=`))
  const level = logLevels.find((one) => text === `${name}=${one}`)
  if (name !== undefined && level !== undefined) return [name, level]
  throw new UsageError(
    `${label} expects NAME=LEVEL, with NAME one of ${loggerNames.join(', ')} and LEVEL one of ${logLevels.join(', ')}, got "${text}".`,
  )
}
