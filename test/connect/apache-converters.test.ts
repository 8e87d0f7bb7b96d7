import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { installKafka } from '../peers/kafka.ts'

const RECORDED = join(import.meta.dirname, '../../packages/connect/test/converters')
const { row, cases } = JSON.parse(readFileSync(join(RECORDED, 'apache-cases.json'), 'utf8')) as {
  row: string
  cases: object[]
}
const apacheCases = cases.map((each) => ({ input: row, ...each }))

// `vitest run --project connect --update` records the file again.
test("Apache's converters and transforms write the lines that the unit tests expect of ours", async () => {
  const kafka = await installKafka()
  const source = join(import.meta.dirname, 'support/Convert.java')
  const flags = [
    '-XX:TieredStopAtLevel=1',
    '-Duser.timezone=UTC',
    '-Duser.language=en',
    '-Duser.country=US',
  ]
  const lines = execFileSync(...kafka.java([...flags, source]), {
    input: JSON.stringify(apacheCases),
    stdio: 'pipe',
  })
  await expect(lines.toString()).toMatchFileSnapshot(join(RECORDED, 'apache-output.txt'))
})
