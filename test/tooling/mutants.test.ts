import { expect, test } from 'vitest'
import { applyMutant } from '../mutants/mutant.ts'
import { mutants } from '../mutants/mutants.ts'

test('the text that each mutant replaces occurs exactly once in the source', () => {
  for (const mutant of mutants) expect(applyMutant(mutant)).toContain(mutant.replace)
  const names = new Set(mutants.map(({ name }) => name))
  expect(names.size).toBe(mutants.length)
  expect(names.size).toBeGreaterThanOrEqual(15)
})
