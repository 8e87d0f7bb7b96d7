/** Test vector files and kinds that this package does not implement. Any other unknown file or kind fails the test. */
export const notBuilt: {
  readonly files: readonly string[]
  readonly primitives: readonly string[]
} = {
  files: ['files.jsonl', 'assignors.jsonl'],
  primitives: ['scram', 'delegationTokenHmac'],
}
