/** `SAMSA_TEST_NETWORK_THREADS=N` makes the real nodes that the tests start use N network threads. */

const text = process.env['SAMSA_TEST_NETWORK_THREADS'] || '0'
if (!/^\d+$/.test(text)) {
  throw new Error(`SAMSA_TEST_NETWORK_THREADS must be a number of threads, not ${text}`)
}

export const testThreadsCount: number = Number(text)

/** The `key=value` configs to give each node. Empty if the variable is not set. */
export const testThreadsConfigs: readonly string[] =
  testThreadsCount === 0
    ? []
    : ['samsa.network.threads.enable=true', `num.network.threads=${testThreadsCount}`]
