import { expect, test } from 'vitest'
import { ANY_TABLE, IncompleteTables } from '../src/cdc/incomplete-tables.ts'

test('the advice names the field to remove only if no incremental snapshot can clear the list', () => {
  const warnings: string[] = []
  const tables = new IncompleteTables((message) => void warnings.push(message))
  for (const name of ['public.t', ANY_TABLE]) {
    tables.addMissed(name, 'a cause')
    tables.report()
  }
  const advice = `remove ${Object.keys(tables.toOffset()).join()} from its offset`
  expect(warnings.map((warning) => warning.includes(advice))).toEqual([false, true])
})
