/** Maps each error code to its meaning and remedy. */
export type ErrorTable = Readonly<
  Record<string, { readonly meaning: string; readonly remedy: string }>
>

export const ERRORS_TABLE = 'packages/base/src/error-codes.table.ts'
export const ERRORS_PAGE = 'docs/errors.md'

const head = `# Errors

This page lists Samsa's own error codes, with their cause and what to do. The codes are stable, so you can search logs
and match errors by them.

- **In logs,** the code precedes the message, as in \`DISK_FULL: cannot write …\`. Some lines have only the message.
- **In Node.js,** the code is the \`code\` property of the thrown error.
- **On the command line,** errors are usually printed as a message only, without the code.

Kafka protocol errors that clients receive, such as \`NOT_LEADER_OR_FOLLOWER\`, are the same as Apache Kafka's and are not
listed here.

This page is generated from \`${ERRORS_TABLE}\` by \`pnpm generate\`.

| code | what it means | what to do |
| --- | --- | --- |
`

export function errorsPage(table: ErrorTable): string {
  const rows = Object.entries(table)
    .toSorted(([one], [other]) => (one < other ? -1 : 1))
    .map(([code, { meaning, remedy }]) => `| \`${code}\` | ${meaning} | ${remedy} |\n`)
  return head + rows.join('')
}
