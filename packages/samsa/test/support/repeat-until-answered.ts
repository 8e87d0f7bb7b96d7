/**
 * Runs an operation that the test expects to time out. Repeats it if it timed out before the node responded at all,
 * as can happen on a busy machine, because that error says nothing about the node's state.
 */
export async function repeatUntilAnswered<Value>(wait: () => Promise<Value>): Promise<Value> {
  for (;;) {
    try {
      return await wait()
    } catch (error) {
      if (!String(error).endsWith('Last seen: no response from the node.')) throw error
    }
  }
}
