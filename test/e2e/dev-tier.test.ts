import { expect, onTestFinished, test } from 'vitest'
import { DocumentReader } from '../support/documents/reader.ts'

test('samsa dev asks for --tier if its data has tiered topics', { tags: 'thorough' }, async () => {
  const reader = new DocumentReader()
  onTestFinished(() => reader.close())
  const type = (text: string): Promise<string | undefined> => reader.type({ line: 0, text })
  await type('samsa dev --tier tier')
  expect(await type('samsa topic create t -c remote.storage.enable=true')).toBeUndefined()
  await expect(type('samsa dev')).rejects.toThrow('has tiered topics: t. Add --tier')
})
