import { createReadStream } from 'node:fs'
import type { Admin, DelegationToken } from '@samsa/client'
import { confirmationOptions, confirmOrThrow } from '../admin/confirm.ts'
import { METADATA_LAG_MS_MAX, pollUntil } from '../admin/poll-until.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { CommandError } from '../frame/command-error.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { duration } from '../frame/duration.ts'
import { flag, optionalWord, text, texts } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { list, nullable, number, object, string } from '../frame/shape.ts'
import { formatPairs, table } from '../frame/table.ts'
import type { Terminal } from '../frame/terminal.ts'
import { UsageError } from '../frame/usage-error.ts'
import { describeSystemError } from '../frame/system-error.ts'

const HMAC_FILE_BYTES_MAX = 1024

const tokenId = string('the user name for SCRAM authentication', 'Xq3vB1yTQ0uJm8cLr5dZkA')
const expiryTimestamp = number(
  'when the token expires unless it is renewed, in milliseconds since 1970',
  1_780_086_400_000,
)
const hmac = string('the password for SCRAM authentication', 'mJ0c…Qw==')
const tokenFields = {
  tokenId,
  owner: string('the principal that clients with this token act as', 'User:alice'),
  requester: string('the principal that created the token', 'User:alice'),
  renewers: list('other principals that may renew or expire the token', string('', 'User:bob')),
  issueTimestamp: number('when the token was created', 1_780_000_000_000),
  expiryTimestamp,
  maxTimestamp: number('the time beyond which the token cannot be renewed', 1_780_604_800_000),
}
const createdJson = object('', { ...tokenFields, hmac })
const listJson = list(
  'the tokens, oldest first',
  object('', {
    ...tokenFields,
    hmac: nullable({ ...hmac, about: `${hmac.about}; null without --show-hmac` }),
  }),
)
const expiryJson = object('', { tokenId, expiryTimestamp })

const idWord = optionalWord('ID', 'the token ID')
const hmacFileOption = text({
  value: 'FILE',
  about: 'instead of ID, select the token by the HMAC in this file; - reads stdin',
  completes: 'file',
  elsewhere: ['hmac'],
})

export const tokenCreateCommand: Command = command({
  options: {
    owner: text({
      value: 'USER',
      about: 'create the token for another user; needs the CreateTokens permission on that user',
      without: 'the authenticated user',
      elsewhere: ['owner-principal'],
    }),
    renewer: texts({
      value: 'USER',
      about: 'another user who may renew or expire the token, and see its HMAC',
      elsewhere: ['renewer-principal'],
    }),
    'max-lifetime': duration({
      value: 'TIME',
      about: 'how long the token can be kept valid by renewing it, such as 12h',
      without: 'delegation.token.max.lifetime.ms, which is also the limit',
      elsewhere: ['max-life-time-period'],
    }),
    ...outputOption,
    ...brokerOptions,
  },
  notes: `The output includes the token's HMAC, which is a password. Clients authenticate with SCRAM, the token ID as user
name, the HMAC as password, and tokenauth="true" in sasl.jaas.config.`,
  examples: [{ line: 'samsa token create --renewer scheduler --command-config alice.properties' }],
  json: createdJson,

  async run({ options, terminal }) {
    const wanted = {
      owner: options.owner === undefined ? undefined : parsePrincipal(options.owner),
      renewers: options.renewer.map(parsePrincipal),
      maxLifetimeMs: validatePeriod(options['max-lifetime'], '--max-lifetime'),
    }
    const token = await withAdmin(terminal, options, (admin) => admin.createDelegationToken(wanted))
    await show(terminal, options.output, createdJson, { ...token, hmac: hmacText(token) }, (it) =>
      formatPairs([
        ['token ID', it.tokenId],
        ['HMAC', it.hmac],
        ['owner', it.owner],
        ['renewers', it.renewers.join(', ')],
        ['expires', timeText(it.expiryTimestamp)],
        ['renewable until', timeText(it.maxTimestamp)],
      ]),
    )
    return ExitCode.done
  },
})

