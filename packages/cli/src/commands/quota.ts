import { isIP } from 'node:net'
import { escapeUnprintable, nearestName } from '@samsa/base'
import type { Admin, EntityQuotas, QuotaChange, QuotaEntity } from '@samsa/client'
import { confirmationOptions } from '../admin/confirm.ts'
import { Failures } from '../admin/failures.ts'
import { METADATA_LAG_MS_MAX, pollUntil } from '../admin/poll-until.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { flag, optionalWords, texts, type ValuesOf, words } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { type JsonShape, list, map, nullable, number, object, string } from '../frame/shape.ts'
import { table } from '../frame/table.ts'
import { UsageError } from '../frame/usage-error.ts'

const IP_KEY = 'connection_creation_rate'
const KEYS = [
  'producer_byte_rate',
  'consumer_byte_rate',
  'request_percentage',
  'controller_mutation_rate',
  IP_KEY,
]
const FRACTIONAL_KEYS = new Set(['request_percentage', 'controller_mutation_rate'])
const ENTITY_TYPES = ['user', 'client-id', 'ip'] as const
const entityLabels = { user: 'user', 'client-id': 'client ID', ip: 'IP address' }

const section = 'Entity (a user, a client ID, both, or an IP address)'
const entityOptions = {
  user: texts({ section, value: 'NAME', about: 'a user, without the prefix User:' }),
  'user-defaults': flag({ section, about: 'each user that has no quota of its own' }),
  'client-id': texts({ section, value: 'ID', about: 'a client ID', elsewhere: ['client'] }),
  'client-id-defaults': flag({
    section,
    about: 'each client ID that has no quota of its own',
    elsewhere: ['client-defaults'],
  }),
  ip: texts({ section, value: 'ADDRESS', about: 'an IP address' }),
  'ip-defaults': flag({ section, about: 'each IP address that has no quota of its own' }),
}
// These options collect their values only so that a repeated one is an error instead of overriding the first.
const declaredEntityOptions = {
  ...entityOptions,
  user: { ...entityOptions.user, kind: 'one' },
  'client-id': { ...entityOptions['client-id'], kind: 'one' },
  ip: { ...entityOptions.ip, kind: 'one' },
} as const
const changeOptions = {
  ...declaredEntityOptions,
  'dry-run': confirmationOptions['dry-run'],
  ...outputOption,
  ...brokerOptions,
}

function quotasShape(about: string): JsonShape<EntityQuotas> {
  return object('', {
    entity: map(
      'names by entity type (user, client-id or ip); a null name is the default entity',
      'user',
      nullable(string('', 'alice')),
    ),
    quotas: map(about, 'producer_byte_rate', number('', 1_048_576)),
  })
}

const listJson = list('the entities that have quotas', quotasShape('quota values by key'))
const setJson = quotasShape('the quotas that were set, or would be with --dry-run')
const deleteJson = quotasShape('the quotas that were deleted, or would be with --dry-run')

export const quotaListCommand: Command = command({
  options: { ...declaredEntityOptions, ...outputOption, ...brokerOptions },
  notes:
    'Entity options filter the list. It shows the quotas set for an entity, not the defaults that also apply to it.',
  examples: [{ line: 'samsa quota list' }, { line: 'samsa quota list --user alice' }],
  json: listJson,

  async run({ options, terminal }) {
    const entity = parseEntity(options)
    const found = await withAdmin(terminal, options, (admin) =>
      admin.describeClientQuotas({ entity }),
    )
    if (found.length === 0) terminal.printMessage('No quotas found.')
    const sorted = found.toSorted((one, other) =>
      entityText(one.entity) < entityText(other.entity) ? -1 : 1,
    )
    const rows = sorted.flatMap((it) => {
      const names = ENTITY_TYPES.map((type) =>
        it.entity[type] === null ? '<default>' : (it.entity[type] ?? null),
      )
      return Object.keys(it.quotas)
        .toSorted()
        .map((key) => [...names, key, it.quotas[key]!])
    })
    await show(terminal, options.output, listJson, sorted, () =>
      rows.length === 0 ? '' : table(['USER', 'CLIENT-ID', 'IP', 'QUOTA', 'VALUE'], rows),
    )
    return ExitCode.done
  },
})

export const quotaSetCommand: Command = command({
  words: {
    quotas: words('KEY=VALUE', 'the quotas to set', { completes: KEYS.map((key) => `${key}=`) }),
  },
  options: changeOptions,
  notes: `Keys for users and client IDs: producer_byte_rate and consumer_byte_rate (bytes per second), request_percentage,
and controller_mutation_rate (partitions per second). For IP addresses: connection_creation_rate (connections per
second). Each broker enforces a quota separately. The entity's other quotas are kept.`,
  examples: [
    { line: 'samsa quota set --user alice producer_byte_rate=1048576' },
    { line: 'samsa quota set --user alice --client-id etl consumer_byte_rate=2097152' },
    { line: 'samsa quota set --ip-defaults connection_creation_rate=20' },
  ],
  json: setJson,

  async run({ words: given, options, terminal }) {
    const entity = parseRequiredEntity(options)
    const quotas = Object.fromEntries(given.quotas.map((pair) => parseQuota(pair, entity)))
    const isDryRun = options['dry-run']
    await withAdmin(terminal, options, (admin) => alter(admin, { entity, set: quotas }, isDryRun))
    await show(terminal, options.output, setJson, { entity, quotas }, (it) =>
      changeText(isDryRun ? 'Would set' : 'Set', it),
    )
    return ExitCode.done
  },
})

