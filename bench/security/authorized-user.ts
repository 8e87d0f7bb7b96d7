import { randomUUID } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { createNodeDoors } from '@samsa/base/node'
import { type Acl, type Admin, valueOf } from '@samsa/client'
import { readClientSecurity, type SaslLogin } from '@samsa/security'
import { eventually } from '@samsa/test/eventually'
import { withAdmin } from '../cluster/clients.ts'
import { type LoadTarget, securityOf } from '../saturate/target.ts'
import { connectTo } from '../starts/served-topic.ts'
import { MECHANISM, SCRAM_MODULE, type SecuredBroker } from './secured-brokers.ts'

/** Only clients of the PLAINTEXT listeners, which set a benchmark up, are super users. */
export const AUTHORIZER_SETTINGS: readonly string[] = [
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users=User:ANONYMOUS',
]

const USER = 'application'
const OTHER_ACLS = 1000
const ACLS_PER_REQUEST = 5000

export async function createScramLogin(user: string, password: string): Promise<SaslLogin> {
  const properties = new Map([
    ['security.protocol', 'SASL_PLAINTEXT'],
    ['sasl.mechanism', MECHANISM],
    ['sasl.jaas.config', `${SCRAM_MODULE} required username="${user}" password="${password}";`],
  ])
  return (await readClientSecurity(properties, { ...createNodeDoors(), readFile })).login!
}

/** Creates the ACLs of other tenants with the numbers `from` to `to`, excluding `to`. */
export async function createTenantAcls(admin: Admin, from: number, to: number): Promise<void> {
  for (let first = from; first < to; first += ACLS_PER_REQUEST) {
    const acls = Array.from({ length: Math.min(ACLS_PER_REQUEST, to - first) }, (_, at): Acl => ({
      ...allow(`service-${(first + at) >> 2}`, 'read', 'topic', `tenant-${first + at}.orders`),
      patternType: 'literal',
    }))
    for (const outcome of await admin.createAcls(acls)) valueOf(outcome)
  }
}

/** Creates a SCRAM user who may use only the benchmark's topics and groups, and returns the SASL_SSL listener for it. */
export async function createAuthorizedUser(broker: SecuredBroker): Promise<LoadTarget> {
  const password = randomUUID()
  await withAdmin(broker.bootstrap, async (admin) => {
    await createTenantAcls(admin, 0, OTHER_ACLS)
    const acls = [
      allow(USER, 'write', 'topic', 'bench-'),
      allow(USER, 'read', 'topic', 'bench-'),
      allow(USER, 'read', 'group', 'bench-'),
    ]
    for (const outcome of await admin.createAcls(acls)) valueOf(outcome)
    await admin.alterScramCredentials([{ user: USER, mechanism: MECHANISM, password }])
  })
  const target = { ...broker.saslSsl, login: await createScramLogin(USER, password) }
  const connection = await eventually(`${broker.name} authenticates the new user`, () =>
    connectTo(target.port, target.host, securityOf(target)).catch(() => undefined),
  )
  connection.close()
  return target
}

function allow(
  user: string,
  operation: Acl['operation'],
  resourceType: Acl['resourceType'],
  prefix: string,
): Acl {
  return {
    resourceType,
    resourceName: prefix,
    patternType: 'prefixed',
    principal: `User:${user}`,
    host: '*',
    operation,
    permission: 'allow',
  }
}
