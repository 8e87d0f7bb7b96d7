/** Vector files and kinds that this package does not implement. Any other unknown one fails. */
export const notBuilt: {
  readonly files: readonly string[]
  readonly primitives: readonly string[]
} = {
  files: ['files.jsonl', 'assignors.jsonl'],
  primitives: ['scram', 'delegationTokenHmac'],
}
