import type { Address, Doors } from '@samsa/base'
import { Admin, allOf } from '@samsa/client'
import { SCRAM_ITERATIONS_MIN, scramMechanisms } from '@samsa/security'
import { CommandError } from '../command-error.ts'
import type { LocalSecurity } from './local-security.ts'

const SPREAD_MS_MAX = 30_000
const POLL_MS = 5

/**
 * Creates the users' SCRAM credentials and waits until every node has them, because clients do not retry a failed
 * authentication. This cannot be done by formatting, as the data directory may already exist. `nodes` are the
 * addresses of the plaintext listeners.
 */
export async function addUsers(
  { clients }: LocalSecurity,
  nodes: readonly Address[],
  doors: Pick<Doors, 'clock' | 'net' | 'random'>,
): Promise<void> {
  const logins = [...clients.values()].flatMap(({ login }) => login ?? [])
  if (logins.length === 0) return
  const { clock } = doors
  const admins = nodes.map((node) => new Admin({ ...doors, bootstrap: [node], clientId: 'samsa' }))
  const writer = new Admin({ ...doors, bootstrap: nodes, clientId: 'samsa' })
  const iterationsAt = async (admin: Admin): Promise<number[]> =>
    (await admin.describeScramCredentials())
      .filter(({ user }) => clients.has(user))
      .map(({ iterations }) => iterations)
  try {
    // Brokers reveal only a SCRAM credential's iteration count. Choose a count that differs from the existing ones,
    // to detect when a broker has the new credentials.
    const earlier = await iterationsAt(writer)
    let iterations = SCRAM_ITERATIONS_MIN
    while (earlier.includes(iterations)) iterations++
    for (const { name: mechanism } of scramMechanisms) {
      const changes = logins.map(({ password, username }) => ({
        user: username,
        password,
        mechanism,
        iterations,
      }))
      allOf(await writer.alterScramCredentials(changes))
    }
    const endMs = clock.monotonicMs() + SPREAD_MS_MAX
    const count = logins.length * scramMechanisms.length
    for (const admin of admins) {
      while ((await iterationsAt(admin)).filter((each) => each === iterations).length < count) {
        if (clock.monotonicMs() > endMs)
          throw new CommandError(
            `timed out after ${SPREAD_MS_MAX} ms waiting for the SCRAM users to reach every node.`,
          )
        await new Promise<void>((resolve) => clock.setTimer(POLL_MS, resolve))
      }
    }
  } finally {
    for (const admin of [writer, ...admins]) admin.close()
  }
}
