import { expect, test } from 'vitest'
import { loggerLevelsOption } from '../src/logger-levels-option.ts'

const read = (...texts: string[]) => loggerLevelsOption.read(texts, '--logger')

test('each --logger gives one logger its level', () => {
  expect([...read('kafka=warn', 'kafka.log=trace')]).toEqual([
    ['kafka', 'warn'],
    ['kafka.log', 'trace'],
  ])
})

test.for(['other=info', 'kafka=loud', 'kafka'])(
  '--logger %s is refused with the choices',
  (text) => {
    expect(() => read(text)).toThrow('wants one of kafka, ')
  },
)
