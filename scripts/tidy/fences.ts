import type { TidyProblem, TidyRule } from './tree.ts'

/** The pages whose commands are run by test/e2e/documents.test.ts. */
const pages = /^(README|docs\/[^/]+)\.md$/

/** Requires a language on every code block, so that the documentation test does not miss any command. */
export const fenceRule: TidyRule = {
  name: 'fences',
  check(tree) {
    const problems: TidyProblem[] = []
    for (const { path, text } of tree.files) {
      if (!pages.test(path)) continue
      let isOpen = false
      for (const [index, line] of text.split('\n').entries()) {
        if (!line.trimStart().startsWith('```')) continue
        isOpen = !isOpen
        if (!isOpen || line.trim() !== '```') continue
        const message =
          'code block without a language: use ```sh for commands, ```text for their output'
        problems.push({ path, line: index + 1, message })
      }
    }
    return problems
  },
}