export const tokenListCommand: Command = command({
  options: {
    owner: texts({
      value: 'USER',
      about: 'list only the tokens of this owner',
      elsewhere: ['owner-principal'],
    }),
    'show-hmac': flag({ about: "also print each token's HMAC, which is a password" }),
    ...outputOption,
    ...brokerOptions,
  },
  notes:
    'Lists the tokens that this user owns, created or may renew, and those that an ACL lets it describe.',
  json: listJson,

  async run({ options, terminal }) {
    const owners = options.owner.map(parsePrincipal)
    const showsHmac = options['show-hmac']
    const found = await withAdmin(terminal, options, (admin) => admin.describeDelegationTokens())
    const tokens = found
      .filter(({ owner }) => owners.length === 0 || owners.includes(owner))
      .toSorted((one, other) => one.issueTimestamp - other.issueTimestamp)
      .map((token) => ({ ...token, hmac: showsHmac ? hmacText(token) : null }))
    if (tokens.length === 0) terminal.printMessage('No delegation tokens found.')
    const titles = ['ID', 'OWNER', 'RENEWERS', 'EXPIRES', 'RENEWABLE-UNTIL']
    const rows = tokens.map((it) => [
      it.tokenId,
      it.owner,
      it.renewers.join(),
      timeText(it.expiryTimestamp),
      timeText(it.maxTimestamp),
      ...(showsHmac ? [it.hmac] : []),
    ])
    await show(terminal, options.output, listJson, tokens, () =>
      rows.length === 0 ? '' : table(showsHmac ? [...titles, 'HMAC'] : titles, rows),
    )
    return ExitCode.done
  },
})

export const tokenRenewCommand: Command = command({
  words: { id: idWord },
  options: {
    'hmac-file': hmacFileOption,
    period: duration({
      value: 'TIME',
      about: 'how long from now the token stays valid, such as 12h',
      without: 'delegation.token.expiry.time.ms, which is also the limit',
      elsewhere: ['renew-time-period'],
    }),
    ...outputOption,
    ...brokerOptions,
  },
  notes: 'A token cannot be renewed after it has expired, or beyond its maximum lifetime.',
  examples: [
    { line: 'samsa token renew Xq3vB1yTQ0uJm8cLr5dZkA' },
    { line: 'samsa token renew --hmac-file token.hmac --period 12h' },
  ],
  json: expiryJson,

  async run({ words, options, terminal }) {
    const periodMs = validatePeriod(options.period, '--period')
    const selector = await readSelector(words.id, options['hmac-file'], terminal)
    const renewed = await withAdmin(terminal, options, async (admin) => {
      const token = await findToken(admin, selector)
      const expiry = await admin.renewDelegationToken(token.hmac, periodMs)
      return { tokenId: token.tokenId, expiryTimestamp: expiry }
    })
    await show(
      terminal,
      options.output,
      expiryJson,
      renewed,
      (it) => `Token ${it.tokenId} expires at ${timeText(it.expiryTimestamp)}.\n`,
    )
    return ExitCode.done
  },
})

export const tokenExpireCommand: Command = command({
  words: { id: idWord },
  options: {
    'hmac-file': hmacFileOption,
    after: duration({
      value: 'TIME',
      about: 'expire the token after this time, such as 10m; until then it can be renewed',
      without: 'immediately',
      elsewhere: ['expiry-time-period'],
    }),
    ...confirmationOptions,
    ...outputOption,
    ...brokerOptions,
  },
  notes:
    'Clients cannot authenticate with an expired token. On a terminal the command asks for confirmation.',
  examples: [
    { line: 'samsa token expire Xq3vB1yTQ0uJm8cLr5dZkA' },
    { line: 'samsa token expire --hmac-file - < token.hmac' },
  ],
  json: expiryJson,

  async run({ words, options, terminal }) {
    const afterMs = validatePeriod(options.after, '--after')
    const isDryRun = options['dry-run']
    const selector = await readSelector(words.id, options['hmac-file'], terminal)
    const expired = await withAdmin(terminal, options, async (admin) => {
      const token = await findToken(admin, selector)
      let expiry = Math.min(Date.now() + (afterMs ?? 0), token.maxTimestamp)
      // Brokers set the new expiry time even if it is later, which would extend the token's life.
      if (afterMs !== undefined && expiry > token.expiryTimestamp) {
        throw new CommandError(
          `token ${token.tokenId} already expires sooner, at ${timeText(token.expiryTimestamp)}. To extend it, run "samsa token renew".`,
        )
      }
      if (!isDryRun) {
        const question = `Expire token ${token.tokenId} of ${token.owner}?`
        await confirmOrThrow(terminal, question, options.yes)
        expiry = await admin.expireDelegationToken(token.hmac, afterMs)
      }
      return { tokenId: token.tokenId, expiryTimestamp: expiry }
    })
    await show(terminal, options.output, expiryJson, expired, (it) =>
      afterMs === undefined
        ? `${isDryRun ? 'Would expire' : 'Expired'} token ${it.tokenId}.\n`
        : `Token ${it.tokenId} ${isDryRun ? 'would expire' : 'expires'} at ${timeText(it.expiryTimestamp)}.\n`,
    )
    return ExitCode.done
  },
})

