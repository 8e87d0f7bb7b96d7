/**
 * Module load hook: `node --import …/load-hook.ts` with SAMSA_MUTANT=NAME injects that bug into the loaded source,
 * without changing any file.
 */
import { registerHooks } from 'node:module'
import process from 'node:process'
import { applyMutant, urlOf } from './mutant.ts'
import { mutants } from './mutants.ts'

const name = process.env['SAMSA_MUTANT']
const mutant = mutants.find((one) => one.name === name)
if (mutant !== undefined) {
  const source = applyMutant(mutant)
  const target = urlOf(mutant)
  registerHooks({
    load(url, context, nextLoad) {
      if (url !== target) return nextLoad(url, context)
      return { format: 'module-typescript', source, shortCircuit: true }
    },
  })
}
