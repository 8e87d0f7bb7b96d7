import { aclOperations, aclPatternTypes, aclPermissions, aclResourceTypes } from '@samsa/protocol'
import type { JsonObject } from '@samsa/protocol/schema'
import { rawConsumerConfigs } from '../inputs/raw-consumer.ts'
import { rawShareConsumerConfigs } from '../inputs/raw-share-consumer.ts'
import { rawStreamsMemberConfigs } from '../inputs/raw-streams-member.ts'

type ResourceType = keyof typeof aclResourceTypes
type Operation = keyof typeof aclOperations

const operationsOf: Readonly<Record<ResourceType, readonly Operation[]>> = {
  topic: [
    'read',
    'write',
    'create',
    'delete',
    'alter',
    'describe',
    'describeConfigs',
    'alterConfigs',
  ],
  group: ['read', 'delete', 'describe', 'describeConfigs', 'alterConfigs'],
  cluster: [
    'create',
    'delete',
    'alter',
    'describe',
    'clusterAction',
    'describeConfigs',
    'alterConfigs',
    'idempotentWrite',
  ],
  transactionalId: ['write', 'describe', 'twoPhaseCommit'],
  delegationToken: ['describe'],
  user: ['createTokens', 'describeTokens'],
}

/**
 * The authorization tests send every request as each of these users. A user's name lists its ACLs, separated by
 * `-`.
 */
export const users: readonly string[] = [
  'none',
  ...Object.entries(operationsOf).flatMap(([type, operations]) =>
    operations.map((operation) => `${type}_${operation}`),
  ),
  'group_read-topic_read',
  'group_describe-topic_describe',
  'group_read-topic_describe',
  'group_read-topic_create-topic_describe',
  'group_read-cluster_create-topic_describe',
  'group_delete-topic_read',
  'topic_create-topic_describe',
  'cluster_create-topic_describe',
  'topic_create-topic_describeConfigs',
  'transactionalId_write-topic_write',
  'transactionalId_write-group_read',
  'transactionalId_write-group_read-topic_read',
  'transactionalId_describe-topic_describe',
  'topic_all-topic_describe_deny',
]

export const PASSWORD = 'secret'
/** A user that owns a delegation token and has no ACLs. */
export const TOKEN_OWNER = 'known'

/** Returns a user's ACLs in CreateAcls format. Each ACL covers all resources of its type. */
export function aclsOf(user: string): JsonObject[] {
  if (user === 'none') return []
  return user.split('-').map((right) => {
    const [type, operation, permission = 'allow'] = right.split('_') as [
      ResourceType,
      Operation,
      'deny'?,
    ]
    return {
      resourceType: aclResourceTypes[type],
      resourceName: type === 'cluster' ? 'kafka-cluster' : '*',
      resourcePatternType: aclPatternTypes.literal,
      principal: `User:${user}`,
      host: '*',
      operation: aclOperations[operation],
      permissionType: aclPermissions[permission],
    }
  })
}

/**
 * The listeners of the broker in the authorization tests. The first two are for the super user, and the other two
 * require SASL authentication.
 */
export const listenerNames = ['PLAINTEXT', 'CONTROLLER', 'USERS', 'CONTROLLER_USERS'] as const
export type ListenerName = (typeof listenerNames)[number]

/** Server properties for the authorization tests, valid for both Samsa and Apache Kafka. */
export function authorizationProperties(portOf: (listener: ListenerName) => number): string[] {
  const passwords = [...users, TOKEN_OWNER].map((user) => `user_${user}="${PASSWORD}"`).join(' ')
  const login = `org.apache.kafka.common.security.plain.PlainLoginModule required ${passwords};`
  const listeners = listenerNames.map((name) => `${name}://127.0.0.1:${portOf(name)}`).join(',')
  return [
    `listeners=${listeners}`,
    `advertised.listeners=${listeners}`,
    'controller.listener.names=CONTROLLER,CONTROLLER_USERS',
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,USERS:SASL_PLAINTEXT,CONTROLLER_USERS:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms=PLAIN',
    `listener.name.users.plain.sasl.jaas.config=${login}`,
    `listener.name.controller_users.plain.sasl.jaas.config=${login}`,
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS',
    'delegation.token.secret.key=for-this-test',
    'controller.quorum.append.linger.ms=0',
    ...rawConsumerConfigs,
    ...rawShareConsumerConfigs,
    ...rawStreamsMemberConfigs,
    'offsets.topic.num.partitions=1',
    'transaction.state.log.num.partitions=1',
  ]
}
