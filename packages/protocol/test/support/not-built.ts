/**
 * The test vectors that are skipped because this package does not implement them. Any other unrecognized vector
 * fails the test.
 */
export const notBuilt: {
  readonly files: readonly string[]
  readonly primitives: readonly string[]
} = {
  files: ['files.jsonl', 'assignors.jsonl'],
  primitives: ['scram', 'delegationTokenHmac'],
}
