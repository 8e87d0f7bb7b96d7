/** The users of the balancer's REST API, in the Secret and the file format that Strimzi uses. */
import type { Random } from '@samsa/base'
import { createPassword } from '../certificates/password.ts'
import type { Labels, Secret } from '../kube/objects.ts'
import { secretText } from '../kube/secret-data.ts'
import type { CruiseControlSpec } from '../resources/kafka.ts'
import type { KeySelector } from '../resources/shared.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'

export const OPERATOR_USER = 'rebalance-operator'
export const AUTH_FILE = 'cruise-control.authFile'

const PATH = 'spec.cruiseControl.apiUsers'
const ownUsers = { [OPERATOR_USER]: 'ADMIN', healthcheck: 'USER' } as const
const RESERVED_NAMES: readonly string[] = [...Object.keys(ownUsers), 'topic-operator']
const ENTRY = /^([\w-]+)\s*:\s*(\w+)\s*,\s*(\w+)$/

export const passwordKeyOf = (user: string): string => `${user}.password`

/** Returns the Secret and key with the users that `apiUsers` adds. Throws `InvalidResourceError`. */
export function findUserSource({ apiUsers }: CruiseControlSpec): Required<KeySelector> | undefined {
  if (apiUsers === undefined) return undefined
  const { name, key, optional = false } = apiUsers.valueFrom?.secretKeyRef ?? {}
  if (name && key) return { name, key, optional }
  throw new InvalidResourceError(`${PATH}.valueFrom.secretKeyRef needs a name and a key.`)
}

/**
 * Builds the files of the API Secret, keeping the passwords of the existing one. `given` is the Secret that `apiUsers`
 * names. Throws `InvalidResourceError`.
 */
export function buildUserFiles(
  spec: CruiseControlSpec,
  secrets: { readonly existing: Secret | undefined; readonly given: Secret | undefined },
  random: Random,
): Labels {
  const own = Object.entries(ownUsers).map(([name, role]) => ({
    name,
    role,
    password: secretText(secrets.existing, passwordKeyOf(name)) || createPassword(random),
  }))
  const lines = [...own, ...readGivenUsers(spec, secrets.given)].map(
    ({ name, password, role }) => `${name}: ${password},${role}\n`,
  )
  return {
    ...Object.fromEntries(own.map(({ name, password }) => [passwordKeyOf(name), password])),
    [AUTH_FILE]: lines.join(''),
  }
}

function readGivenUsers(spec: CruiseControlSpec, secret: Secret | undefined) {
  const source = findUserSource(spec)
  if (source === undefined) return []
  // The messages do not quote a line, because it contains a password.
  const reject = (problem: string): never => {
    throw new InvalidResourceError(`Secret ${source.name}, referenced in ${PATH}, ${problem}.`)
  }
  const text = secretText(secret, source.key)
  if (text === undefined && source.optional) return []
  if (text === undefined) return reject(secret ? `has no key ${source.key}` : 'does not exist')
  const names = new Set(RESERVED_NAMES)
  return text.split('\n').flatMap((line, index) => {
    if (/^\s*(#|$)/.test(line)) return []
    const where = `in line ${index + 1} of ${source.key}`
    const [, name = '', password = '', role = ''] = ENTRY.exec(line.trim()) ?? []
    if (name === '') reject(`has an invalid entry ${where}. Write NAME: PASSWORD,ROLE`)
    if (names.has(name)) reject(`has the reserved or repeated name ${name} ${where}`)
    if (!/^(VIEWER|USER)$/i.test(role)) reject(`has a role other than VIEWER and USER ${where}`)
    names.add(name)
    return { name, password, role: role.toUpperCase() }
  })
}
