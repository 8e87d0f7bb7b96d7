import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

/** A bug, as one change of one file's text. */
export interface Mutant {
  readonly name: string
  /** From the root of the workspace. */
  readonly file: string
  /** Occurs exactly once. */
  readonly find: string
  readonly replace: string
  /** The name of the suite to run first, where the usual first one does not catch it. */
  readonly likeliestSuite?: string
}

const root = new URL('../../', import.meta.url)

export function urlOf({ file }: Mutant): string {
  return new URL(file, root).href
}

/** The file with the bug in it. Throws when its text has changed too much to plant it. */
export function planted(mutant: Mutant): string {
  const text = readFileSync(fileURLToPath(urlOf(mutant)), 'utf8')
  const places = text.split(mutant.find).length - 1
  if (places !== 1) {
    throw new Error(
      `the text that ${mutant.name} replaces is found ${places} times in ${mutant.file}, not once: ` +
        'give it the text of today in test/mutants',
    )
  }
  return text.replace(mutant.find, () => mutant.replace)
}
