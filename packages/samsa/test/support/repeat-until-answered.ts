/**
 * Runs a wait that should time out, and repeats it if it timed out before the node's first response. On a busy
 * machine that can happen with any short timeout, and the error then does not describe the node's state.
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