export const quotaDeleteCommand: Command = command({
  words: {
    keys: optionalWords('KEY', "the quotas to delete; without KEY, all of the entity's quotas", {
      completes: KEYS,
    }),
  },
  options: changeOptions,
  notes: 'Default quotas, if there are any, then apply to the entity.',
  examples: [
    { line: 'samsa quota delete --user alice producer_byte_rate' },
    { line: 'samsa quota delete --ip-defaults' },
  ],
  json: deleteJson,

  async run({ words: { keys }, options, terminal }) {
    const entity = parseRequiredEntity(options)
    for (const key of keys) validateKey(key, entity)
    const isDryRun = options['dry-run']
    const quotas = await withAdmin(terminal, options, async (admin) => {
      const existing = await findQuotas(admin, entity, keys)
      await alter(admin, { entity, remove: Object.keys(existing) }, isDryRun)
      return existing
    })
    await show(terminal, options.output, deleteJson, { entity, quotas }, (it) =>
      changeText(isDryRun ? 'Would delete' : 'Deleted', it),
    )
    return ExitCode.done
  },
})

type EntityArgs = ValuesOf<typeof entityOptions>

function parseEntity(given: EntityArgs): QuotaEntity {
  const entity: Partial<Record<keyof QuotaEntity, string | null>> = {}
  for (const type of ENTITY_TYPES) {
    const [name, other] = [...given[type], ...(given[`${type}-defaults`] ? [null] : [])]
    if (other !== undefined)
      throw new UsageError(`specify only one --${type}, or --${type}-defaults.`)
    if (name === '' || name === '<default>')
      throw new UsageError(`--${type} expects a name. For the default, use --${type}-defaults.`)
    if (name !== undefined) entity[type] = name
  }
  if (entity.ip !== undefined && Object.keys(entity).length > 1)
    throw new UsageError('an IP address cannot be combined with a user or a client ID.')
  return entity
}

function parseRequiredEntity(given: EntityArgs): QuotaEntity {
  const entity = parseEntity(given)
  if (Object.keys(entity).length > 0) return entity
  const names = Object.keys(entityOptions).map((name) => `--${name}`)
  throw new UsageError(`specify whose quotas to change: ${names.join(', ')}.`)
}

function validateKey(key: string, entity: QuotaEntity): void {
  if (!KEYS.includes(key)) {
    const near = nearestName(key, KEYS)
    const hint = near === undefined ? `The keys are ${KEYS.join(', ')}.` : `Did you mean ${near}?`
    throw new UsageError(`unknown quota "${key}". ${hint}`)
  }
  if ((key === IP_KEY) === (entity.ip !== undefined)) return
  throw new UsageError(
    `${key} applies only to ${key === IP_KEY ? 'IP addresses' : 'users and client IDs'}.`,
  )
}

function parseQuota(pair: string, entity: QuotaEntity): [string, number] {
  const [, key, value = ''] = /^([^=]+)=(.*)$/.exec(pair) ?? []
  if (key === undefined)
    throw new UsageError(`expected KEY=VALUE, such as producer_byte_rate=1048576, got "${pair}".`)
  validateKey(key, entity)
  // Brokers accept a quota that no client can ever match. Only `set` rejects these, so that they can be deleted.
  if (typeof entity.ip === 'string' && isIP(entity.ip) === 0)
    throw new UsageError(`--ip expects an IP address, got "${entity.ip}".`)
  if (entity.user?.startsWith('User:') === true)
    throw new UsageError(`--user expects a name without the prefix User:, got "${entity.user}".`)
  const isFractional = FRACTIONAL_KEYS.has(key)
  if ((isFractional ? /^\d+(\.\d+)?$/ : /^\d+$/).test(value) && Number(value) > 0)
    return [key, Number(value)]
  const wanted = isFractional ? 'a number' : 'an integer'
  throw new UsageError(`${key} expects ${wanted} greater than 0, got "${value}".`)
}

/**
 * Returns the entity's quotas with these keys, or all of them if there are no keys. Retries briefly, because a
 * quota that was just set may not have reached the responding broker.
 */
async function findQuotas(
  admin: Admin,
  entity: QuotaEntity,
  keys: readonly string[],
): Promise<EntityQuotas['quotas']> {
  let quotas: EntityQuotas['quotas'] = {}
  await pollUntil(METADATA_LAG_MS_MAX, async () => {
    const [found] = await admin.describeClientQuotas({ entity, isStrict: true })
    quotas = found?.quotas ?? {}
    const missing = found === undefined ? 'quotas' : keys.find((key) => !(key in quotas))
    return (
      missing &&
      `${entityText(entity)} has no ${missing}. Run "samsa quota list" to see all quotas.`
    )
  })
  return keys.length === 0 ? quotas : Object.fromEntries(keys.map((key) => [key, quotas[key]!]))
}

async function alter(admin: Admin, change: QuotaChange, validateOnly: boolean): Promise<void> {
  const [outcome] = await admin.alterClientQuotas([change], { validateOnly })
  const failures = new Failures()
  failures.take(`cannot change the quotas of ${entityText(change.entity)}`, outcome!)
  failures.throwAny()
}

function entityText(entity: QuotaEntity): string {
  return ENTITY_TYPES.flatMap((type) => {
    const name = entity[type]
    if (name === undefined) return []
    const label = entityLabels[type]
    return name === null ? `the default ${label}` : `${label} ${escapeUnprintable(name)}`
  }).join(' with ')
}

function changeText(verb: string, { entity, quotas }: EntityQuotas): string {
  const pairs = Object.entries(quotas).map(([key, value]) => `${key}=${value}`)
  return `${verb} ${pairs.join(', ')} for ${entityText(entity)}.\n`
}