/** Identifies a delegation token by its ID or by its HMAC in base64. */
type TokenSelector = { readonly id: string } | { readonly hmac: string }

async function readSelector(
  id: string | undefined,
  path: string | undefined,
  terminal: Terminal,
): Promise<TokenSelector> {
  if (id === undefined && path !== undefined) return { hmac: await readHmac(path, terminal) }
  if (id === undefined || path !== undefined)
    throw new UsageError('specify either a token ID or --hmac-file.')
  if (/^[\w-]{22}$/.test(id)) return { id }
  // The argument is not quoted, because it may be the HMAC.
  throw new UsageError('ID expects a token ID of 22 characters. Pass an HMAC with --hmac-file.')
}

/** Errors quote neither the file's content nor its path, because the user may have passed the HMAC as the path. */
async function readHmac(path: string, terminal: Terminal): Promise<string> {
  const usage = '--hmac-file expects a file, or - for a pipe, with the HMAC as one line of base64.'
  if (path === '-' && terminal.isInteractive) throw new UsageError(usage)
  const input: AsyncIterable<Uint8Array> = path === '-' ? terminal.input() : createReadStream(path)
  let bytes = Buffer.alloc(0)
  try {
    for await (const chunk of input) {
      bytes = Buffer.concat([bytes, chunk])
      if (bytes.length > HMAC_FILE_BYTES_MAX) break
    }
  } catch (error) {
    const reason = describeSystemError(error, 'no such file').replace(path, 'FILE')
    throw new UsageError(`cannot read the --hmac-file: ${reason}.`)
  }
  const line = bytes.toString().trim()
  if (bytes.length > HMAC_FILE_BYTES_MAX || !/^[A-Za-z\d+/]+={0,2}$/.test(line))
    throw new UsageError(usage)
  return Buffer.from(line, 'base64').toString('base64')
}

/** Retries briefly, because a token that was just created may not have reached the responding broker. */
async function findToken(admin: Admin, selector: TokenSelector): Promise<DelegationToken> {
  let found: DelegationToken | undefined
  await pollUntil(METADATA_LAG_MS_MAX, async () => {
    found = (await admin.describeDelegationTokens()).find((token) =>
      'id' in selector ? token.tokenId === selector.id : hmacText(token) === selector.hmac,
    )
    if (found !== undefined) return undefined
    const name = 'id' in selector ? `token ${selector.id}` : 'a token with this HMAC'
    return `${name} does not exist, or this user may not see it. Run "samsa token list" to see the tokens.`
  })
  return found!
}

/** Only principals of type User can own or renew tokens. Other colons belong to the name, as in a certificate's DN. */
function parsePrincipal(user: string): string {
  const name = user.replace(/^User:/, '')
  if (name === '') throw new UsageError('USER expects a name such as alice or User:alice.')
  return `User:${name}`
}

/** Rejects a period of zero, which brokers would replace with their maximum. */
function validatePeriod(periodMs: number | undefined, label: string): number | undefined {
  if (periodMs === undefined || (periodMs > 0 && Number.isSafeInteger(periodMs))) return periodMs
  throw new UsageError(`${label} expects a duration of more than 0, such as 12h.`)
}

function hmacText(token: DelegationToken): string {
  return Buffer.from(token.hmac).toString('base64')
}

/** A cluster with an unlimited token lifetime reports times beyond the range of `Date`. */
function timeText(timestamp: number): string {
  const date = new Date(timestamp)
  return Number.isNaN(date.getTime()) ? 'never' : date.toISOString().replace(/\.\d+Z$/, 'Z')
}
