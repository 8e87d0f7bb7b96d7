import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

const read = (path: string): string =>
  readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')

test.each([['docs/testing.md', 'js', 'examples/node-test/test/fail-over.test.js']])(
  '%s has a %s code block that matches %s',
  (page, language, path) => {
    const [, ...lines] = read(path).split('\n')
    expect(read(page)).toContain(`\`\`\`${language}\n${lines.join('\n')}\`\`\`\n`)
  },
)
